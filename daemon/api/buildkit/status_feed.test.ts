import { expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { StatusFeed } from './status_feed.ts';

it('a reader that comes late gets each step once, and the end of a long output', async () => {
  const feed = new StatusFeed(systemClock, 'build');
  feed.tell({ kind: 'begun', step: 1, title: 'RUN a' });
  for (const text of [...Array<string>(30).fill('x'.repeat(1_000_000)), 'why']) {
    feed.tell({ kind: 'printed', step: 1, text });
  }
  feed.tell({ kind: 'ended', step: 1, isCached: false, error: 'failed' });
  feed.close();
  const messages = [];
  for await (const message of feed.messages()) {
    messages.push(message);
  }
  expect(messages.flatMap(({ steps }) => steps)).toMatchObject([{ title: 'RUN a', error: 'failed' }]);
  const output = messages.flatMap(({ outputs = [] }) => outputs.map(({ data }) => String(data))).join('');
  expect(output.length).toBeLessThan(10_000_000);
  expect(output.replaceAll('x'.repeat(1_000), '')).toBe('\n[output clipped]\nwhy');
});

// A reader follows the access logs of a node whose answer breaks, and of one that comes later.
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { linesOf } from '../../../shared/api/log_search.ts';
import { systemClock } from '../../../shared/clock.ts';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { node } from '../../../test/support/objects.ts';
import type { LogQuery } from '../../../worker/kept_logs/node_search.ts';
import { ALL, HOUR_AGO } from '../../../worker/kept_logs/test/node_bed.ts';
import { RequestBed, WEB } from '../../../worker/kept_logs/test/request_bed.ts';
import { ClusterSearch } from './cluster_search.ts';
import { followRequests } from './follow_requests.ts';

/** As the bed counts seconds. */
const soon = (ms: number) => (Date.now() + ms - HOUR_AGO) / 1_000;

function entryNode(id: string) {
  const one = node({ id });
  const description = one.description ?? expect.fail();
  return {
    ...one,
    description: { ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } },
  };
}

it('misses and repeats no line when a node comes back', async () => {
  const [h1, h2] = [await RequestBed.start(), await RequestBed.start()];
  const over = new AbortController();
  onTestFinished(() => over.abort());
  const answers: Readable[] = [];
  const ask = async (id: string, query: LogQuery, signal: AbortSignal) => {
    const records = Readable.from((id === 'h1' ? h1 : h2).search(query, signal));
    const answer = Readable.from(
      records.map((record) => `${JSON.stringify(record)}\n`),
      { objectMode: false },
    );
    answers.push(answer);
    return answer;
  };
  const query = { ...ALL, follow: true, requests: true };
  const search = new ClusterSearch({
    clock: systemClock,
    whyTooOld: '',
    ask: (id, signal) => ask(id, query, signal),
  });
  h1.add(WEB, 1, 'old');
  await search.begin([entryNode('h1')], over.signal);
  const texts: string[] = [];
  for await (const record of search.records()) {
    texts.push(...linesOf(record).map(({ Text }) => Text));
  }
  h1.add(WEB, soon(100), 'new');
  const dependencies = { clock: systemClock, ask, nodes: async () => ['h1', 'h2'].map(entryNode) };
  for await (const record of followRequests(dependencies, query, search, over.signal)) {
    texts.push(...(record.Warning ? [record.Warning] : linesOf(record).map(({ Text }) => Text)));
    if (texts.length === 2) {
      answers[0]?.emit('error', new Error('cut'));
      h1.add(WEB, soon(200), 'meanwhile');
      h2.add(WEB, soon(100), 'of a new node');
    }
    if (texts.length === 5) {
      break;
    }
  }
  expect(texts.slice(0, 3)).toEqual([
    'old',
    'new',
    'error from node h1: cut; its requests follow when it is back',
  ]);
  expect(texts.slice(3).sort()).toEqual(['meanwhile', 'of a new node']);
});

import { expect, it } from 'vitest';
import { StatusLines } from './status_lines.ts';

it('running steps stand below the output, fit the terminal, and are gone at the end', () => {
  const written: string[] = [];
  let now = 0;
  const stdout = {
    columns: 26,
    once: () => undefined,
    write: (chunk: string | Uint8Array) => chunk.length > 0 && written.push(String(chunk)) > 0,
  };
  const status = new StatusLines(
    { stdout, now: () => now, sleep: () => new Promise(() => undefined) },
    { isShown: true },
  );
  status.show(['2/5 RUN \u001b[2J and more']);
  now = 1500;
  status.write('half');
  status.write(' a line\n');
  status.close();
  const erase = '\u001b[1A\r\u001b[J';
  expect(written).toEqual([
    '=>   0.0s  2/5 RUN ?[2J a\n',
    `${erase}half`,
    ' a line\n=>   1.5s  2/5 RUN ?[2J a\n',
    erase,
  ]);
});

import { appendFileSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { AuditLine } from '../../shared/api/audit.ts';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { AuditFiles } from './audit_files.ts';
import type { AuditQuestion } from './audit_lines.ts';

const ALL = { Since: '', Until: '', Who: '', Stack: '', Refused: false, Limit: 100_000 };
const day = (number: number) => new Date(Date.UTC(2030, 0, 1 + number)).toISOString();

function setUp(maxBytes = 1e9) {
  const directory = mkdtempSync(join(tmpdir(), 'skt-audit-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const open = () => new AuditFiles({ clock: systemClock, log: silentLogger }, { directory, maxBytes });
  const files = open();
  const add = (Who: string, over: Partial<AuditLine> = {}) => {
    const call = { Action: 'service rm', Object: 'web', Stack: '', Outcome: 'done', Detail: '' } as const;
    files.add(
      Who,
      Promise.resolve({ Time: day(0), Manager: 'h1', Who, Via: 'ssh', As: '', ...call, ...over }),
    );
  };
  /** As the next daemon does. */
  const read = async (question: Partial<AuditQuestion> = {}) => {
    await files.settled();
    return open().read({ ...ALL, ...question }, new AbortController().signal);
  };
  return { directory, add, read };
}

it.each<[Partial<AuditQuestion>, string]>([
  [{}, 'a b c d'],
  [{ Limit: 2 }, 'c d'],
  [{ Since: day(1), Until: day(3) }, 'b c'],
  [{ Who: 'a' }, 'a d'],
  [{ Stack: 'shop' }, 'a c'],
  [{ Stack: 'shop*' }, 'a b c'],
  [{ Refused: true }, 'b'],
])('%j finds the lines of %s', async (question, found) => {
  const { add, read } = setUp();
  add('d', { Time: day(3), As: 'a' });
  add('a', { Stack: 'shop' });
  add('b', { Time: day(1), Stack: 'shop2', Outcome: 'refused' });
  add('c', { Time: day(2), Object: 'shop_data' });
  expect((await read(question)).map(({ Who }) => Who).join(' ')).toBe(found);
});

it("a flood of refusals is cut and marked, and hides neither others' lines nor its own change", async () => {
  const { add, read } = setUp();
  for (let count = 0; count < 3_000; count += 1) {
    add('ci', { Outcome: 'refused', Detail: 'x'.repeat(500) });
  }
  add('ci', { Object: 'db' });
  add('ana', { Outcome: 'refused' });
  const lines = await read();
  expect(lines.length).toBeLessThan(2_000);
  expect(lines.filter(({ Detail }) => !Detail.startsWith('x'))).toMatchObject([
    { Who: 'ci', Detail: expect.stringContaining('too many refusals') },
    { Who: 'ana' },
    { Who: 'ci', Object: 'db' },
  ]);
});

it('when all files are too large, the largest source loses its oldest days', async () => {
  const { add, read } = setUp(3_000);
  add('ana');
  for (let number = 1; number <= 5; number += 1) {
    add('ci', { Time: day(number), Detail: 'x'.repeat(1_000) });
  }
  expect((await read()).map(({ Time }) => Time)).toEqual([day(0), day(4), day(5)]);
});

it('keeps 90 days before today', async () => {
  const { add, read } = setUp();
  for (let number = 0; number <= 100; number += 1) {
    add('ci', { Time: day(number) });
  }
  expect((await read())[0]?.Time).toBe(day(10));
});

it('a line that a crash has cut short costs no other', async () => {
  const { directory, add, read } = setUp();
  add('ci');
  await read();
  appendFileSync(join(directory, readdirSync(directory)[0] ?? ''), '\n{"Time":"20');
  add('ci');
  expect(await read()).toHaveLength(2);
});

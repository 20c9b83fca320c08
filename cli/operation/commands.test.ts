import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { OperationJson } from '../../shared/api/operations.ts';
import { type Answer, FakeDaemon, NOW, type RunOptions, skein } from '../test/fake_daemon.ts';

const ID = 'k3v9x1aaaaaabbbbbbccccccd';
const AWAY: Answer = { status: 503, json: { message: 'no leader' } };

function operation(over: Partial<OperationJson> = {}): OperationJson {
  const time = new Date(NOW).toISOString();
  return {
    ID,
    Kind: 'move',
    Subject: 'data to h2',
    Claims: ['data data'],
    Author: 'uid 0',
    CreatedAt: time,
    UpdatedAt: time,
    State: 'running',
    Phase: 'copying',
    Attempts: 1,
    WaitsFor: '',
    CancelledBy: '',
    Error: '',
    Notes: [],
    Parts: [],
    Revision: '1',
    ...over,
  };
}

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());

const run = (line: string, options: RunOptions = {}) =>
  skein(['operation', ...line.split(' ')], { host: daemon.host, ...options });
const is = (over: Partial<OperationJson>): Answer => ({ json: operation(over) });

/** The last answer repeats. */
function answerInTurn(...answers: Answer[]): void {
  const next = () => (answers.length > 1 ? answers.shift() : answers[0]) ?? {};
  daemon.answers = {
    'GET /skein/operations/k3v9': next,
    [`GET /skein/operations/${ID}`]: next,
    'POST /skein/operations/k3v9/cancel': { status: 204 },
  };
}

describe('ls', () => {
  beforeEach(() => {
    const long = { Kind: 'rollout', Subject: 'x'.repeat(60), State: 'cancelled' } as const;
    const ended = Array.from({ length: 12 }, (_, at) =>
      operation({ ...long, ID: `ended${at}`.padEnd(25, '_') }),
    );
    daemon.answers = { 'GET /skein/operations': { json: [...ended, operation()] } };
  });

  it('shows an open operation of any age and ten results, in 80 columns', async () => {
    const lines = (await run('ls')).stdout.trimEnd().split('\n');
    expect(lines).toHaveLength(12);
    expect(lines.at(-1)).toBe(
      `k3v9x1aaaaaa   move      data to h2${' '.repeat(15)}running     Less than a second`,
    );
    expect(Math.max(...lines.map(({ length }) => length))).toBe(80);
  });

  it('gives programs every id, and the whole subject', async () => {
    expect((await run('ls -a -q')).stdout.trimEnd().split('\n')).toHaveLength(13);
    expect((await run('ls --format {{.Subject}}')).stdout).toContain('x'.repeat(60));
  });
});

describe('follow', () => {
  it('prints each wait, change and note once, also across an outage', async () => {
    const busy = [{ Name: 'data', State: 'busy', Text: 'copying' }] as const;
    answerInTurn(
      is({ State: 'waiting', WaitsFor: 'first' }),
      is({ Parts: busy, Notes: ['one'], Revision: '2' }),
      AWAY,
      AWAY,
      is({ Notes: ['one'], Error: 'h2 is down' }),
      is({ Parts: busy, Notes: ['one'], Error: 'h2 is down' }),
      is({ State: 'done', Parts: [{ Name: 'data', State: 'done', Text: 'copied' }], Notes: ['one', 'two'] }),
    );
    const { code, stdout } = await run('follow k3v9');
    expect([code, ...stdout.trimEnd().split('\n')]).toEqual([
      0,
      'Waiting for operation first: see `skein operation ls`',
      '...     data  copying',
      'one',
      'Trying again: h2 is down',
      'ok      data  copied',
      'two',
      'move data to h2: done',
    ]);
    const looks = daemon.asked.filter(({ path }) => path.startsWith('/skein/operations'));
    expect(looks.map(({ query }) => query.get('after') ?? '').slice(0, 4)).toEqual(['', '1', '2', '2']);
    expect(looks.at(-1)?.path).toBe(`/skein/operations/${ID}`);
  });

  it.each([
    [is({ State: 'failed', Error: 'no room' }), 'move data to h2: failed: no room'],
    [is({ State: 'cancelled', CancelledBy: 'uid 7' }), 'move data to h2: cancelled by uid 7'],
    [is({ State: 'cancelled', Error: 'it gave way' }), 'move data to h2: cancelled: it gave way'],
    [{ status: 404, json: { message: 'operation k3v9 not found' } }, 'not found'],
    [AWAY, 'no leader\nThe cluster goes on: see `skein operation follow k3v9`'],
  ])('exits with 1 for the answer %#', async (answer, message) => {
    answerInTurn(answer);
    expect(await run('follow k3v9')).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  });

  it('cancels nothing at Ctrl-C, and names a command that does', async () => {
    answerInTurn(is({}), AWAY);
    const { code, stderr } = await run('follow k3v9', { interruptAfterMs: 1_000 });
    expect([code, stderr]).toEqual([130, expect.stringContaining('`skein operation cancel k3v9x1aaaaaa`')]);
    expect(daemon.asked.filter(({ method }) => method === 'POST')).toEqual([]);
  });
});

it('cancel waits for the end, and says the result', async () => {
  answerInTurn(
    is({ Parts: [{ Name: 'data', State: 'busy', Text: 'copying' }] }),
    is({ State: 'cancelled', CancelledBy: 'uid 0' }),
  );
  expect(await run('cancel k3v9')).toEqual({
    code: 0,
    stdout: 'move data to h2: cancelled by uid 0\n',
    stderr: '',
  });
  expect(daemon.request('POST /skein/operations/k3v9/cancel')).toBeDefined();
});

it.each(['follow', 'cancel', 'inspect'])('%s refuses a text that is no id', async (verb) => {
  expect((await run(`${verb} ../x`)).stderr).toContain('give an id of `skein operation ls`');
});

it('inspect prints a field', async () => {
  answerInTurn(is({}));
  expect((await run('inspect -f {{.Author}} k3v9')).stdout).toBe('uid 0\n');
});

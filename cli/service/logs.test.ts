// What service logs make of the daemon's stream: who wrote each line, when, and why the stream ended.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { node, service, task } from '../test/objects.ts';

const web = service('web');

describe('service logs', () => {
  let daemon: FakeDaemon;
  beforeEach(async () => {
    daemon = await FakeDaemon.start();
  });
  afterEach(() => daemon.stop());
  const run = (line: string) => skein(line.split(' '), { host: daemon.host });

  const frame = (stream: number, text: string) => {
    const header = Buffer.alloc(8);
    header.writeUInt8(stream, 0);
    header.writeUInt32BE(Buffer.byteLength(text), 4);
    return Buffer.concat([header, Buffer.from(text)]);
  };
  const details = (slot: number) => {
    const { ID, NodeID } = task(web, slot, 'running');
    return `com.docker.swarm.node.id=${NodeID},com.docker.swarm.service.id=${web.ID},com.docker.swarm.task.id=${ID} `;
  };
  const answers = (bytes: Uint8Array) => ({
    'GET /services/web': { json: web },
    [`GET /services/${web.ID}`]: { json: web },
    [`GET /services/${web.ID}/logs`]: { bytes },
    ...Object.fromEntries(
      [1, 2].map((slot) => [
        `GET /tasks/${task(web, slot, 'running').ID}`,
        { json: task(web, slot, 'running') },
      ]),
    ),
    ...Object.fromEntries(['h1', 'h2'].map((name) => [`GET /nodes/${node(name).ID}`, { json: node(name) }])),
  });

  it('tell who wrote each line, on its own stream', async () => {
    daemon.answers = answers(
      Buffer.concat([
        frame(1, `${details(1)}hello\n`),
        frame(2, `${details(2)}oh no\n`),
        frame(1, `${details(1)}a b\n`),
      ]),
    );
    const ran = await run('service logs --tail 5 web');
    expect(ran.stdout).toBe('web.1.task1running@h1    | hello\nweb.1.task1running@h1    | a b\n');
    expect(ran.stderr).toBe('web.2.task2running@h2    | oh no\n');
    const { query } = daemon.request(`GET /services/${web.ID}/logs`);
    expect([query.get('tail'), query.get('details'), query.get('follow')]).toEqual(['5', '1', null]);
  });

  it('-t begin with the time, --no-task-ids name no task', async () => {
    daemon.answers = answers(frame(1, `2026-11-20T12:00:00.000000000Z ${details(1)}hello\n`));
    const ran = await run('service logs -t --no-task-ids web');
    expect(ran.stdout).toBe('2026-11-20T12:00:00.000000000Z web.1@h1    | hello\n');
  });

  it('--raw print bytes; a cut stream is an error', async () => {
    daemon.answers = answers(Buffer.concat([frame(1, 'plain\n'), frame(1, 'lost\n').subarray(0, 10)]));
    const ran = await run('service logs --raw web');
    expect([ran.stdout, ran.code]).toEqual(['plain\n', 1]);
    expect(ran.stderr).toContain('cut in the middle of a line');
  });

  it('fail with the reason when the daemon ends them', async () => {
    daemon.answers = answers(
      Buffer.concat([
        frame(1, `${details(1)}hello\n`),
        frame(3, 'error reading the logs: the leader changed\n'),
      ]),
    );
    expect(await run('service logs -f web')).toEqual({
      code: 1,
      stdout: 'web.1.task1running@h1    | hello\n',
      stderr: 'error from daemon in stream: error reading the logs: the leader changed\n',
    });
  });

  const Tasks = [
    {
      ID: 'gone0123456789',
      ServiceID: 's',
      ServiceName: 'old',
      Slot: 2,
      NodeID: 'n',
      NodeName: 'h3',
      Tty: false,
      Details: 'a=b',
    },
  ];
  const Time = '2026-11-20T12:00:00.000000000Z';
  const Lines = [
    { Time, Task: 0, Stream: 'stdout', Text: 'paid' },
    { Time, Task: 0, Stream: 'stderr', Text: 'lost' },
  ];
  const searched = (...records: readonly object[]) => ({
    'GET /services': { json: [] },
    'GET /skein/logs': { bytes: records.map((record) => `${JSON.stringify(record)}\n`).join('') },
  });

  it.each([
    ['service logs old', 'old.2.gone01234567@h3    | paid\n'],
    ['service logs -t --no-task-ids --details old', `${Time} old.2@h3    | a=b paid\n`],
    ['service logs --no-resolve --no-trunc old', 's.2.gone0123456789@n    | paid\n'],
    ['stack logs --raw --stack shop old', 'paid\n'],
  ])('%s names a task that is gone', async (line, stdout) => {
    daemon.answers = searched({ Warning: 'h2 is down' }, { Tasks, Lines });
    expect(await run(line)).toEqual({
      code: 0,
      stdout,
      stderr: expect.stringMatching(/^h2 is down\n.*lost\n$/),
    });
  });

  it.each([
    ['stack logs --stack shop old', 'old.2.gone01234567@h3    | paid\n'],
    ['stack logs --raw --stack shop old', 'paid\r\n'],
  ])('%s treats a task with a terminal like any other', async (line, stdout) => {
    daemon.answers = searched({
      Tasks: [{ ...Tasks[0], Tty: true }],
      Lines: [{ ...Lines[0], Text: 'paid\r' }],
    });
    expect((await run(line)).stdout).toBe(stdout);
  });

  it('name the task of a running service with a terminal', async () => {
    const Spec = { Name: 'old', Mode: {}, TaskTemplate: { ContainerSpec: { TTY: true } } };
    daemon.answers = {
      ...searched({ Tasks: [{ ...Tasks[0], Tty: true }], Lines: [{ ...Lines[0], Text: 'paid\r' }] }),
      'GET /services/old': { json: { ID: 's', Spec } },
    };
    expect((await run('service logs old')).stdout).toBe('old.2.gone01234567@h3    | paid\n');
  });

  it('send the range in days and the pattern, and fail if the search does', async () => {
    daemon.answers = searched({ Error: 'the leader changed' });
    expect((await run('service logs --since 3d --until 1d --grep a.b old')).code).toBe(1);
    const { query } = daemon.request('GET /skein/logs');
    expect(Number(query.get('until')) - Number(query.get('since'))).toBeCloseTo(2 * 86_400);
    expect(query.get('grep')).toBe('a.b');
    expect((await run('service logs --since 1d --until 3d old')).stderr).toContain('the range is empty');
  });

  it('never print unfiltered lines where the cluster cannot search', async () => {
    daemon.answers = answers(frame(1, 'plain\n'));
    expect(await run('service logs --raw --grep x web')).toMatchObject({ code: 1, stdout: '' });
    daemon.answers = {
      ...daemon.answers,
      'GET /skein/logs': { status: 501, json: { message: 'upgrade h2 first' } },
    };
    expect(await run('service logs --raw --grep x web')).toMatchObject({ code: 1, stdout: '' });
    expect(await run('service logs --raw web')).toEqual({
      code: 0,
      stdout: 'plain\n',
      stderr: expect.stringMatching(/^Warning: only the tasks that exist are shown.*upgrade h2 first\n$/),
    });
  });
});

// `service logs --requests` against a daemon that only answers.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { recordsOf } from '../../shared/api/log_search.ts';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { service } from '../test/objects.ts';

const plain = service('web', 1);
const web = { ...plain, Spec: { ...plain.Spec, Labels: { 'skein.domain': 'a.test:80' } } };
const Time = '2027-01-02T14:50:12.841740000Z';
const Task = {
  ID: 's',
  ServiceID: 's',
  ServiceName: 'web',
  Slot: 0,
  NodeID: 'n',
  NodeName: 'h1',
  Tty: false,
  Details: '',
};
const FAILED =
  '192.0.2.7 POST a.test /pay 502 209B 12ms 84n295qyclq7 anna the replica closed without an answer';

let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());

function run(flags: string, texts: readonly string[] = [FAILED], json: object = web) {
  const [record] = recordsOf(texts.map((Text) => ({ Time, Task, Stream: 'stdout', Text })));
  daemon.answers = { 'GET /services/web': { json }, 'GET /skein/logs': { json: record ?? {} } };
  return skein(`service logs ${flags} web`.split(' '), { host: daemon.host });
}

it('prints a request as a line, and as JSON', async () => {
  expect(await run('--requests')).toEqual({
    code: 0,
    stdout: `2027-01-02T14:50:12.841Z web@h1 | ${FAILED}\n`,
    stderr: '',
  });
  expect(JSON.parse((await run('--requests --format json')).stdout)).toEqual({
    Time,
    Service: 'web',
    Node: 'h1',
    Client: '192.0.2.7',
    Method: 'POST',
    Host: 'a.test',
    Path: '/pay',
    Status: 502,
    Bytes: 209,
    DurationMs: 12,
    Replica: '84n295qyclq7',
    User: 'anna',
    Reason: 'the replica closed without an answer',
  });
});

it('sums up with percentiles, and leaves websockets out of them', async () => {
  const texts = Array.from(
    { length: 100 },
    (_, at) => `::1 GET a.test / ${at < 3 ? 404 : 200} 9B ${100 - at}ms t -`,
  );
  const { stdout } = await run('--requests --summary', [...texts, '::1 GET a.test /ws 101 9B 90000ms t -']);
  expect(stdout.split('\n').map((line) => line.replace(/ +/g, ' '))).toEqual([
    'SERVICE REQUESTS 4XX 5XX P50 P95 P99 MAX',
    'web 101 3 0 50ms 95ms 99ms 100ms',
    '',
  ]);
});

it('lets no control character of a node reach the terminal', async () => {
  expect((await run('--requests --raw', ['a\u001b[2Jb\nc'])).stdout).toMatch(/^[ -~\u00a0-\uffff]+\n$/);
});

it('says why a service has no new requests', async () => {
  expect((await run('--requests', [], plain)).stderr).toBe(
    'web has no domain, so no new request is logged.\n',
  );
});

it.each([
  ['--summary', 'add --requests'],
  ['--requests --summary -f', 'leave out --follow'],
  ['--requests --format yaml', 'as text, or as json'],
])('refuses %s', async (flags, words) => {
  expect((await run(flags)).stderr).toContain(words);
});

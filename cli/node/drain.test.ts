// What `skein node drain` asks for while it follows the moves.
import { expect, it, onTestFinished } from 'vitest';
import { type Asked, FakeDaemon, skein } from '../test/fake_daemon.ts';
import { node, service, task } from '../test/objects.ts';

const web = service('web');
const h1 = node('h1');
const old = task(web, 1, 'running');
const moved = [
  { ...old, DesiredState: 'shutdown', Status: { ...old.Status, State: 'shutdown' } },
  task(web, 1, 'running', { ID: 'successor', NodeID: node('h2').ID, Replaces: old.ID }),
];

const filtersOf = ({ query }: Asked): object => JSON.parse(query.get('filters') ?? '{}');

it.each([
  ['asks only for the slots that move', true, { slot: { [`${web.ID}.1`]: true } }],
  ['asks a leader of an earlier release for whole services', false, { service: { [web.ID]: true } }],
])('a drain %s', async (_, knowsSlots, lastFilters) => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  daemon.answers = {
    'GET /nodes': { json: [h1, node('h2')] },
    'GET /nodes/h1': { json: h1 },
    [`GET /nodes/${h1.ID}`]: { json: { ...h1, Spec: { ...h1.Spec, Availability: 'drain' } } },
    [`POST /skein/nodes/${h1.ID}/drain`]: { json: h1 },
    'GET /services': { json: [web] },
    'GET /tasks': (asked) =>
      'slot' in filtersOf(asked) && !knowsSlots
        ? { status: 400, json: { message: "invalid filter 'slot'" } }
        : { json: 'node' in filtersOf(asked) ? [old] : moved },
  };
  const ran = await skein(['node', 'drain', 'h1'], { host: daemon.host });
  expect(ran).toEqual({ code: 0, stderr: '', stdout: 'web.1: moved to h2\nh1 is drained\n' });
  expect(
    daemon.asked
      .filter(({ query }) => query.has('filters'))
      .map(filtersOf)
      .at(-1),
  ).toEqual(lastFilters);
});

it.each([
  ['waits for a new task that starts after the old one has ended', '2999-01-01T00:00:00Z', 'moved'],
  ['does not wait for it beyond the deadline', '2000-01-01T00:00:00Z', 'moving'],
])('a drain %s', async (_, DrainDeadline, lastState) => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  const starting = [moved[0], { ...moved[1], Status: { State: 'starting' } }];
  const answers = [[old], starting, starting];
  daemon.answers = {
    'GET /nodes': { json: [h1, node('h2')] },
    'GET /nodes/h1': { json: h1 },
    [`GET /nodes/${h1.ID}`]: { json: { ...h1, Spec: { ...h1.Spec, Availability: 'drain' } } },
    [`POST /skein/nodes/${h1.ID}/drain`]: { json: { ...h1, DrainDeadline } },
    'GET /services': { json: [web] },
    'GET /tasks': () => ({ json: answers.shift() ?? moved }),
  };
  const { stdout } = await skein(['node', 'drain', 'h1'], { host: daemon.host });
  expect(stdout.match(/web\.1: .*/g)?.at(-1)).toBe(`web.1: ${lastState} to h2`);
});

// What many nodes and large services cost the leader. The managers are real, the workers are simulated and run no containers.
// Build, then as root: node dist/bench/scale.js [--nodes 500] [--at-once 500] [--replicas 10000,300x500] [--overlay]
//   [--managers 1] [--global] [--publish] [--streams] [--figures] [--stall SECONDS] [--restart] [--rotate] [--lose]
//   [--requests] [--change] [--trouble] [--env-bytes 0] [--beside COMMIT|SKEIND] [--format json]
import { errorMessage } from '../shared/errors.ts';
import { say } from './support/contender.ts';
import { table } from './support/numbers.ts';
import { type Cost, SimulatedCluster } from './scale/simulated_cluster.ts';
import { requestSteps, type Step } from './scale/requests.ts';
import { readOptions } from './support/options.ts';
import { OTHER_BUILD, otherSkeind } from './support/other_build.ts';

const HEAD = [
  '',
  'seconds',
  'leader: processor s',
  'longest turn, ms',
  'MiB',
  'at most',
  'sessions lost',
  'marked down',
];

const { values } = readOptions({
  options: {
    managers: { type: 'string', default: '1' },
    nodes: { type: 'string', default: '500' },
    'at-once': { type: 'string', default: '500' },
    replicas: { type: 'string', default: '10000,20000' },
    overlay: { type: 'boolean', default: false },
    'env-bytes': { type: 'string', default: '0' },
    global: { type: 'boolean', default: false },
    publish: { type: 'boolean', default: false },
    streams: { type: 'boolean', default: false },
    figures: { type: 'boolean', default: false },
    requests: { type: 'boolean', default: false },
    stall: { type: 'string' },
    restart: { type: 'boolean', default: false },
    rotate: { type: 'boolean', default: false },
    lose: { type: 'boolean', default: false },
    change: { type: 'boolean', default: false },
    trouble: { type: 'boolean', default: false },
    beside: { type: 'string' },
    format: { type: 'string', default: 'table' },
  },
});

function* steps(on: SimulatedCluster): Generator<Step> {
  yield [`${values.nodes} nodes are ready`, () => on.connect(Number(values['at-once']))];
  if (values.streams || values.figures) {
    yield ['they open streams for logs and figures', () => on.openStreams()];
  }
  const shape = { onOverlay: values.overlay, envBytes: Number(values['env-bytes']) };
  for (const size of values.replicas.split(',')) {
    const [replicas = 0, count = 1] = size.split('x').map(Number).reverse();
    yield [`${count} x ${replicas} replicas run`, () => on.runServices(count, replicas, shape)];
    if (values.overlay) {
      yield ['their nodes know all endpoints', () => on.untilEndpointsAreKnown()];
    }
  }
  if (values.global) {
    yield ['a global service runs', () => on.runGlobal()];
  }
  if (values.publish) {
    yield ['all nodes have a published port', () => on.publishPort()];
  }
  yield ['docker service ls', () => on.docker('service', 'ls')];
  yield ['GET /nodes', () => on.get('/nodes')];
  yield ['GET /tasks', () => on.get('/tasks')];
  if (values.requests) {
    yield* requestSteps(on, Number(values.nodes));
  }
  if (values.figures) {
    yield ['figures are read', () => on.readFigures()];
  }
  if (values.stall !== undefined) {
    yield [`the leader stalls ${values.stall} s`, () => on.stall(Number(values.stall))];
  }
  if (values.restart) {
    yield ['a new leader has all nodes', () => on.restart()];
  }
  if (values.rotate) {
    yield ['the root certificate is rotated', () => on.rotateRoot()];
  }
  if (values.lose) {
    yield ['a quarter of the nodes is replaced', () => on.loseNodes()];
  }
  if (values.change) {
    yield ['the last services are updated', () => on.update()];
    yield ['they are scaled to half', () => on.halve()];
  }
  if (values.trouble) {
    yield ['an update finds no place for any task', () => on.jam()];
    yield ['it is taken back', () => on.endJam()];
    yield ['the services are removed in an update', () => on.removeInUpdate()];
  } else if (values.change) {
    yield ['they are removed', () => on.remove()];
  }
}

function rowOf({ what, seconds, processorSeconds, ...cost }: Cost & { readonly what: string }): string[] {
  const counts = [cost.longestTurnMs, cost.mebibytes, cost.peakMebibytes, cost.lostSessions, cost.downMarks];
  if (cost.followerTurnMs !== undefined) {
    counts.push(cost.followerTurnMs);
  }
  return [what, seconds.toFixed(2), processorSeconds.toFixed(1), ...counts.map((count) => count.toFixed(0))];
}

const costs: (Cost & { readonly what: string })[] = [];
for (const program of [
  undefined,
  ...(values.beside === undefined ? [] : [await otherSkeind(values.beside)]),
]) {
  const cluster = new SimulatedCluster(Number(values.managers));
  const end = () => void cluster.stop().finally(() => process.exit(1));
  process.once('SIGINT', end).once('SIGTERM', end);
  try {
    await cluster.start(Number(values.nodes), program);
    for (const [name, step] of steps(cluster)) {
      const what = program === undefined ? name : `${OTHER_BUILD}: ${name}`;
      say(what);
      costs.push({ what, ...(await cluster.cost(step)) });
    }
  } catch (error) {
    say(`scale: ${errorMessage(error)}`);
    process.exitCode = 1;
  } finally {
    await cluster.stop();
    process.off('SIGINT', end).off('SIGTERM', end);
  }
}
const head = Number(values.managers) > 1 ? [...HEAD, 'followers: turn, ms'] : HEAD;
process.stdout.write(
  `${values.format === 'json' ? JSON.stringify(costs) : table([head, ...costs.map(rowOf)])}\n`,
);
process.exit();

// What the loss of a host costs a lab of three managers, the leader's host and another's: until new connections to the
// service's replicas fail no more on any of the others, until the others name a new leader, and until all replicas run
// on them. Build, then as root: node dist/bench/failover.js [--rounds N] [--leader-only]
//   [--health-interval SECONDS] [--beside COMMIT|SKEIND] [--format json]
import { say } from './support/contender.ts';
import { until } from './support/engine.ts';
import { type LabOptions, labOptions } from './support/lab.ts';
import { median, seconds, table, worst } from './support/numbers.ts';
import { ProcessorWait } from './support/processes.ts';
import { HOSTS, type Host, ThreeManagers } from './support/three_managers.ts';
import { endWatches } from './support/watch.ts';
import { HEALTH_SECONDS, type StampedTask, WebService } from './support/web_service.ts';
import { readOptions } from './support/options.ts';
import { OTHER_BUILD, otherSkeind } from './support/other_build.ts';

/** Two on each host. */
const REPLICAS = 6;
const POLL_MS = 25;
/** A list of tasks every POLL_MS would take half a processor from the starts that it waits for. */
const LIST_POLL_MS = 500;
const LIMIT_MS = 90_000;
/** The host that returned has its views, the tables are at rest. */
const SETTLE_MS = 3_000;
/** From the loss: whatever fails because of it has failed by then. */
const WATCHED_MS = 12_000;
/** No more than the replicas serve besides; a first packet that was lost is sent again after a second. */
const PACE = { periodMs: 40, limitMs: 2_500 };

const VICTIMS = ["leader's host", 'another host'] as const;
type Victim = (typeof VICTIMS)[number];

/** Times are from the loss of the host on, ms. */
interface Loss {
  readonly victim: Victim;
  /** To the beginning of the last connection that failed, anywhere; 0 when none did. */
  readonly failedMs: number;
  /** The same for connections that failed or needed a second SYN. */
  readonly disturbedMs: number;
  /** Until each of the others knew a leader among them. */
  readonly leaderMs: number;
  /** Until all replicas ran on the others. */
  readonly wholeMs: number;
  /** How busy the machine was: see ProcessorWait. */
  readonly wait: number;
}

const GAUGES = [
  ['last connection that failed', 'failedMs'],
  ['last that failed or waited', 'disturbedMs'],
  ['a leader known to the others', 'leaderMs'],
  [`all ${REPLICAS} replicas on the others`, 'wholeMs'],
] as const;

const { values } = readOptions({
  options: {
    rounds: { type: 'string', default: '5' },
    'leader-only': { type: 'boolean', default: false },
    'health-interval': { type: 'string', default: String(HEALTH_SECONDS) },
    beside: { type: 'string' },
    format: { type: 'string', default: 'table' },
  },
});
const victims = VICTIMS.slice(0, values['leader-only'] ? 1 : undefined);

/** The host dies, is watched from the others, and comes back. */
async function lose(cluster: ThreeManagers, victim: Victim, web: WebService): Promise<Loss> {
  await spread(web);
  const nodes = await cluster.nodes();
  const lost = nodes.find(
    ({ ManagerStatus }) => (ManagerStatus?.Leader === true) === (victim === "leader's host"),
  );
  const [one, other] = HOSTS.filter((host) => host !== lost?.Description.Hostname);
  if (lost === undefined || one === undefined || other === undefined) {
    throw new Error(`no such host: ${victim}`);
  }
  const watches = await web.watch([one, other], PACE);
  await until(LIMIT_MS, 'an answer everywhere', async () => watches.every((watch) => watch.up > 0));
  const wait = new ProcessorWait();
  const lostAt = Date.now();
  await cluster.lab.unplug(lost.Description.Hostname);
  // A dead host checks the health of no replica.
  const stopping = cluster.lab.command('stop', lost.Description.Hostname, '--hard');
  const leaderMs = await whenLed(cluster, [one, other], lost.ID);
  const wholeMs = await whenWhole(web, one, lost.ID);
  await pause(Math.max(0, lostAt + WATCHED_MS - Date.now()));
  const failedAt = worst(watches.map((watch) => watch.failed));
  const loss = {
    victim,
    failedMs: Math.max(0, failedAt - lostAt),
    disturbedMs: Math.max(0, worst([failedAt, ...watches.map((watch) => watch.late)]) - lostAt),
    leaderMs: leaderMs - lostAt,
    wholeMs: wholeMs - lostAt,
    wait: wait.read(),
  };
  endWatches();
  await stopping;
  await cluster.lab.command('kill', lost.Description.Hostname);
  await cluster.lab.command('boot', lost.Description.Hostname);
  await cluster.ready(one);
  await cluster.ready();
  return loss;
}

async function whenLed(cluster: ThreeManagers, hosts: readonly Host[], lost: string): Promise<number> {
  const isLed = async (host: Host) =>
    (await cluster.nodes(host)).some(
      ({ ID, ManagerStatus }) => ID !== lost && ManagerStatus?.Leader === true,
    );
  await Promise.all(
    hosts.map((host) => until(LIMIT_MS, `a leader known to ${host}`, () => isLed(host), POLL_MS)),
  );
  return Date.now();
}

/** When the leader stored that the last replica runs. All hosts have this machine's clock. */
async function whenWhole(web: WebService, host: Host, lost: string): Promise<number> {
  let replicas: readonly StampedTask[] = [];
  const isWhole = async () => {
    replicas = (await web.running(host)).filter(({ NodeID }) => NodeID !== lost);
    return replicas.length >= REPLICAS;
  };
  await until(LIMIT_MS, 'all replicas on the others', isWhole, LIST_POLL_MS);
  return worst(replicas.map(({ UpdatedAt }) => Date.parse(UpdatedAt)));
}

/** A host that came back has no replicas: all are made anew. */
async function spread(web: WebService): Promise<void> {
  await web.scale(0);
  await until(LIMIT_MS, 'no replica', async () => (await web.running()).length === 0);
  await web.scale(REPLICAS);
  await until(LIMIT_MS, 'all replicas', async () => (await web.running()).length === REPLICAS);
  await pause(SETTLE_MS);
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

function report(own: readonly Loss[], other: readonly Loss[]): string {
  const builds = other.length === 0 ? [own] : [own, other];
  const head = ['median', 'worst', ...(other.length === 0 ? [] : [OTHER_BUILD, 'worst'])];
  const tables = victims.map((victim) => {
    const rows = GAUGES.map(([what, gauge]) => [
      what,
      ...builds.flatMap((losses) => {
        const times = losses.filter((loss) => loss.victim === victim).map((loss) => loss[gauge]);
        return [seconds(median(times)), seconds(worst(times))];
      }),
    ]);
    return table([[`${victim} lost, rounds: ${values.rounds}`, ...head], ...rows]);
  });
  return tables.join('\n\n');
}

function measure(options: LabOptions): Promise<readonly Loss[]> {
  const cluster = new ThreeManagers(options);
  return cluster.run(async () => {
    const web = await WebService.create(cluster, Number(values['health-interval']));
    const losses: Loss[] = [];
    for (let round = 1; round <= Number(values.rounds); round += 1) {
      for (const victim of victims) {
        const loss = await lose(cluster, victim, web);
        losses.push(loss);
        const times = GAUGES.map(([what, gauge]) => `${what} ${seconds(loss[gauge])}`);
        say(
          `${victim} lost: ${times.join(', ')}; waited ${loss.wait.toFixed(1)} times as long for a processor as it had one`,
        );
      }
    }
    return losses;
  });
}

const program = values.beside === undefined ? undefined : await otherSkeind(values.beside);
const own = await measure(labOptions());
const other = program === undefined ? [] : await measure({ ...labOptions(), program });
const all = [...own, ...other.map((loss) => ({ ...loss, build: values.beside }))];
process.stdout.write(`${values.format === 'json' ? JSON.stringify(all) : report(own, other)}\n`);
process.exit();

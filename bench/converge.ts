// Seconds from `service create --replicas N` to N running on one node, for skein and for Debian's dockerd
// in the same run, by the same client over each one's API; and what memory each holds. Build, then as root:
// node dist/bench/converge.js [--replicas 3,20,100] [--rounds N] [--only skein|dockerd] [--endpoint-mode dnsrr|vip]
//   [--beside COMMIT|SKEIND] [--poll-ms N] [--idle-seconds N] [--format json]
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { errorMessage } from '../shared/errors.ts';
import { type Contender, IMAGE, importWebImage, say, webArchive } from './support/contender.ts';
import { Dockerd, dockerdVersion } from './support/dockerd.ts';
import { until } from './support/engine.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { mebibytes, median, seconds, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { OTHER_BUILD, otherSkeind } from './support/other_build.ts';
import { memoryOf, processorMs, sumMemory } from './support/processes.ts';

const NETWORK = 'skein-bench';
const CONVERGE_LIMIT_MS = 180_000;
/** The bench's services restart no task, so it need not wait after one of these. */
const ENDED_STATES = ['complete', 'shutdown', 'failed', 'rejected'];
/** After the last process is gone: garbage is collected, address releases are committed. */
const SETTLE_MS = 3_000;
/** Daemons that use no more processor time than this have finished their work. */
const QUIET = { windowMs: 2_000, processorMs: 40 } as const;
/** Its hosts must not have the addresses of the first lab. */
const OTHER_SUBNET = '10.96.1';

type Where = 'overlay' | 'host';

interface Sample {
  readonly contender: string;
  readonly where: Where;
  readonly replicas: number;
  readonly milliseconds: number;
  /** Processor time of the daemons themselves, without monitors and the OCI runtime. */
  readonly daemonMs: number;
}

interface MemoryFigures {
  readonly contender: string;
  /** KiB by daemon, left alone after start. */
  readonly idle: Readonly<Record<string, { readonly rssKib: number; readonly pssKib: number }>>;
  /** KiB (PSS) a container costs: its monitor and the daemons' growth. */
  perContainerKib?: number;
  monitorKib?: number;
}

interface Settings {
  readonly replicas: readonly number[];
  readonly rounds: number;
  readonly only: string | undefined;
  readonly endpointMode: string;
  readonly beside: string | undefined;
  readonly pollMs: number;
  /** A daemon is idle when it has been left alone for as long. */
  readonly idleMs: number;
  readonly json: boolean;
}

function settings(): Settings {
  const { values } = readOptions({
    options: {
      replicas: { type: 'string', default: '3,20,100' },
      rounds: { type: 'string', default: '3' },
      only: { type: 'string' },
      'endpoint-mode': { type: 'string', default: 'dnsrr' },
      beside: { type: 'string' },
      // Each poll costs either daemon some milliseconds for 100 tasks. For a few tasks, a shorter period is more exact.
      'poll-ms': { type: 'string', default: '100' },
      'idle-seconds': { type: 'string', default: '10' },
      format: { type: 'string', default: 'table' },
    },
  });
  return {
    replicas: values.replicas.split(',').map(Number),
    rounds: Number(values.rounds),
    only: values.only,
    endpointMode: values['endpoint-mode'],
    beside: values.beside,
    pollMs: Number(values['poll-ms']),
    idleMs: Number(values['idle-seconds']) * 1_000,
    json: values.format === 'json',
  };
}

/** One service from creation to N running, and to the last process gone. */
async function converge(
  contender: Contender,
  { where, replicas }: Pick<Sample, 'where' | 'replicas'>,
  { endpointMode, pollMs }: Settings,
  atPeak: () => Promise<void>,
): Promise<Sample> {
  const { engine } = contender;
  const daemons = [...(await contender.daemons()).values()];
  const spentMs = () => processorMs(daemons, { withChildren: false });
  const spentBefore = await spentMs();
  const started = performance.now();
  const { ID } = await engine.call<{ ID: string }>('POST', '/services/create', {
    Name: `bench-${where}-${replicas}`,
    TaskTemplate: {
      ContainerSpec: {
        Image: IMAGE,
        ...(where === 'host' ? { Command: ['/bin/busybox', 'sleep', '100000'] } : {}),
      },
      Networks: [{ Target: where === 'host' ? 'host' : NETWORK }],
      RestartPolicy: { Condition: 'none' },
    },
    Mode: { Replicated: { Replicas: replicas } },
    EndpointSpec: { Mode: endpointMode },
  });
  await untilRunning(contender, ID, replicas, pollMs);
  const milliseconds = performance.now() - started;
  const daemonMs = (await spentMs()) - spentBefore;
  await atPeak();
  await engine.call('DELETE', `/services/${ID}`);
  await until(CONVERGE_LIMIT_MS, 'the end of all containers', () => isQuiet(contender, ID));
  await pause(SETTLE_MS);
  await until(CONVERGE_LIMIT_MS, 'idle daemons', () => isIdle(contender));
  return { contender: contender.name, where, replicas, milliseconds, daemonMs };
}

/** An error names the tasks that do not run, because the bench removes the daemon's state when it ends. */
async function untilRunning(
  { name, engine }: Contender,
  serviceId: string,
  replicas: number,
  pollMs: number,
): Promise<void> {
  const allRun = async (): Promise<boolean> => {
    const states = (await engine.tasks(serviceId)).map((task) => task.Status.State);
    if (states.some((state) => ENDED_STATES.includes(state))) {
      throw new Error('a task ended');
    }
    return states.filter((state) => state === 'running').length >= replicas;
  };
  try {
    await until(CONVERGE_LIMIT_MS, `${replicas} replicas running`, allRun, pollMs);
  } catch (error) {
    const tasks = await engine.tasks(serviceId);
    const others = tasks.map((task) => task.Status).filter(({ State }) => State !== 'running');
    const lines = new Set(others.map(({ State, Err, Message }) => `${State}: ${Err ?? Message}`));
    const count = `${others.length} of ${tasks.length} tasks do not run`;
    throw new Error([`${name}: ${errorMessage(error)}; ${count}`, ...lines].join('\n'));
  }
}

/** dockerd removes sandboxes long after their containers. That work must not fall into the time of the next round. */
async function isIdle(contender: Contender): Promise<boolean> {
  const pids = [...(await contender.daemons()).values()];
  const before = await processorMs(pids);
  await pause(QUIET.windowMs);
  return (await processorMs(pids)) - before <= QUIET.processorMs;
}

async function isQuiet(contender: Contender, serviceId: string): Promise<boolean> {
  const services = await contender.engine.call<readonly { readonly ID: string }[]>('GET', '/services');
  const gone = !services.some((one) => one.ID === serviceId);
  return gone && (await contender.monitors()).length === 0;
}

async function idleMemory(contender: Contender): Promise<MemoryFigures> {
  const idle: Record<string, { rssKib: number; pssKib: number }> = {};
  for (const [name, pid] of await contender.daemons()) {
    idle[name] = await memoryOf(pid);
  }
  return { contender: contender.name, idle };
}

/** Compares with the idle state while `replicas` run. */
async function peakMemory(contender: Contender, figures: MemoryFigures, replicas: number): Promise<void> {
  await pause(SETTLE_MS);
  const monitors = await sumMemory(await contender.monitors());
  const daemons = await sumMemory([...(await contender.daemons()).values()]);
  const before = Object.values(figures.idle).reduce((sum, one) => sum + one.pssKib, 0);
  figures.monitorKib = monitors.pssKib / replicas;
  figures.perContainerKib = (monitors.pssKib + Math.max(0, daemons.pssKib - before)) / replicas;
}

function pause(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

async function measure(contenders: readonly Contender[], wanted: Settings) {
  const { replicas, rounds, idleMs } = wanted;
  const samples: Sample[] = [];
  const memory = new Map<string, MemoryFigures>();
  const largest = Math.max(...replicas);
  await pause(idleMs);
  for (const contender of contenders) {
    memory.set(contender.name, await idleMemory(contender));
  }
  for (const where of ['overlay', 'host'] as const) {
    for (const count of replicas) {
      for (let round = 1; round <= rounds; round += 1) {
        for (const contender of contenders) {
          const figures = memory.get(contender.name);
          const peak = where === 'overlay' && count === largest && round === 1;
          const sample = await converge(contender, { where, replicas: count }, wanted, async () => {
            if (peak && figures !== undefined) {
              await peakMemory(contender, figures, count);
            }
          });
          samples.push(sample);
          say(
            `${contender.name} ${where} ${count} replicas, round ${round}: ${seconds(sample.milliseconds)}`,
          );
        }
      }
    }
  }
  return { samples, memory: [...memory.values()] };
}

function middle(
  samples: readonly Sample[],
  contender: string,
  where: Where,
  replicas: number,
  gauge: 'milliseconds' | 'daemonMs' = 'milliseconds',
): number {
  return median(
    samples
      .filter((one) => one.contender === contender && one.where === where && one.replicas === replicas)
      .map((one) => one[gauge]),
  );
}

function report(samples: readonly Sample[], memory: readonly MemoryFigures[], replicas: readonly number[]) {
  const rows = [['', 'skein', 'dockerd', 'ratio']];
  const converging = (['overlay', 'host'] as const).flatMap((where) =>
    replicas.map((count) => {
      const skein = middle(samples, 'skein', where, count);
      const dockerd = middle(samples, 'dockerd', where, count);
      return { where, replicas: count, skeinMs: skein, dockerdMs: dockerd, ratio: dockerd / skein };
    }),
  );
  for (const line of converging) {
    rows.push([
      `${line.replicas} replicas, ${line.where === 'host' ? "host's network" : 'overlay network'}`,
      seconds(line.skeinMs),
      seconds(line.dockerdMs),
      Number.isFinite(line.ratio) ? `${line.ratio.toFixed(1)}x` : '-',
    ]);
  }
  const by = (name: string) => memory.find((one) => one.contender === name);
  const skein = by('skein');
  const dockerd = by('dockerd');
  const kib = (value: number | undefined) => (value === undefined ? '-' : mebibytes(value));
  const compare = (label: string, one: number | undefined, other: number | undefined) =>
    rows.push([
      label,
      kib(one),
      kib(other),
      one !== undefined && other !== undefined ? `${(other / one).toFixed(1)}x` : '-',
    ]);
  const idle = (figures: MemoryFigures | undefined, kind: 'rssKib' | 'pssKib') =>
    figures === undefined ? undefined : Object.values(figures.idle).reduce((sum, one) => sum + one[kind], 0);
  compare('idle, resident, daemon', skein?.idle['skeind']?.rssKib, dockerd?.idle['dockerd']?.rssKib);
  compare(
    'idle, resident, second process',
    skein?.idle['manager']?.rssKib,
    dockerd?.idle['containerd']?.rssKib,
  );
  compare('idle, proportional, both', idle(skein, 'pssKib'), idle(dockerd, 'pssKib'));
  compare('per container, monitor', skein?.monitorKib, dockerd?.monitorKib);
  compare("per container, with daemons' growth", skein?.perContainerKib, dockerd?.perContainerKib);
  return { rows, converging };
}

function startCosts(samples: readonly Sample[], contenders: readonly Contender[], replicas: number): string {
  return table([
    [`${replicas} replicas, overlay network`, 'running after', "daemons' processor time for each"],
    ...contenders.map(({ name }) => [
      name,
      seconds(middle(samples, name, 'overlay', replicas)),
      `${(middle(samples, name, 'overlay', replicas, 'daemonMs') / replicas).toFixed(1)} ms`,
    ]),
  ]);
}

function otherBuild({ options }: Lab, program: string): Contender {
  return new SkeinHost(
    new Lab({ ...options, name: `${options.name}2`, subnet: OTHER_SUBNET, program }),
    OTHER_BUILD,
  );
}

async function main(): Promise<void> {
  const wanted = settings();
  const lab = new Lab(labOptions());
  const version = wanted.only === 'skein' ? undefined : await dockerdVersion();
  const contenders: Contender[] = [
    ...(wanted.only === 'dockerd' ? [] : [new SkeinHost(lab)]),
    ...(wanted.beside === undefined ? [] : [otherBuild(lab, await otherSkeind(wanted.beside))]),
    ...(version === undefined ? [] : [new Dockerd(lab.options.name)]),
  ];
  const directory = await mkdtemp(`${tmpdir()}/skein-bench-`);
  const clear = async (): Promise<void> => {
    for (const contender of contenders) {
      await contender.stop().catch((error: unknown) => say(`${contender.name}: ${String(error)}`));
    }
    await rm(directory, { recursive: true, force: true });
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.once(signal, () => void clear().finally(() => process.exit(1)));
  }
  try {
    const archive = await webArchive(directory);
    for (const contender of contenders) {
      await contender.start();
      await importWebImage(contender.engine, archive);
      await contender.engine.call('POST', '/networks/create', {
        Name: NETWORK,
        Driver: 'overlay',
        IPAM: { Config: [{ Subnet: '10.200.0.0/22' }] },
      });
    }
    const { samples, memory } = await measure(contenders, wanted);
    const { rows, converging } = report(samples, memory, wanted.replicas);
    const tables = `${table(rows)}\n\n${startCosts(samples, contenders, Math.max(...wanted.replicas))}`;
    process.stdout.write(
      wanted.json
        ? `${JSON.stringify({ dockerd: version, rounds: wanted.rounds, converging, memory, samples })}\n`
        : `Median of ${wanted.rounds} rounds; dockerd ${version ?? (wanted.only === 'skein' ? 'left out' : 'not installed')}; ratio: how often skein goes into it.\n\n${tables}\n`,
    );
  } finally {
    await clear();
  }
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    say(`converge: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
    process.exit(1);
  },
);

// Translates how a service is run: its mode, restarts, resources, placement and updates. Pure.
import type { Placement, ServiceMode, TaskSpec, UpdateConfig } from '../../client/types.ts';
import { defined, nanoseconds, oneOf, type Subject } from './subject.ts';

/** Docker's default for a restart's delay and an update's monitor time. */
const FIVE_SECONDS = 5e9;
/** A migration that is tried for ever would never fail the deploy. */
const JOB_RESTARTS = 3;
const CPU_PERIOD_MICROSECONDS = 100_000;
/** Nodes name their processors as uname does. */
const ARCHITECTURES = new Map([
  ['amd64', 'x86_64'],
  ['arm64', 'aarch64'],
]);

/** @param isAwaited another service waits for its end */
export function modeOf({ service: { deploy, scale }, refuse }: Subject, isAwaited: boolean): ServiceMode {
  const replicas = deploy?.replicas ?? scale;
  const written = deploy?.mode ?? 'replicated';
  switch (isAwaited && !written.endsWith('-job') ? `${written}-job` : written) {
    case 'replicated':
      return { Replicated: defined({ Replicas: replicas }) };
    case 'replicated-job':
      return { ReplicatedJob: { MaxConcurrent: replicas || 1, TotalCompletions: replicas ?? 1 } };
    case 'global':
      return { Global: {} };
    case 'global-job':
      return { GlobalJob: {} };
    default:
      refuse(['deploy', 'mode'], 'write replicated, global, replicated-job or global-job');
      return {};
  }
}

export function restartOf(
  { service: { restart, deploy }, refuse }: Subject,
  isJob: boolean,
): TaskSpec['RestartPolicy'] {
  const policy = deploy?.restart_policy;
  const usual = policy === undefined ? (isJob ? 'no' : 'on-failure') : 'any';
  const [, word, count] =
    /^(no|none|false|any|always|unless-stopped|on-failure)(?::(\d+))?$/.exec(
      policy?.condition ?? restart ?? usual,
    ) ?? [];
  if (word === undefined) {
    refuse(
      policy?.condition ? ['deploy', 'restart_policy'] : ['restart'],
      'write no, always, unless-stopped or on-failure[:N]',
    );
  }
  const isNever = word === 'no' || word === 'none' || word === 'false';
  return defined({
    Condition: isNever ? 'none' : isJob || word === 'on-failure' ? 'on-failure' : 'any',
    Delay: nanoseconds(policy?.delay) ?? FIVE_SECONDS,
    MaxAttempts: policy?.max_attempts ?? Number(count ?? (isJob && !isNever ? JOB_RESTARTS : 0)),
    Window: nanoseconds(policy?.window),
  });
}

export function resourcesOf(subject: Subject): NonNullable<TaskSpec['Resources']> {
  const { service } = subject;
  const { limits, reservations } = service.deploy?.resources ?? {};
  const amount = (value: number | string = 0, factor = 1) => Math.max(0, Math.round(Number(value) * factor));
  const quota = (service.cpu_quota ?? 0) / (service.cpu_period || CPU_PERIOD_MICROSECONDS);
  const memoryBytes = amount(limits?.memory ?? service.mem_limit);
  return {
    ...swapOf(subject, memoryBytes),
    Limits: {
      NanoCPUs: amount(limits?.cpus ?? service.cpus ?? quota, 1e9),
      MemoryBytes: memoryBytes,
      Pids: amount(limits?.pids ?? service.pids_limit),
    },
    Reservations: {
      NanoCPUs: amount(reservations?.cpus, 1e9),
      MemoryBytes: amount(reservations?.memory ?? service.mem_reservation),
      GenericResources: (reservations?.generic_resources ?? []).map(({ discrete_resource_spec: one }) => ({
        DiscreteResourceSpec: { Kind: one?.kind ?? '', Value: one?.value ?? 0 },
      })),
    },
  };
}

/** Compose counts memory and swap together, and a service counts the swap alone. */
function swapOf({ service, refuse }: Subject, memoryBytes: number) {
  const total = Number(service.memswap_limit ?? 0);
  const swappiness = Number(service.mem_swappiness ?? -1);
  if (total > 0 && (memoryBytes === 0 || total < memoryBytes)) {
    refuse(['memswap_limit'], 'it counts memory and swap together: add a `mem_limit` that is not larger');
  }
  return defined({
    SwapBytes: total === 0 || memoryBytes === 0 ? undefined : Math.max(-1, total - memoryBytes),
    MemorySwappiness: swappiness < 0 ? undefined : swappiness,
  });
}

/** @param nodeIds of the nodes whose folders it uses in place */
export function placementOf({ key, service, sources }: Subject, nodeIds: readonly string[]): Placement {
  const { constraints = [], preferences = [], max_replicas_per_node = 0 } = service.deploy?.placement ?? {};
  const architecture = service.platform?.split('/')[1];
  return {
    Constraints: [
      ...constraints,
      ...sources.constraints,
      ...new Set(nodeIds.map((id) => `node.id==${id}`)),
      ...(architecture === undefined
        ? []
        : [`node.platform.arch==${ARCHITECTURES.get(architecture) ?? architecture}`]),
    ],
    Preferences: preferences.map(({ spread = '' }) => ({ Spread: { SpreadDescriptor: spread } })),
    MaxReplicas: max_replicas_per_node,
    Platforms: sources.images.get(key)?.platforms ?? [],
  };
}

/** The plan chooses an order and a failure action that the file leaves open. */
export function updateOf(
  subject: Subject,
  key: 'update_config' | 'rollback_config',
  isJob: boolean,
): UpdateConfig | undefined {
  const config = subject.service.deploy?.[key];
  if (config !== undefined && isJob) {
    subject.warn(['deploy', key], 'ignored: an update runs a job again');
    return undefined;
  }
  return (
    config && {
      Parallelism: config.parallelism ?? 1,
      Delay: nanoseconds(config.delay) ?? 0,
      Monitor: nanoseconds(config.monitor) || FIVE_SECONDS,
      MaxFailureRatio: config.max_failure_ratio ?? 0,
      ...defined({
        FailureAction: config.failure_action
          ? oneOf(subject, ['deploy', key, 'failure_action'], config.failure_action, [
              'pause',
              'continue',
              'rollback',
            ])
          : undefined,
        Order: config.order,
      }),
    }
  );
}

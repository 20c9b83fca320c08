// Decides what a deploy does: wanted specs and the cluster's state in, steps in their order out. Pure.
import { FILES_LABEL } from '../../../shared/api/shipped_files.ts';
import type { Service, ServiceSpec, Task } from '../../client/types.ts';
import {
  type ClusterState,
  DATA_KINDS,
  DIGEST_LABEL,
  dataNames,
  groupBy,
  isJob,
  isScheduled,
  type LargeArchive,
  mountsOf,
  type NetworkSpec,
  type Payload,
  type Remarks,
  STACK_LABEL,
  type StackSpecs,
  volumeLabels,
  type WantedStack,
} from '../model.ts';
import { type DataPlace, dataPlaces, dataWarnings, leftDataWarnings } from './data.ts';
import { differences, isEquivalent, modeOf } from './difference.ts';
import { domainProblems } from './domains.ts';
import type { FileChange } from './files.ts';
import { hasSameTasks, lastingRemarks, withLasting } from './lasting.ts';
import { inOrder, portProblems, predecessorsOf, rivalsOf } from './order.ts';
import { hasGivenUp, isDown } from './standing.ts';
import { chooseUpdate, type UpdateSettings, withUpdateSettings } from './updates.ts';

/** `replace`: the mode changes, which an update cannot do. `retry` starts failed tasks anew, and `resume` continues a paused update. */
export type Action = 'create' | 'update' | 'replace' | 'retry' | 'resume' | 'keep';

export interface Step {
  readonly action: Action;
  readonly spec: ServiceSpec;
  /** Its spec has the names of networks. */
  readonly stored: Service | undefined;
  readonly changes: readonly string[];
  /** For the case that the new task finds no room beside the old one. */
  readonly fallback?: UpdateSettings | undefined;
}

export interface Plan extends Remarks {
  readonly stack: string;
  /** Each comes after those that it depends on. */
  readonly steps: readonly Step[];
  /** These hold a port, a domain or data that a step needs. */
  readonly removedFirst: readonly Service[];
  /** These stay if the deploy fails. */
  readonly removedLast: readonly Service[];
  readonly networks: readonly NetworkSpec[];
  readonly payloads: readonly Payload[];
  readonly archives: readonly LargeArchive[];
  readonly data: readonly DataPlace[];
  /** Empty until the nodes have been asked. */
  readonly files: readonly FileChange[];
  /** The whole stack after the deploy. */
  readonly release: StackSpecs;
}

export interface PlanOptions {
  readonly prune: boolean;
  /** The number of the release that a rollback aims at. */
  readonly rollbackTo?: number;
  /** Of the release before. */
  readonly lastSpecs?: readonly ServiceSpec[] | undefined;
  /** Names of services that are neither touched nor waited for. They are no orphans, also if no spec is wanted for them. */
  readonly spared?: ReadonlySet<string> | undefined;
}

export function makePlan(wanted: WantedStack, cluster: ClusterState, options: PlanOptions): Plan {
  const present = namedServices(cluster);
  const stored = new Map(present.map((service) => [service.Spec.Name, service]));
  const last = new Map(options.lastSpecs?.map((spec) => [spec.Name, spec]));
  const tasks = groupBy(cluster.tasks, ({ ServiceID }) => ServiceID);
  const names = new Map(wanted.services.map((spec) => [spec.Name, spec]));
  const { steps, problems: circles } = inOrder(
    wanted.services
      .filter(({ Name }) => !options.spared?.has(Name))
      .map((spec) => {
        const service = stored.get(spec.Name);
        const own = tasks.get(service?.ID ?? '') ?? [];
        const scaled = withReplicas(spec, service?.Spec, last.get(spec.Name));
        return stepOf(withLasting(scaled, service?.Spec, own), service, own, options);
      }),
  );
  const lasting = steps.map((step) => lastingRemarks(names.get(step.spec.Name) ?? step.spec, step, cluster));
  const isSpared = ({ Spec }: Service) => options.spared?.has(Spec.Name) === true;
  const others = present.filter(({ Spec }) => !names.has(Spec.Name));
  const orphans = others.filter((service) => !isSpared(service));
  const removed = options.prune ? orphans : [];
  const left = others.filter((service) => !removed.includes(service));
  const rivals = rivalsOf(steps, others, isSpared);
  const predecessors = predecessorsOf(steps, orphans);
  const goesFirst = (service: Service) => rivals.has(service) || predecessors.has(service);
  const networks = new Map(cluster.networks.map((network) => [network.Name, network]));
  const data = dataByName(cluster);
  const shipped = new Set(
    present.flatMap(({ Spec }) => mountsOf(Spec)).map((one) => volumeLabels(one)[FILES_LABEL]),
  );
  const isNews = ({ kind, name, labels }: Payload) =>
    data.get(`${kind} ${name}`)?.[DIGEST_LABEL] !== labels[DIGEST_LABEL];
  return {
    stack: cluster.stack,
    steps,
    removedFirst: removed.filter(goesFirst),
    removedLast: removed.filter((service) => !goesFirst(service)),
    networks: wanted.networks.filter(({ Name }) => !networks.has(Name)),
    payloads: wanted.payloads.filter(isNews),
    archives: wanted.archives.filter(({ name }) => !shipped.has(name)),
    data: dataPlaces(wanted.services, cluster.copies),
    files: [],
    release: { services: [...wanted.services, ...left.map(({ Spec }) => Spec)], networks: wanted.networks },
    warnings: [
      ...wanted.warnings,
      ...left
        .filter((service) => !isSpared(service))
        .map(({ Spec }) => `${Spec.Name} is not in the file and runs on: --prune removes it`),
      ...dataWarnings(steps),
      ...leftDataWarnings(removed, [
        ...wanted.services,
        ...left.map(({ Spec }) => Spec),
        ...steps.map(({ spec }) => spec),
      ]),
      ...lasting.flatMap(({ warnings }) => warnings),
    ],
    problems: [
      ...wanted.problems,
      ...circles,
      ...lasting.flatMap(({ problems }) => problems),
      ...portProblems(steps),
      ...domainProblems(wanted.services),
      ...left.flatMap((service) => rivals.get(service) ?? []),
      ...wanted.networks.flatMap((spec) => networkProblems(spec, networks.get(spec.Name))),
      ...referenceProblems(steps, wanted, cluster),
    ],
  };
}

export function changesNothing(plan: Plan): boolean {
  const others = [plan.removedFirst, plan.removedLast, plan.networks, plan.payloads];
  return plan.steps.every(({ action }) => action === 'keep') && others.every(({ length }) => length === 0);
}

export function replacesTasks({ action, spec, stored }: Step): boolean {
  if (action !== 'update' || stored === undefined) {
    return action !== 'keep';
  }
  return (
    !hasSameTasks(stored.Spec, spec) ||
    !isEquivalent(stored.Spec.EndpointSpec?.Ports, spec.EndpointSpec?.Ports, 'Ports')
  );
}

/** The stack's services, with the names of their networks in place of the ids. */
export function namedServices({ services, networks }: ClusterState): readonly Service[] {
  const names = new Map(networks.map(({ Id, Name }) => [Id, Name]));
  return services.map((service) => {
    const task = service.Spec.TaskTemplate;
    const Networks = (task.Networks ?? []).map((one) => ({
      ...one,
      Target: names.get(one.Target) ?? one.Target,
    }));
    return { ...service, Spec: { ...service.Spec, TaskTemplate: { ...task, Networks } } };
  });
}

function stepOf(
  wanted: ServiceSpec,
  stored: Service | undefined,
  tasks: readonly Task[],
  { rollbackTo }: PlanOptions,
): Step {
  const { best, present, fallback } = chooseUpdate(wanted, stored, tasks, rollbackTo !== undefined);
  const spec = withUpdateSettings(wanted, best);
  if (stored === undefined) {
    return { action: 'create', spec, stored, changes: [] };
  }
  const compared = withUpdateSettings(wanted, present);
  const changes = differences(stored.Spec, compared);
  if (changes.length > 0) {
    const action = modeOf(spec) === modeOf(stored.Spec) ? 'update' : 'replace';
    return { action, spec, stored, changes, fallback };
  }
  return { action: isScheduled(spec) ? 'keep' : remedyFor(stored, tasks), spec: compared, stored, changes };
}

/** For a service whose spec stays the same. */
function remedyFor({ Spec, UpdateStatus: update, JobStatus: job }: Service, tasks: readonly Task[]): Action {
  if (isJob(Spec)) {
    return job?.Runs?.[0]?.State === 'failed' ? 'retry' : 'keep';
  }
  if (update?.State?.endsWith('paused') && !hasGivenUp(Spec, tasks)) {
    // While the new tasks fail, each try would take one more old replica away.
    return update.AwaitsPromotion || isDown(tasks) ? 'keep' : 'resume';
  }
  return hasGivenUp(Spec, tasks) || isDown(tasks) ? 'retry' : 'keep';
}

/** The present number stays if the managers set it, or if the file has none and had none. */
function withReplicas(
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
  last: ServiceSpec | undefined,
): ServiceSpec {
  if (spec.Mode?.Replicated === undefined) {
    return spec;
  }
  const [asked, present, before] = [spec, stored, last].map((one) => one?.Mode?.Replicated?.Replicas);
  const isManaged =
    isScheduled(spec) || (spec.Labels?.['skein.replicas-max'] !== undefined && asked !== 0 && present !== 0);
  const usual = (before === undefined && present) || Number(spec.Labels?.['skein.replicas-min']) || 1;
  return { ...spec, Mode: { Replicated: { Replicas: (isManaged ? present : undefined) ?? asked ?? usual } } };
}

function dataByName({ data }: ClusterState) {
  return new Map<string, Payload['labels']>(
    DATA_KINDS.flatMap((kind) =>
      data[kind].map(({ Spec }) => [`${kind} ${Spec.Name}`, Spec.Labels ?? {}] as const),
    ),
  );
}

function networkProblems(spec: NetworkSpec, present: NetworkSpec | undefined): readonly string[] {
  if (present === undefined || (present.Driver === 'bridge' && spec.Driver === 'overlay')) {
    return [];
  }
  const subnets = new Set(present.IPAM?.Config?.map(({ Subnet }) => Subnet));
  const differs = {
    driver: spec.Driver !== present.Driver,
    internal: !spec.Internal !== !present.Internal,
    enable_ipv6: !spec.EnableIPv6 !== !present.EnableIPv6,
    driver_opts: Object.entries(spec.Options ?? {}).some(([key, value]) => present.Options?.[key] !== value),
    // An IPv6 subnet can be written in several ways.
    subnet: spec.IPAM?.Config?.some(({ Subnet }) => Subnet?.includes('.') && !subnets.has(Subnet)),
  };
  return Object.entries(differs)
    .filter(([, isOther]) => isOther)
    .map(
      ([key]) =>
        `network ${spec.Name} exists, and its setting ${key} cannot change: give it another name in the file`,
    );
}

function referenceProblems(
  steps: readonly Step[],
  wanted: WantedStack,
  cluster: ClusterState,
): readonly string[] {
  const data = dataByName(cluster);
  const known = new Set([
    ...data.keys(),
    ...wanted.payloads.map(({ kind, name }) => `${kind} ${name}`),
    ...[...wanted.networks, ...cluster.networks].map(({ Name }) => `network ${Name}`),
  ]);
  const used = new Set(
    steps.flatMap(({ spec }) => [
      ...DATA_KINDS.flatMap((kind) => dataNames(spec, kind).map((name) => `${kind} ${name}`)),
      ...(spec.TaskTemplate.Networks ?? []).map(({ Target }) => `network ${Target}`),
    ]),
  );
  const hint = (object: string) =>
    object.replace(' ', object.startsWith('network') ? ' create -d overlay ' : ' create ');
  return [
    ...[...used]
      .filter((one) => !known.has(one))
      .map((one) => `${one} does not exist: make it with \`skein ${hint(one)}\``),
    ...cluster.networks
      .filter(
        ({ Name, Scope }) =>
          Scope === 'local' && used.has(`network ${Name}`) && !/^(?:host|none|bridge)$/.test(Name),
      )
      .map(
        ({ Name }) =>
          `network ${Name} exists on one node only: remove it, for example with \`docker compose down\``,
      ),
    ...wanted.payloads
      .map(({ kind, name }) => `${kind} ${name}`)
      .filter((one) => data.has(one) && data.get(one)?.[STACK_LABEL] !== cluster.stack)
      .map((one) => `${one} exists outside this stack: mark it as external, or give it another name`),
  ];
}

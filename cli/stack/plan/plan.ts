// Decides what a deploy does: wanted specs and the cluster's state in, steps in their order out. Pure.
import { FILES_LABEL } from '../../../shared/api/shipped_files.ts';
import type { Service, ServiceSpec } from '../../client/types.ts';
import {
  type ClusterState,
  DIGEST_LABEL,
  isJob,
  type LargeArchive,
  mountsOf,
  type NetworkSpec,
  type Payload,
  type Remarks,
  type StackSpecs,
  volumeLabels,
  type WantedStack,
} from '../model.ts';
import { type DataPlace, dataPlaces, hiddenFileWarnings, leftCopyWarnings, spreadWarnings } from './data.ts';
import { domainProblems, openingWarnings } from './domains.ts';
import { featureProblems } from './features.ts';
import type { FileChange } from './files.ts';
import { lastingRemarks, withLasting } from './lasting.ts';
import { networkAmong, type PresentNetwork, planNetworks, unusedNetworks } from './networks.ts';
import { holdsPorts, inOrder, portProblems, predecessorsOf, rivalsOf } from './order.ts';
import { dataByName, referenceProblems } from './references.ts';
import { withReruns } from './reruns.ts';
import { scaleWarnings, type Step, stepOf, withReplicas, withWrittenMode } from './step.ts';

export interface Plan extends Remarks {
  readonly stack: string;
  /** Each comes after those that it depends on. */
  readonly steps: readonly Step[];
  /** These hold a port, a network or data that a step needs. */
  readonly removedFirst: readonly Service[];
  /** These stay if the deploy fails. */
  readonly removedLast: readonly Service[];
  /** These are not in the file, and run on. */
  readonly orphans: readonly Service[];
  readonly networks: readonly NetworkSpec[];
  /** These have the name or a subnet of a new one. The services on them are replaced. */
  readonly displacedNetworks: readonly PresentNetwork[];
  /** These go last. */
  readonly prunedNetworks: readonly PresentNetwork[];
  readonly payloads: readonly Payload[];
  readonly archives: readonly LargeArchive[];
  readonly data: readonly DataPlace[];
  /** Sentences about data with files that services leave behind. Empty until the leader has been asked. */
  readonly leftData: readonly string[];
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
  const networks = planNetworks(wanted, cluster);
  const { steps, ...ofSteps } = planSteps(wanted, cluster, present, networks.displaced, options);
  const { removedFirst, removedLast, orphans, left, ...ofOthers } = planOthers(
    steps,
    present,
    networks.displaced,
    options,
  );
  const names = new Set(wanted.services.map(({ Name }) => Name));
  const leftSpecs = left.map(({ Spec }) => Spec);
  const release = {
    services: [
      ...wanted.services,
      ...leftSpecs
        .filter(({ Name }) => !names.has(Name))
        .map((spec) => withWrittenMode(spec, options.lastSpecs)),
    ],
    networks: wanted.networks,
  };
  const specs = steps.map(({ spec }) => spec);
  const stepNames = new Set(specs.map(({ Name }) => Name));
  const staying = [...wanted.services, ...leftSpecs, ...specs];
  const unused = options.prune ? unusedNetworks({ ...release, services: staying }, cluster) : [];
  const data = dataByName(cluster);
  const shipped = new Set(
    present.flatMap(({ Spec }) => mountsOf(Spec)).map((one) => volumeLabels(one)[FILES_LABEL]),
  );
  const isNews = ({ kind, name, labels }: Payload) =>
    data.get(`${kind} ${name}`)?.[DIGEST_LABEL] !== labels[DIGEST_LABEL];
  return {
    stack: cluster.stack,
    steps,
    removedFirst,
    removedLast,
    orphans,
    networks: networks.created,
    displacedNetworks: networks.displaced,
    prunedNetworks: unused.filter((network) => !networks.displaced.includes(network)),
    payloads: wanted.payloads.filter(isNews),
    archives: wanted.archives.filter(({ name }) => !shipped.has(name)),
    data: dataPlaces(wanted.services, cluster.copies),
    leftData: [],
    files: [],
    release,
    warnings: [
      ...openingWarnings(
        present.map(({ Spec }) => Spec),
        [...specs, ...leftSpecs.filter(({ Name }) => !stepNames.has(Name))],
      ),
      ...wanted.warnings,
      ...ofOthers.warnings,
      ...ofSteps.warnings,
    ],
    problems: [
      ...wanted.problems,
      ...ofSteps.problems,
      ...featureProblems(wanted.services, cluster.nodes),
      ...domainProblems(wanted.services),
      ...ofOthers.problems,
      ...networks.problems,
      ...referenceProblems(specs, wanted, cluster),
    ],
  };
}

function planSteps(
  wanted: WantedStack,
  cluster: ClusterState,
  present: readonly Service[],
  displaced: readonly PresentNetwork[],
  { lastSpecs, spared, rollbackTo }: PlanOptions,
): Remarks & Pick<Plan, 'steps'> {
  const stored = new Map(present.map((service) => [service.Spec.Name, service]));
  const last = new Map(lastSpecs?.map((spec) => [spec.Name, spec]));
  const tasks = Map.groupBy(cluster.tasks, ({ ServiceID }) => ServiceID);
  const chosen = new Map(
    wanted.services.filter(({ Name }) => !spared?.has(Name)).map((spec) => [spec.Name, spec]),
  );
  const ordered = inOrder(
    [...chosen.values()].map((spec): Step => {
      const service = stored.get(spec.Name);
      const own = tasks.get(service?.ID ?? '') ?? [];
      const scaled = withReplicas(spec, service?.Spec, last.get(spec.Name));
      const step = stepOf(withLasting(scaled, service?.Spec, own), service, own, rollbackTo !== undefined);
      const network = networkAmong(displaced, service?.Spec);
      return network === undefined
        ? step
        : { ...step, action: 'replace', changes: [...step.changes, `network ${network} is removed`] };
    }),
  );
  // A rollback says by itself that its jobs stay.
  const idle = present.filter(({ Spec }) => rollbackTo === undefined && spared?.has(Spec.Name));
  const { steps, warnings } = withReruns(ordered.steps, idle, { tasks, copies: cluster.copies });
  const asWritten = ({ spec }: Step) => chosen.get(spec.Name) ?? spec;
  const lasting = steps.map((step) => lastingRemarks(asWritten(step), step, cluster));
  return {
    steps,
    warnings: [
      ...leftCopyWarnings(
        steps.filter(({ action }) => action !== 'keep'),
        cluster.copies,
      ),
      ...spreadWarnings(steps),
      ...hiddenFileWarnings(cluster.stack, steps),
      ...lasting.flatMap((remarks) => remarks.warnings),
      ...steps.flatMap((step) => scaleWarnings(asWritten(step), step)),
      ...warnings,
    ],
    problems: [...ordered.problems, ...lasting.flatMap(({ problems }) => problems), ...portProblems(steps)],
  };
}

/** Decides about the stored services that have no step. */
function planOthers(
  steps: readonly Step[],
  present: readonly Service[],
  displaced: readonly PresentNetwork[],
  { prune, spared, rollbackTo }: PlanOptions,
): Remarks & Pick<Plan, 'removedFirst' | 'removedLast' | 'orphans'> & { readonly left: readonly Service[] } {
  const names = new Set(steps.map(({ spec }) => spec.Name));
  const others = present.filter(({ Spec }) => !names.has(Spec.Name));
  const isEvicted = ({ Spec }: Service) => networkAmong(displaced, Spec) !== undefined;
  // A job that a rollback does not run must not keep it from its network. The next deploy creates the job again.
  const isSpared = (service: Service) =>
    spared?.has(service.Spec.Name) === true &&
    !(rollbackTo !== undefined && isJob(service.Spec) && isEvicted(service));
  const orphans = others.filter((service) => !isSpared(service));
  const removed = prune ? orphans : [];
  const left = others.filter((service) => !removed.includes(service));
  const rivals = rivalsOf(steps, others, isSpared);
  const predecessors = predecessorsOf(steps, orphans);
  const goesFirst = (service: Service) =>
    (rivals.has(service) && holdsPorts(steps, service)) || predecessors.has(service) || isEvicted(service);
  return {
    removedFirst: removed.filter(goesFirst),
    removedLast: removed.filter((service) => !goesFirst(service)),
    orphans: prune ? [] : orphans,
    left,
    warnings: (prune ? [] : orphans).map(
      ({ Spec }) => `${Spec.Name} is not in the file and runs on: --prune removes it`,
    ),
    problems: [
      ...left.flatMap((service) => rivals.get(service) ?? []),
      ...left
        .filter(isEvicted)
        .map(
          ({ Spec }) =>
            `network ${networkAmong(displaced, Spec)} must go, but ${Spec.Name} still uses it: deploy that too, or remove it with \`skein service rm ${Spec.Name}\``,
        ),
    ],
  };
}

export function changesNothing(plan: Plan): boolean {
  const others = [plan.removedFirst, plan.removedLast, plan.networks, plan.prunedNetworks, plan.payloads];
  return plan.steps.every(({ action }) => action === 'keep') && others.every(({ length }) => length === 0);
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

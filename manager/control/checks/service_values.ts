// Refuses values of a service that no node could use. The user then gets the error from the command, not from a rejected
// task.
import { endpointProblems, endpointWarnings } from '../../../shared/container/endpoint_options.ts';
import { labelSetsOf, labelsProblem } from '../../../shared/container/labels.ts';
import { subpathProblem } from '../../../shared/container/mounts.ts';
import { valueProblems } from '../../../shared/container/values.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { isImageId, parseReference } from '../../../shared/image_reference.ts';
import { logOptionMistake, logOptionsConflict, newerLogParts } from '../../../shared/logging/log_driver.ts';
import { hasLogTagDetails } from '../../../shared/logging/log_tag.ts';
import type { ClusterSpec, LogDriver } from '../../../shared/model/cluster.ts';
import { NODE_PROPERTIES, nodeProperty } from '../../../shared/model/placement/constraint.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { managerUpgradeProblem, upgradeProblem } from '../../../shared/model/features.ts';
import { nameKey, reservationsOf, wantedNames } from '../../../shared/model/placement/resource_math.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { volumeProblem } from '../../../shared/model/volumes/volume_options.ts';
import { mountTargetProblem } from '../../../shared/mount_target.ts';
import { expandTemplates, specTemplateMistake } from '../../../shared/spec_template.ts';
import type { ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import { addressChecks } from './addresses.ts';
import { autoscaleChecks } from './autoscale_labels.ts';
import { adviseOnParts, checkParts, type PartCheck } from './changed_parts.ts';
import { notSupported } from '../errors.ts';
import { jobChecks } from '../calls/jobs.ts';
import { rebalanceCheck } from '../calls/moves.ts';
import { dependencyCheck } from './start_order.ts';
import { rolloutCheck } from '../calls/rollouts.ts';
import { oneOffCheck } from '../calls/one_offs.ts';
import { stopCheck } from '../calls/stops.ts';
import { composeKeyChecks } from './compose_keys.ts';
import { containerLabelChecks } from './container_labels.ts';
import { domainLabelChecks } from './domains.ts';
import { policyCheck, privilegeCheck } from './privilege_policy.ts';
import { mirrorLabelChecks } from './mirror_labels.ts';
import { swapChecks } from './swap.ts';
import { retentionLabels, retentionMistake } from '../../../shared/logging/log_retention.ts';

type ServiceCheck = PartCheck<ServiceSpec>;

const NANO = 1e9;
/** Longest environment variable that the kernel takes, in bytes. Parsing this much keeps the leader busy for about 10 ms. */
const MAX_TEMPLATES_LENGTH = 128 * 1024;

/** @param places only the leader has them */
export function serviceChecks(view: ReadView, places?: VolumePlaces): readonly ServiceCheck[] {
  return [
    ...CHECKS,
    ...jobChecks(view),
    rebalanceCheck(view),
    rolloutCheck(view),
    stopCheck(view),
    oneOffCheck(view),
    dependencyCheck(view),
    ...containerLabelChecks(view),
    ...composeKeyChecks(view),
    privilegeCheck(view),
    cpuLimit(view),
    ...swapChecks(view),
    ...autoscaleChecks(view),
    ...domainLabelChecks(view),
    mountDepth(view),
    ...mirrorLabelChecks(view, places?.mirrors),
    checkParts(
      ({ task }) => wantedNames(reservationsOf(task)).map(nameKey),
      (name) => managerUpgradeProblem(view.managers(), 'wanted-names', `the generic resource ${name}`),
      notSupported,
    ),
    ...addressChecks(view),
    checkParts(
      ({ task }) =>
        task.networks.flatMap((one) =>
          endpointProblems([one]).length === 0 ? Object.keys(one.driverOptions) : [],
        ),
      (name) => upgradeProblem(view.all('node'), 'endpoint-options', `driver option ${name}`),
      notSupported,
    ),
    ...logChecks<ServiceSpec>(view, ({ task }) => task.logDriver),
  ];
}

/** Checks values of the container one by one. */
function inContainer<Part>(
  partsOf: (container: ContainerSpec) => readonly Part[],
  problemOf: (part: Part) => string | undefined,
): ServiceCheck {
  return checkParts(
    ({ task }) => partsOf(task.container),
    (part) => {
      const problem = problemOf(part);
      return problem === undefined ? undefined : `ContainerSpec: ${problem}`;
    },
  );
}

const CHECKS: readonly ServiceCheck[] = [
  inContainer(({ image }) => [image], imageProblem),
  inContainer(labelSetsOf, labelsProblem),
  inContainer(
    ({ isolation = 'default' }) => [isolation],
    (isolation) =>
      isolation.toLowerCase() === 'default'
        ? undefined
        : `isolation ${JSON.stringify(isolation)} is not available on Linux: use --isolation default`,
  ),
  checkParts(
    ({ task }) => {
      const ownNetwork = !task.networks.some(({ target }) => target === 'host');
      return valueProblems(task.container, { templates: true, ownNetwork });
    },
    (problem) => `ContainerSpec: ${problem}`,
  ),
  inContainer(
    (container) => [templateLength(container)],
    (length) =>
      length > MAX_TEMPLATES_LENGTH
        ? `texts with placeholders have ${length} characters together: at most ${MAX_TEMPLATES_LENGTH} are allowed`
        : undefined,
  ),
  inContainer(templatedTexts, ({ text, place }) => {
    const mistake = specTemplateMistake(text);
    return mistake === undefined ? undefined : `invalid template in ${place}: ${mistake}`;
  }),
  inContainer(
    ({ mounts }) => mounts.map(({ type, source, target }) => ({ type, source, target })),
    ({ type, source, target }) => {
      const problem = mountTargetProblem(target, source);
      return problem === undefined ? undefined : `invalid mount config for type "${type}": ${problem}`;
    },
  ),
  inContainer(
    ({ mounts }) => mounts.map(({ target, volume }) => ({ target, subpath: volume?.subpath })),
    ({ target, subpath }) => {
      const problem = subpathProblem(subpath);
      return problem === undefined ? undefined : `invalid volume at ${target}: ${problem}`;
    },
  ),
  inContainer(
    ({ mounts }) => mounts.map(({ target, volume }) => ({ target, driver: volume?.driver })),
    ({ target, driver }) => {
      const problem = driver && volumeProblem(driver.name, driver.options);
      return problem === undefined ? undefined : `invalid volume at ${target}: ${problem}`;
    },
  ),
  checkParts(
    ({ task }) => endpointProblems(task.networks),
    (problem) => problem,
  ),
  adviseOnParts(
    ({ task }) => endpointWarnings(task.networks),
    (warning) => warning,
  ),
  adviseOnParts(
    ({ task }) => task.placement?.preferences ?? [],
    ({ spreadDescriptor }) =>
      nodeProperty(spreadDescriptor) === undefined
        ? `placement preference 'spread=${spreadDescriptor}' has no effect: no node has it. Use one of ${NODE_PROPERTIES}`
        : undefined,
  ),
];

/** Checks the policy about privileges, and the log driver that tasks get if their service names none. */
export function clusterChecks(view: ReadView): readonly PartCheck<ClusterSpec>[] {
  const retention = ({ labels }: ClusterSpec) => retentionLabels(labels);
  return [
    policyCheck(view),
    ...logChecks<ClusterSpec>(view, ({ taskDefaults }) => taskDefaults.logDriver),
    checkParts(retention, retentionMistake),
    checkParts(
      retention,
      () => upgradeProblem(view.all('node'), 'kept-logs', 'a limit for kept logs'),
      notSupported,
    ),
  ];
}

function logChecks<Spec>(
  view: ReadView,
  driverOf: (spec: Spec) => LogDriver | undefined,
): readonly PartCheck<Spec>[] {
  return [
    checkParts((spec) => logOptions(driverOf(spec)), logOptionMistake),
    checkParts(
      (spec) =>
        [driverOf(spec) ?? { name: '', options: {} }].flatMap((driver) => logOptionsConflict(driver) ?? []),
      (conflict) => conflict,
    ),
    checkParts(
      (spec) => newerLogParts(driverOf(spec)),
      (part) => upgradeProblem(view.all('node'), 'log-drivers', part),
      notSupported,
    ),
    checkParts(
      (spec) => [driverOf(spec)?.options['tag'] ?? ''].filter(hasLogTagDetails),
      (tag) => upgradeProblem(view.all('node'), 'log-tag-details', `log opt tag=${tag}`),
      notSupported,
    ),
  ];
}

/** Each option by itself, so that a wrong stored option does not prevent the change of another. */
function logOptions(driver: LogDriver | undefined): readonly LogDriver[] {
  const { name = '', options = {} } = driver ?? {};
  return [{}, ...Object.entries(options).map((option) => Object.fromEntries([option]))].map((one) => ({
    name,
    options: one,
  }));
}

/** Checks only the form, because a node finds out whether the image exists. An image id is accepted too. */
function imageProblem(image: string): string | undefined {
  if (image === '') {
    return 'image reference must be provided';
  }
  if (isImageId(image)) {
    return undefined;
  }
  try {
    parseReference(image);
    return undefined;
  } catch (error) {
    return `"${image}" is not a valid repository/tag: ${errorMessage(error)}`;
  }
}

interface TemplatedText {
  readonly text: string;
  readonly place: string;
}

/** Empty when the texts are too long, because another check refuses that. */
function templatedTexts(container: ContainerSpec): readonly TemplatedText[] {
  return templateLength(container) > MAX_TEMPLATES_LENGTH ? [] : allTemplates(container);
}

function templateLength(container: ContainerSpec): number {
  return allTemplates(container).reduce((sum, { text }) => sum + text.length, 0);
}

function allTemplates(container: ContainerSpec): readonly TemplatedText[] {
  const found: TemplatedText[] = [];
  expandTemplates(container, (text, place) => {
    if (text.includes('{{')) {
      found.push({ text, place });
    }
    return text;
  });
  return found;
}

/** Refuses options that nodes of a release before 1.0.0 would ignore. */
function mountDepth(view: ReadView): ServiceCheck {
  return checkParts(
    ({ task }) =>
      task.container.mounts.flatMap(({ bind }) => [
        ...(bind?.readOnlyNonRecursive === true ? ['BindOptions.ReadOnlyNonRecursive'] : []),
        ...(bind?.readOnlyForceRecursive === true ? ['BindOptions.ReadOnlyForceRecursive'] : []),
      ]),
    (option) => upgradeProblem(view.all('node'), 'mount-depth', option),
    notSupported,
  );
}

/** Docker's limit on a single node. The cluster's limit is that of the node with most processors. */
function cpuLimit(view: ReadView): ServiceCheck {
  return checkParts(
    ({ task }) => [task.resources?.limits.nanoCpus ?? 0],
    (limit) => {
      let most = 0;
      for (const { description } of limit === 0 ? [] : view.all('node')) {
        most = Math.max(most, Math.floor((description?.resources.nanoCpus ?? 0) / NANO));
      }
      return most === 0 || limit <= most * NANO
        ? undefined
        : `range of CPUs is from 0.01 to ${most}.00, as there are only ${most} CPUs available`;
    },
  );
}

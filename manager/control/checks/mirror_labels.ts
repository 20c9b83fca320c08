// Refuses the label of a mirror where it could not protect the volume.
import { changes } from '../../../shared/formats/closest.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { isPerNode } from '../../../shared/model/job.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { MIRROR_SIZE_RULE, parseMirrorSize, sizeByLabel } from '../../../shared/api/mirror_size.ts';
import { isFolder, WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import { planOfMount } from '../../../shared/model/volumes/volume_options.ts';
import { labelFlag, sourceOf } from '../../../shared/task_data.ts';
import { isSingle } from '../../data/homes/claims.ts';
import type { Site } from '../../data/homes/whereabouts.ts';
import { clusterProblem, nodesProblem, roomProblem } from '../../data/mirrors/fitness.ts';
import { hasMirrorLabel } from '../../data/mirrors/labels.ts';
import { endsOf } from '../../data/homes/mirror_records.ts';
import type { ReadView } from '../../store/api.ts';
import type { MirrorReports } from '../../store/mirror_reports.ts';
import { clusterOf } from '../../store/the_cluster.ts';
import { precondition } from '../errors.ts';
import { adviseOnParts, checkParts, type PartCheck } from './changed_parts.ts';

const MAX_TYPOS = 2;
/** As in `skein.mirror.size` and `skein.volume.mirror`. */
const MORE_WORDS = /^skein\.(?:mirror[\w.-]{1,20}|volumes?\.mirror)$/;

export function mirrorLabelChecks(
  view: ReadView,
  reports: MirrorReports | undefined,
): readonly PartCheck<ServiceSpec>[] {
  const problemsOf =
    (problemOf: (mount: Mount, spec: ServiceSpec) => string | undefined) => (spec: ServiceSpec) =>
      (hasMirrorLabel(spec) ? spec.task.container.mounts : [])
        .filter(({ volume }) => volume !== undefined && MIRROR_LABEL in volume.labels)
        .map((mount) => ({ source: mount.source, problem: problemOf(mount, spec) }));
  const text = ({ source, problem }: { readonly source: string; readonly problem: string | undefined }) =>
    problem && `volume ${source} cannot be mirrored, because ${problem}`;
  return [
    checkParts(
      ({ task }) => task.container.mounts.flatMap(({ volume }) => Object.keys(volume?.labels ?? {})),
      (key) => (isMistyped(key) ? `a volume has the unknown label ${key}: write ${MIRROR_LABEL}` : undefined),
    ),
    checkParts(
      problemsOf((mount, spec) => mountProblem(view, mount, spec)),
      text,
    ),
    checkParts(
      problemsOf((mount, { task }) => {
        const lackOfRoom = (site: Site) => reports && labelRoomProblem(reports, site, mount);
        const records = view.byName('mirror', mount.source);
        return records.length > 0
          ? records.flatMap(endsOf).map(lackOfRoom).find(Boolean)
          : (clusterProblem(view) ??
              nodesProblem(view, task.placement?.constraints ?? [], lackOfRoom, reports));
      }),
      text,
      precondition,
    ),
    adviseOnParts(
      problemsOf((mount, spec) =>
        isSingle(spec) ||
        mount.readOnly ||
        mount.source.includes('{{') ||
        view.byName('mirror', mount.source).length > 0
          ? undefined
          : 'several replicas write it, so it has no home: run one, or name it with {{.Task.Slot}}',
      ),
      text,
    ),
  ];
}

/** Such a label would leave a person to believe in a mirror. */
function isMistyped(key: string): boolean {
  const word = key.toLowerCase();
  const isNear = word.length <= MIRROR_LABEL.length + MAX_TYPOS && changes(word, MIRROR_LABEL) <= MAX_TYPOS;
  return key !== MIRROR_LABEL && (isNear || MORE_WORDS.test(word));
}

/** A disk that the node has for this volume counts as room. A name with a template does not tell which disk that is. */
function labelRoomProblem(reports: MirrorReports, site: Site, { source, volume }: Mount): string | undefined {
  const present = reports.disksOn(site.nodeId).find(({ names }) => names.includes(source));
  const bytes = sizeByLabel(volume?.labels ?? {}) - (present?.sizeBytes ?? 0);
  return source.includes('{{') ? undefined : roomProblem(reports, site, bytes);
}

function mountProblem(view: ReadView, mount: Mount, spec: ServiceSpec): string | undefined {
  const labels = mount.volume?.labels ?? {};
  const { fileSystem, sizeBytes } = planOfMount(mount);
  if (parseMirrorSize(labels[MIRROR_LABEL] ?? '') === undefined) {
    return `${MIRROR_LABEL} has no valid size: ${MIRROR_SIZE_RULE}`;
  }
  if (mount.source === '' || /\.Node\.|\.Task\.(?:ID|Name)\b/.test(mount.source)) {
    return 'it has no lasting name: give it one';
  }
  if (fileSystem !== undefined || sizeBytes > 0) {
    return 'it has options or a plugin: remove them, or the label. The size of a mirror is its limit';
  }
  if (isPerNode(spec.mode) && !mount.readOnly) {
    return 'a global service has a copy on each node: run one replica, or remove the label';
  }
  const folder = spec.task.container.mounts
    .map((one) => (one.readOnly ? undefined : sourceOf(one)?.name))
    .find((name) => name !== undefined && isFolder(name));
  if (folder !== undefined) {
    return `its service also writes the bound folder ${folder}, which no mirror takes: keep those files in a volume, or mount them read-only`;
  }
  const waits = labelFlag(
    WAIT_LABEL,
    labels,
    spec.labels,
    spec.task.container.labels,
    clusterOf(view)?.spec.labels,
  );
  return waits === false ? `it has no home: set ${WAIT_LABEL}=true on it` : undefined;
}

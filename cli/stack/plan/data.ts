// Says where the data of a stack is or will be. The leader says what a deploy leaves behind. Pure.
import { isBuiltImage } from '../../../shared/api/deployed_images.ts';
import { FILES_LABEL, PROJECT_PATH_LABEL } from '../../../shared/api/shipped_files.ts';
import { replicaVolume, shortName } from '../../../shared/api/stack_names.ts';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Mount, ServiceSpec } from '../../client/types.ts';
import { dataMounts, isImageVolume, ofSlot, volumeLabels } from '../model.ts';
import { imageText } from './difference.ts';
import { type LabelledData, labelledBytes, mirrorChange } from './mirrors.ts';
import type { Change } from './order.ts';

/** The plan looks for the volumes of so many replicas. */
const MAX_SLOTS = 1_000;

export interface DataPlace {
  /** Of a volume, or a path on a node. */
  readonly name: string;
  /** In the project, if the volume stands for one. */
  readonly path: string | undefined;
  readonly users: readonly string[];
  readonly nodes: readonly string[];
  readonly where: string;
  /** What the deploy does to its mirror, if anything. */
  readonly mirror: string | undefined;
}

interface Use {
  readonly mount: Mount & { readonly Source: string };
  readonly spec: ServiceSpec;
}

export function dataPlaces(
  services: readonly ServiceSpec[],
  copies: readonly DataCopy[],
): readonly DataPlace[] {
  const uses = services.flatMap((spec) => dataMounts(spec).map((mount) => ({ mount, spec })));
  const known = Map.groupBy(
    copies.filter(({ State }) => State === 'home' || State === 'copy'),
    ({ Name }) => Name,
  );
  const left = Map.groupBy(
    copies.filter(({ State }) => State === 'left'),
    ({ Name }) => Name,
  );
  const shared = new Set(copies.filter(({ State }) => State === 'shared').map(({ Name }) => Name));
  const found = [...Map.groupBy(uses, ({ mount }) => mount.Source)].flatMap(([name, users]) => {
    const writer = users.find(({ mount }) => !mount.ReadOnly);
    const all = slotNames(name, writer?.spec).flatMap((one) => known.get(one) ?? []);
    const homes = all.filter(({ State }) => State === 'home');
    const places = (homes.length > 0 ? homes : all).map(({ Hostname, NodeState }) =>
      NodeState === 'active' ? Hostname : `${Hostname} (${NodeState})`,
    );
    const nodes = [...new Set(places)];
    const old = (left.get(name) ?? []).map(({ Hostname }) => Hostname).join(', ');
    const caveat = old && `, but on ${old} a task would find an old copy`;
    if (writer === undefined) {
      return [];
    }
    return {
      name,
      path: volumeLabels(writer.mount)[PROJECT_PATH_LABEL],
      users: [...new Set(users.map(({ spec }) => spec.Name))],
      nodes,
      where: nodes.length > 0 ? `on ${nodes.join(', ')}` : `${outlook(writer, shared.has(name))}${caveat}`,
      labelled: { bytes: labelledBytes(users.map(({ mount }) => mount)), homes } satisfies LabelledData,
    };
  });
  const all = found.map(({ labelled }) => labelled);
  return found.map(({ labelled, ...place }) => ({ ...place, mirror: mirrorChange(labelled, all) }));
}

/** The names that a mount's source has for the replicas. */
function slotNames(source: string, spec: ServiceSpec | undefined): readonly string[] {
  const slots = source.includes('{{') ? Math.max(1, spec?.Mode?.Replicated?.Replicas ?? 1) : 1;
  return Array.from({ length: Math.min(slots, MAX_SLOTS) }, (_, index) => ofSlot(source, index + 1));
}

function outlook(use: Use, isShared: boolean): string {
  const driver = use.mount.VolumeOptions?.DriverConfig?.Name || 'local';
  if (driver !== 'local') {
    return `kept by the plugin ${driver}`;
  }
  if (isOnServer(use.mount)) {
    return 'on its file server';
  }
  if (isShared) {
    return 'on shared storage';
  }
  if (isSpread(use) || isCache(use.mount)) {
    return 'a copy on each node that needs it';
  }
  return use.mount.Type === 'bind'
    ? 'on the node that has it, or else of its first start'
    : 'new, stays on the node of its first start';
}

function isOnServer({ VolumeOptions }: Mount): boolean {
  return /^(?:nfs|cifs|smb|ceph)/.test(VolumeOptions?.DriverConfig?.Options?.['type'] ?? '');
}

function isCache(mount: Mount): boolean {
  return volumeLabels(mount)['skein.wait-for-data'] === 'false';
}

function isSpread({ mount, spec: { Mode } }: Use): boolean {
  return (
    (Mode?.Global !== undefined || (Mode?.Replicated?.Replicas ?? 1) > 1) && !mount.Source.includes('{{')
  );
}

/**
 * A person has released a volume, and now a service gets that name again, as in a rollback. Its task avoids the copy
 * that was left, so it begins empty on another node, or waits if it has none.
 */
export function leftCopyWarnings(steps: readonly Change[], copies: readonly DataCopy[]): readonly string[] {
  const byName = Map.groupBy(copies, ({ Name }) => Name);
  return steps.flatMap(({ spec }) =>
    dataMounts(spec)
      .filter((mount) => mount.Type !== 'bind' && !mount.ReadOnly)
      .filter((mount) => !isOnServer(mount) && !isCache(mount) && !isSpread({ mount, spec }))
      .flatMap(({ Source }) => slotNames(Source, spec))
      .flatMap((name) => avoidedCopies(spec, byName.get(name) ?? []))
      .map(
        (copy) =>
          `${spec.Name} may start empty, because volume ${copy.Name} has no home, and its copy on ${copy.Hostname} ${fateOf(copy)}`,
      ),
  );
}

function fateOf({ Name, Hostname, NodeState }: DataCopy): string {
  return NodeState === 'removed'
    ? 'was given up with that node'
    : `was left behind. To go on with that copy, run \`skein volume use --node ${Hostname} ${Name}\``;
}

/** @param copies all of one name */
function avoidedCopies(spec: ServiceSpec, copies: readonly DataCopy[]): readonly DataCopy[] {
  const left = copies.filter(({ State }) => State === 'left');
  const hasPlace = copies.some(({ State }) => State === 'home' || State === 'shared');
  const returns = left.some((copy) => copy.NodeState !== 'removed' && isPinnedTo(spec, copy));
  return hasPlace || returns ? [] : left;
}

/** A task returns to a left copy if a constraint asks for that very node. */
function isPinnedTo({ TaskTemplate }: ServiceSpec, { NodeID, Hostname }: DataCopy): boolean {
  const names = [`node.id==${NodeID}`, `node.hostname==${Hostname}`].map((one) => one.toLowerCase());
  return (TaskTemplate.Placement?.Constraints ?? []).some((one) =>
    names.includes(one.replaceAll(' ', '').toLowerCase()),
  );
}

export function spreadWarnings(steps: readonly Change[]): readonly string[] {
  return steps.flatMap(({ spec }) => {
    const isFree = spec.Mode?.Global === undefined && !spec.TaskTemplate.Placement?.Constraints?.length;
    const title = (mount: Mount) => volumeLabels(mount)[PROJECT_PATH_LABEL] ?? mount.Source;
    const cure = (mount: Mount) =>
      FILES_LABEL in volumeLabels(mount) ? 'mount it with :ro' : 'use shared storage';
    return dataMounts(spec)
      .filter((mount) => isFree && !mount.ReadOnly && isSpread({ mount, spec }) && !isOnServer(mount))
      .map(
        (mount) =>
          `the replicas of ${spec.Name} write a separate ${title(mount)} on each node: ${cure(mount)}, or constrain them to one node`,
      );
  });
}

/**
 * Only a new volume gets the files of the image. People list a path such as /app/node_modules without a name, and do not
 * think of it as a volume. What a registry's image declares is meant to be data.
 */
export function hiddenFileWarnings(stack: string, steps: readonly Change[]): readonly string[] {
  return steps.flatMap(({ spec, stored }) => {
    if (stored === undefined || imageText(stored.Spec) === imageText(spec)) {
      return [];
    }
    const known = new Set(dataMounts(stored.Spec).map(({ Source }) => Source));
    const isAnonymous = ({ Source, Target = '' }: Mount) =>
      Source === replicaVolume(stack, shortName(stack, spec.Name), Target, spec.Mode?.Global !== undefined);
    const mayHide = (mount: Mount) =>
      isImageVolume(mount) ? isBuiltImage(spec.TaskTemplate.ContainerSpec.Image) : isAnonymous(mount);
    return dataMounts(spec)
      .filter((mount) => known.has(mount.Source) && mayHide(mount) && !mount.VolumeOptions?.NoCopy)
      .map(
        ({ Target }) =>
          `${spec.Name} keeps its volume at ${Target}, which hides the new image's files there. To get them, mount a volume with a new name at that path`,
      );
  });
}

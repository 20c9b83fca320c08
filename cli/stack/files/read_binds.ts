// Finds the relative binds of a project, and packs those whose files travel. places.ts decides what each becomes.
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { FILES_LABEL, isAmong } from '../../../shared/api/shipped_files.ts';
import { slugOf } from '../../../shared/api/stack_names.ts';
import { messageOf } from '../../errors.ts';
import { atPlace, ComposeError } from '../compose/errors.ts';
import type { LoadedProject } from '../compose/load.ts';
import { DATA_KEY } from '../compose/project.ts';
import {
  type ClusterState,
  dataNames,
  type LargeArchive,
  mountsOf,
  type Payload,
  serviceName,
  volumeLabels,
} from '../model.ts';
import { projectPath, readDataPaths } from './data_key.ts';
import { pack } from './pack.ts';
import { archiveOf, namedByContent } from './payloads.ts';
import { type BoundPath, choosePlaces, type InVolume, type OnNode, type Place } from './places.ts';
import { survey } from './survey.ts';

export interface Cargo {
  readonly name: string;
  /** `file`: a config with the bare file. */
  readonly form: 'file' | 'config' | 'image';
  readonly access?: { readonly UID: string; readonly GID: string; readonly Mode: number };
}

export interface Bind extends BoundPath {
  readonly place: Place;
}

export interface Binds {
  /** By the absolute path. */
  readonly binds: ReadonlyMap<string, Bind>;
  /** By the path in the project. */
  readonly cargo: ReadonlyMap<string, Cargo>;
  readonly payloads: readonly Payload[];
  readonly archives: readonly LargeArchive[];
  /** Paths in the project that the file calls data. */
  readonly dataPaths: readonly string[];
  readonly warnings: readonly string[];
}

export function readBinds(loaded: LoadedProject, cluster: ClusterState, ownNode: string | undefined): Binds {
  const uses = relativeBinds(loaded);
  const reading = <T>(absolute: string, read: () => T): T => {
    try {
      return read();
    } catch (error) {
      const file = (error as NodeJS.ErrnoException).path ?? absolute;
      const advice = 'Move it away, or put it on a node and bind it by its absolute path';
      throw new ComposeError(
        loaded.locate(uses.get(absolute)?.[0]?.at ?? []),
        `cannot ship ${file}: ${messageOf(error)}. ${advice}`,
      );
    }
  };
  const all = new Set(uses.keys());
  const written = [...all].filter((path) => uses.get(path)?.some(({ isWritten }) => isWritten));
  const { paths: dataPaths, strays } = readDataPaths(loaded, written);
  const declared = dataPaths.map((path) => resolve(loaded.directory, path));
  const paths = [...uses].map(([absolute, own]) => ({
    ...reading(absolute, () => survey(absolute, all)),
    path: projectPath(loaded.directory, absolute),
    absolute,
    uses: own,
    isDeclaredData: isAmong(absolute, declared),
  }));
  const places = choosePlaces(paths, cluster, ownNode);
  const binds = new Map<string, Bind>(
    paths.map((one) => [one.absolute, { ...one, place: places.get(one.path) ?? { kind: 'copy' } }]),
  );
  // The project's own history changes with every commit.
  const isHollow = (folder: string) =>
    hasOwnData(binds.get(folder)) ||
    (basename(folder) === '.git' && `${loaded.directory}/`.startsWith(`${dirname(folder)}/`));
  const present = cargoOfVolumes(cluster);
  const cargo = new Map<string, Cargo>();
  const loads: (Payload | LargeArchive)[] = [];
  const warnings = strays.map((index) =>
    atPlace(
      loaded.locate([DATA_KEY, index]),
      'ignored: no service of this deploy has a writable bind with this path',
    ),
  );
  for (const bind of binds.values()) {
    const { place, path, absolute, content } = bind;
    if (
      'volume' in place &&
      present.has(place.volume) &&
      (place.kind === 'data' || (content === 'nothing' && bind.type !== 'file'))
    ) {
      const earlier = present.get(place.volume);
      if (earlier !== undefined && place.root === path) {
        cargo.set(path, earlier);
      }
      warnings.push(...unshippedWarnings(bind, place));
    } else if (place.kind === 'node') {
      warnings.push(...inPlaceWarnings(bind, place, cluster, ownNode));
    } else if (isShipped(bind)) {
      const { load, ...how } = reading(absolute, () => loadOf(bind, cluster, isHollow));
      loads.push(load);
      cargo.set(path, { ...how, name: load.name });
      if (place.kind !== 'copy' && (content === 'database' || content === 'mixed')) {
        warnings.push(
          `${path} has a database. It is copied only into a new volume, and no program may write it meanwhile`,
        );
      }
    }
  }
  return {
    binds,
    cargo,
    dataPaths,
    warnings,
    payloads: loads.filter((one) => 'data' in one),
    archives: loads.filter((one) => 'read' in one),
  };
}

function unshippedWarnings(
  { path, content, isDeclaredData }: Bind,
  { kind, volume, root }: InVolume,
): readonly string[] {
  if (isDeclaredData || (content === 'nothing' && (kind === 'data' || root !== path))) {
    return [];
  }
  if (content === 'nothing') {
    return [`${path} has no files here, so the volume ${volume} keeps those of the last deploy`];
  }
  const advice =
    content === 'files' && root === path
      ? '. To ship them, bind it with :ro everywhere, or copy them with `skein cp`'
      : '';
  return [`${path} is data in the volume ${volume}, so the files here are not shipped${advice}`];
}

/** Another checkout has other files, but the data stays in the first one. */
function inPlaceWarnings(
  { path, absolute, content, isDeclaredData }: Bind,
  { source, nodeId }: OnNode,
  { nodes }: ClusterState,
  ownNode: string | undefined,
): readonly string[] {
  const isHere = ownNode !== undefined && source === absolute && (nodeId ?? ownNode) === ownNode;
  const host = nodes.find(({ ID }) => ID === nodeId)?.Description?.Hostname ?? 'its node';
  return isHere || isDeclaredData || content === 'nothing' || content === 'database'
    ? []
    : [
        `${path} stays ${source} on ${host}, because the data is there. The files here are not shipped: put the changed ones there, and restart the services`,
      ];
}

/** True if the path is not kept as a part of the folder around it. */
export function hasOwnData(bind: Bind | undefined): boolean {
  return (
    bind !== undefined &&
    (bind.place.kind === 'node' || ('root' in bind.place && bind.place.root === bind.path))
  );
}

function relativeBinds({ project, isRelative }: LoadedProject) {
  const uses = Object.entries(project.services).flatMap(([key, { volumes = [] }]) =>
    volumes.flatMap(({ type, source = '', target, read_only }, index) => {
      const at = ['services', key, 'volumes', index];
      const use = { source, service: serviceName(project.name, key), target, isWritten: !read_only, at };
      return type === 'bind' && isRelative([...at, 'source']) ? use : [];
    }),
  );
  return Map.groupBy(uses, ({ source }) => source);
}

/** An empty folder travels too, because the container may need its owner and mode. */
function isShipped({ place, path, type }: Bind): boolean {
  return type !== 'absent' && (place.kind === 'copy' || ('root' in place && place.root === path));
}

function loadOf(
  { place, path, absolute, content }: Bind,
  cluster: ClusterState,
  isHollow: (folder: string) => boolean,
): Omit<Cargo, 'name'> & { readonly load: Payload | LargeArchive } {
  if (place.kind === 'copy' && content === 'settings') {
    const { uid, gid, mode } = statSync(absolute);
    const name = `${cluster.stack}_${slugOf(path)}`;
    return {
      load: namedByContent(cluster, {
        kind: 'config',
        name,
        title: path,
        labels: {},
        data: readFileSync(absolute),
      }),
      form: 'file',
      access: { UID: String(uid), GID: String(gid), Mode: mode & 0o777 },
    };
  }
  const load = archiveOf(cluster, path, () => pack(absolute, isHollow));
  return { load, form: 'data' in load ? 'config' : 'image' };
}

/** Each volume that exists or is planned, with the archive that its services name. */
function cargoOfVolumes({
  copies,
  services,
}: ClusterState): ReadonlyMap<string | undefined, Cargo | undefined> {
  const present = new Map<string | undefined, Cargo | undefined>(
    copies.filter(({ State }) => State !== 'planned').map(({ Name }) => [Name, undefined]),
  );
  for (const { Spec } of services) {
    for (const mount of mountsOf(Spec)) {
      const name = volumeLabels(mount)[FILES_LABEL];
      const form = dataNames(Spec, 'config').includes(name ?? '') ? 'config' : 'image';
      present.set(mount.Source, name === undefined ? undefined : { name, form });
    }
  }
  return present;
}

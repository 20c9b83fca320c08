// Decides what each relative bind becomes on the cluster. Data that exists there decides first, so that a changed file or
// another laptop never parts a service from its data. Pure.
import { posix } from 'node:path';
import { isAmong } from '../../../shared/api/shipped_files.ts';
import { volumeName } from '../../../shared/api/stack_names.ts';
import type { Service } from '../../client/types.ts';
import { type ClusterState, mountsOf, PATHS_LABEL } from '../model.ts';
import type { Finding } from './survey.ts';

const FILE_NAME =
  /(?:\.(?:conf|cnf|cfg|ini|json|ya?ml|toml|xml|env|txt|sh|sql|py|js|php|html|pem|crt|key|properties|db|sqlite3?)|\/[A-Z]\w+file)$/;

export interface BoundPath extends Finding {
  /** From the project's folder: `./data`, `.` or `../shared`. */
  readonly path: string;
  readonly absolute: string;
  /** The file says that it holds data. */
  readonly isDeclaredData: boolean;
  readonly uses: readonly {
    readonly service: string;
    readonly target: string;
    readonly isWritten: boolean;
  }[];
}

/** A path of a node, used in place. */
export interface OnNode {
  readonly kind: 'node';
  readonly source: string;
  readonly nodeId?: string | undefined;
}

/** `data` is filled once at most. `files` follows the project. */
export interface InVolume {
  readonly kind: 'data' | 'files';
  readonly volume: string;
  /** The path that the volume stands for. */
  readonly root: string;
  readonly subpath: string;
}

/** `copy`: nobody writes it, so each task gets its own. */
export type Place =
  OnNode | InVolume | { readonly kind: 'copy' } | { readonly kind: 'refused'; readonly reason: string };

/** Nearest first. */
export function foldersAbove(path: string): readonly string[] {
  return /(?:^|\/)\.\.?$/.test(path) ? [] : [posix.dirname(path), ...foldersAbove(posix.dirname(path))];
}

/** @param ownNode the node whose files the command sees, if any */
export function choosePlaces(
  paths: readonly BoundPath[],
  cluster: ClusterState,
  ownNode: string | undefined,
): ReadonlyMap<string, Place> {
  const known = new KnownPlaces(cluster);
  const places = new Map<string, Place>();
  const inFolder = (bound: BoundPath, folder: string): readonly Place[] => {
    const [earlier, now] = [known.at(folder), places.get(folder)];
    const outer = now ?? earlier;
    const rest = bound.path.slice(folder.length + 1);
    if (outer?.kind === 'node') {
      return [{ ...outer, source: posix.join(outer.source, rest) }];
    }
    if (outer?.kind !== 'data' && outer?.kind !== 'files') {
      return [];
    }
    // New data gets its own volume, so that a change of the files around it does not restart its database.
    const staysOutside =
      outer.kind === 'files' && (isData(bound) ? known.at(outer.root) === undefined : now === undefined);
    return staysOutside ? [] : [{ ...outer, subpath: posix.join(outer.subpath, rest) }];
  };
  for (const bound of paths.toSorted((a, b) => a.path.length - b.path.length)) {
    const isShipped = !isWritten(bound) && bound.content === 'settings';
    const [inside] = isShipped ? [] : foldersAbove(bound.path).flatMap((folder) => inFolder(bound, folder));
    const place =
      (isShipped ? undefined : known.of(bound)) ?? inside ?? newPlace(bound, cluster.stack, ownNode);
    const isRoot = 'root' in place && place.root === bound.path;
    places.set(bound.path, isRoot ? { ...place, kind: kindNow(place, bound, paths, cluster) } : place);
  }
  return places;
}

/**
 * A volume keeps its name and its files when it changes its kind. One that began as data follows the project once nobody
 * writes it.
 */
function kindNow(
  { kind, volume }: InVolume,
  bound: BoundPath,
  paths: readonly BoundPath[],
  { services }: ClusterState,
): InVolume['kind'] {
  if (bound.isDeclaredData) {
    return 'data';
  }
  const isRelated = ({ path }: BoundPath) => isAmong(path, [bound.path]) || isAmong(bound.path, [path]);
  const writesIt = ({ Spec }: Service) =>
    !bound.uses.some(({ service }) => service === Spec.Name) &&
    mountsOf(Spec).some(({ Source, ReadOnly }) => Source === volume && !ReadOnly);
  const isOnlyRead = !paths.filter(isRelated).some(isWritten) && !services.some(writesIt);
  return bound.content === 'files' && isOnlyRead ? 'files' : kind;
}

function isWritten({ uses }: BoundPath): boolean {
  return uses.some((use) => use.isWritten);
}

function isData({ type, content, isDeclaredData }: BoundPath): boolean {
  return isDeclaredData || content === 'database' || (content === 'nothing' && type !== 'file');
}

function looksLikeFile({ type, path, uses }: BoundPath): boolean {
  return (
    type === 'file' ||
    (type === 'absent' &&
      FILE_NAME.test(path) &&
      uses.some(({ target }) => /[^/]\.\w+$|file$|env$/.test(target)))
  );
}

function newPlace(bound: BoundPath, stack: string, nodeId: string | undefined): Place {
  const { type, content, path, absolute } = bound;
  const isLive = type === 'special' || (isWritten(bound) && (content === 'database' || content === 'mixed'));
  if (isLive && nodeId !== undefined) {
    return { kind: 'node', source: absolute, nodeId };
  }
  if (type === 'special') {
    return {
      kind: 'refused',
      reason: 'a socket or device cannot be shipped: write the absolute path that it has on the nodes',
    };
  }
  if (type === 'absent' && looksLikeFile(bound)) {
    return {
      kind: 'refused',
      reason: `the file ${path} does not exist: create it, or a folder of this name`,
    };
  }
  if (!isWritten(bound)) {
    return { kind: 'copy' };
  }
  const kind = isData(bound) ? 'data' : 'files';
  return inVolume(stack, kind, path, type === 'file');
}

function inVolume(stack: string, kind: InVolume['kind'], path: string, isFile: boolean): InVolume {
  const volume = volumeName(stack, isFile ? `${kind} file` : kind, path);
  return { kind, volume, root: path, subpath: isFile ? posix.basename(path) : '' };
}

/** What earlier deploys have decided, also those of the docker command. */
class KnownPlaces {
  private readonly stack: string;
  private readonly services: ReadonlyMap<string, Service>;
  private readonly volumes: ReadonlySet<string | undefined>;
  private readonly homes: ReadonlySet<string>;
  private readonly onNodes: ReadonlyMap<string, OnNode>;

  constructor({ stack, services, copies }: ClusterState) {
    this.stack = stack;
    this.services = new Map(services.map((service) => [service.Spec.Name, service]));
    this.volumes = new Set([
      ...copies.map(({ Name }) => Name),
      ...services.flatMap(({ Spec }) => mountsOf(Spec)).map(({ Source }) => Source),
    ]);
    this.homes = new Set(copies.filter(({ State }) => State === 'home').map(({ Name }) => Name));
    this.onNodes = new Map(
      services.flatMap(({ Spec }) => Object.entries<OnNode>(JSON.parse(Spec.Labels?.[PATHS_LABEL] ?? '{}'))),
    );
  }

  at(path: string, isFile = false): Place | undefined {
    const volumes = (['data', 'files'] as const).map((kind) => inVolume(this.stack, kind, path, isFile));
    return this.onNodes.get(path) ?? volumes.find(({ volume }) => this.volumes.has(volume));
  }

  of(bound: BoundPath): Place | undefined {
    const { path, absolute, type, uses, content } = bound;
    const asFile = type === 'absent' ? this.at(path, true) : undefined;
    const own = this.at(path, type === 'file') ?? (asFile?.kind === 'data' ? asFile : undefined);
    const isShippable = content === 'settings' || (content === 'files' && !isWritten(bound));
    if (own !== undefined || isShippable) {
      return own;
    }
    // The docker command makes a path absolute on the machine where it runs.
    const ending = path.replace(/^\.\.?(?:\/\.\.)*/, '');
    const [bind] = uses.flatMap(({ service, target }) => {
      const spec = this.services.get(service)?.Spec;
      return (spec === undefined ? [] : mountsOf(spec)).filter(
        ({ Type, Source, Target }) => Type === 'bind' && Target === target && Source?.endsWith(ending),
      );
    });
    const source = bind?.Source ?? (this.homes.has(absolute) ? absolute : undefined);
    return source === undefined ? undefined : { kind: 'node', source };
  }
}

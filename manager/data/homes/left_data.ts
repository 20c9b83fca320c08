// The one rule for data that is left behind: a service had data with files, and may now run without it, on another
// volume, path, node or name. The plan, the warnings of the API and the doctor all ask it. It refuses nothing. Pure.
import { isBuiltImage } from '../../../shared/api/deployed_images.ts';
import { isOneOff } from '../../../shared/api/one_off.ts';
import { followsCompose } from '../../../shared/api/stack_labels.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import type { Service } from '../../../shared/model/service.ts';
import { type LastUse, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import { isSameImage } from '../../../shared/server_command.ts';
import type { ReadView } from '../../store/api.ts';
import {
  type DataMount,
  hasLabel,
  imagePathsOf,
  isWithin,
  mountsOf,
  pathsNamedBy,
  settingsOf,
  stackOf,
} from './data_mounts.ts';
import { bindingCopies, writerOf } from './records.ts';
import { allows, type Site } from './whereabouts.ts';

/** A deploy with --prune starts a renamed service before it removes the old one. One that came earlier is a neighbour. */
const RENAME_MS = 3_600_000;

/** Data with files, as one service has had it. */
export interface HeldData {
  readonly name: string;
  /** Undefined for data without a home. */
  readonly site: Site | undefined;
  readonly isDatabase: boolean;
  /** The service's name. */
  readonly holder: string;
  readonly slot: number;
  readonly lastUse: LastUse;
  /** The other services that write these files. */
  readonly sharers: readonly Service[];
  /** Names of services that have a copy of their own on purpose. */
  readonly apart: readonly string[];
}

/** What the service has instead. */
type Change =
  | { readonly kind: 'volume'; readonly name: string | undefined }
  | { readonly kind: 'stack'; readonly name: string }
  | { readonly kind: 'path'; readonly path: string }
  | { readonly kind: 'image'; readonly path: string }
  | { readonly kind: 'node'; readonly hasHolder: boolean };

export interface Departure {
  readonly data: HeldData;
  /** The name of the holder, or of its successor. */
  readonly service: string;
  readonly change: Change;
  /** The holder still exists. The service is its successor only if a deploy means to drop the holder. */
  readonly isUncertain?: true;
}

/** Undefined if the service has the data, or has never had anything to do with it. */
export function departureOf(view: ReadView, data: HeldData, service: Service): Departure | undefined {
  const { spec } = service;
  if (isOneOff(spec) || data.apart.includes(spec.name)) {
    return undefined;
  }
  if (spec.name !== data.holder) {
    return successorsDeparture(view, data, service);
  }
  const change = changeOf(view, data, service);
  return change && { data, service: spec.name, change };
}

function changeOf(view: ReadView, data: HeldData, service: Service): Change | undefined {
  const { path } = data.lastUse;
  const mounts = mountsOf(view, service, data.slot);
  const own = mounts.filter(({ name }) => name === data.name);
  const replacement = mounts.find((mount) => mount.path === path && mount.name !== data.name);
  const [first] = own;

  // The file names another volume or folder, or has a typo in it.
  if (first === undefined) {
    // A worker no longer needs the uploads, and the application still has them.
    const isHandedOver = replacement === undefined && data.sharers.length > 0;
    return isHandedOver ? undefined : { kind: 'volume', name: replacement?.name };
  }
  // A person has called the data a cache.
  if (first.isCache) {
    return undefined;
  }
  const named = pathsNamedBy(service.spec);

  // The mount has moved. The program follows only if the spec tells it to, as by PGDATA.
  if (!own.some((mount) => mount.path === path)) {
    const isTold = own.some((mount) => named.includes(mount.path));
    const isDisplaced = replacement !== undefined && !replacement.isOfImage;
    return isTold && !isDisplaced ? undefined : { kind: 'path', path: first.path };
  }

  // The mount stays, but a new image keeps its data elsewhere, as PostgreSQL 18 does.
  const moved = movedImagePath(data.lastUse, service);
  const isToldToStay = named.some((one) => isWithin(one, path));
  return moved === undefined || isToldToStay ? undefined : { kind: 'image', path: moved };
}

/** A new VOLUME of the image that takes the place of the one at the data's path, or lies around that path. */
function movedImagePath({ path, image, imagePaths }: LastUse, { spec }: Service): string | undefined {
  const present = imagePathsOf(spec);
  const added = present.filter((one) => !imagePaths.includes(one));
  if (present.includes(path)) {
    return undefined;
  }
  if (imagePaths.includes(path)) {
    return added[0];
  }
  const isNewImage = spec.task.container.image !== image;
  return isNewImage ? added.find((one) => isWithin(path, one)) : undefined;
}

/** A successor came after the holder had files, and takes its place under another name. */
function successorsDeparture(view: ReadView, data: HeldData, service: Service): Departure | undefined {
  const { spec } = service;
  const { lastUse } = data;
  const written = mountsOf(view, service, data.slot).filter((mount) => mount.isWritten && !mount.isCache);
  const mount =
    written.find(({ name }) => name === data.name) ?? written.find(({ path }) => path === lastUse.path);
  const isSharer = data.sharers.some(({ id }) => id === service.id);
  const isTakenOver = data.sharers.some((sharer) =>
    mountsOf(view, sharer, data.slot).some(({ name, path }) => name === data.name && path === lastUse.path),
  );
  if (mount === undefined || isSharer || isTakenOver) {
    return undefined;
  }
  const [holder] = view.byName('service', data.holder);
  // A rollback undoes a rename. The old name returns to its own volume, and what the holder has written since stays behind.
  const isCreatedBeside = holder !== undefined && view.get('service', service.id) === undefined;
  const cameAt = isCreatedBeside && mount.name !== data.name ? Infinity : arrivalOf(view, service, mount);
  if (cameAt <= lastUse.since) {
    return undefined;
  }
  const isOfSameStack = lastUse.stack !== '' && stackOf(spec) === lastUse.stack;
  const departure = (change: Change | undefined, isCertain: boolean): Departure | undefined =>
    change && { data, service: spec.name, change, ...(!isCertain && { isUncertain: true }) };

  // The name of the data stays, but a constraint sends the service to an empty twin on another node.
  if (mount.name === data.name && isOnAnotherNode(view, data, service)) {
    const isMember = [spec, holder?.spec].some((one) => one && hasLabel(one, SHARED_WRITES_LABEL, mount));
    if (isMember || mount.path !== lastUse.path) {
      return undefined;
    }
    // `docker stack deploy` sends no file, so nobody knows whether the old name is still in it.
    const isUnplanned = isOfSameStack && !followsCompose(spec);
    return departure({ kind: 'node', hasHolder: holder !== undefined }, holder === undefined || isUnplanned);
  }
  const { image } = spec.task.container;
  // A build is named after its service, so it gets a new name too.
  const areBuilds = isBuiltImage(image) && isBuiltImage(lastUse.image);
  if (!areBuilds && !isSameImage({ image }, lastUse)) {
    return undefined;
  }
  const endedAt = lastUse.endedAt ?? Infinity;

  // The service is renamed, and its volume or path changes with it. The volume of an image always does.
  if (isOfSameStack && cameAt >= endedAt - RENAME_MS) {
    const change: Change | undefined =
      mount.name === data.name ? changeOf(view, data, service) : { kind: 'volume', name: mount.name };
    return departure(change, holder === undefined);
  }

  // The project's folder is renamed, and so the stack and all its volumes.
  const isAfterRemoval = holder === undefined && cameAt >= endedAt;
  // Many applications have a `db` with `data`, or a plain Redis. Only variables or a command tell one from another.
  const { env, command, args } = spec.task.container;
  const hasSettings = env.length + command.length + args.length > 0;
  const hasSameSettings = hasSettings && settingsOf(spec) === lastUse.settings;
  const isSameFile = hasSameKeys(data, service, mount) && !mount.isOfImage && hasSameSettings;
  const isRenamedStack = isAfterRemoval && isSameFile;
  return isRenamedStack ? departure({ kind: 'stack', name: mount.name }, true) : undefined;
}

/** When the service came with this data. Infinity for one that is not stored yet. */
function arrivalOf(view: ReadView, { id, meta, spec }: Service, { name }: DataMount): number {
  const createdAt = view.get('service', id) === undefined ? Infinity : meta.createdAt;
  // After `stack rm` a service is created again, and returns to data that it has had for long.
  const homes = bindingCopies(view, name).filter((copy) => writerOf(copy, spec.name) !== undefined);
  return Math.min(createdAt, ...homes.map(({ beganAt = 0 }) => beganAt));
}

function isOnAnotherNode(view: ReadView, { name, site }: HeldData, { id, spec }: Service): boolean {
  if (site === undefined) {
    return false;
  }
  const hasOwnHome = bindingCopies(view, name).some(
    (copy) => copy.nodeId !== site.nodeId && writerOf(copy, spec.name) !== undefined,
  );
  const isNew = view.get('service', id) === undefined;
  return hasOwnHome || (isNew && !allows(view, spec.task.placement?.constraints ?? [], site));
}

/** True if two stacks have the same key in their files for the service, and the same for the volume. */
function hasSameKeys({ name, holder, lastUse }: HeldData, { spec }: Service, mount: DataMount): boolean {
  const stack = stackOf(spec);
  const isSameService = shortName(stack, spec.name) === shortName(lastUse.stack, holder);
  const isSameVolume = mount.name !== name && shortName(stack, mount.name) === shortName(lastUse.stack, name);
  return stack !== '' && lastUse.stack !== '' && isSameService && isSameVolume;
}

// Finds the device nodes of this host that a container gets: single ones, those of a folder, and all of /dev for a privileged
// container.
import type { Stats } from 'node:fs';
import { lstat, readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import { badSpec } from '../errors.ts';
import { DEVICE_LIMITS, type DeviceMapping, type HostLimits, type HostOptions } from '../host_options.ts';
import { CDI_FOLDERS, type DeviceEdits, NO_EDITS, requestedDevices } from './cdi.ts';
import type { OciDevice } from '../spec/oci_spec.ts';

const DEV = '/dev';
/** Parts of /dev that each container has of its own (Docker's list, with the runtime's own devices). */
const NOT_PASSED: ReadonlySet<string> = new Set([
  'pts',
  'shm',
  'fd',
  'mqueue',
  '.lxc',
  '.lxd-mounts',
  '.udev',
  'console',
  'ptmx',
  'null',
  'zero',
  'full',
  'random',
  'urandom',
  'tty',
]);
/** A host has some hundred devices. More would make config.json too long for the runtime. */
const NODES_MAX = 10_000;
const DEPTH_MAX = 8;

/** What the OCI runtime needs to know of the devices that a container asks for. */
export interface FoundDevices {
  readonly nodes: readonly OciDevice[];
  /** Device nodes with the access that was asked for. */
  readonly allowed: readonly (OciDevice & { readonly access: string })[];
  /** Devices with a limit, by their paths. */
  readonly limited: ReadonlyMap<string, OciDevice>;
  /** What devices that were asked for by name bring along. */
  readonly edits: DeviceEdits;
}

export const NO_DEVICES: FoundDevices = { nodes: [], allowed: [], limited: new Map(), edits: NO_EDITS };

/** @throws SkeinError `bad-container-spec` for a path that is no device */
export async function findDevices(
  { privileged = false, devices = [], deviceRequests = [] }: HostOptions,
  limits: HostLimits = {},
  cdiFolders: readonly string[] = CDI_FOLDERS,
): Promise<FoundDevices> {
  const edits = await requestedDevices(deviceRequests, cdiFolders);
  const nodes = new Map<string, OciDevice>();
  const allowed: (OciDevice & { access: string })[] = [];
  for (const node of privileged ? await nodesBelow(DEV, DEV, NOT_PASSED) : []) {
    nodes.set(node.path, node);
  }
  for (const mapping of [...devices, ...edits.nodes]) {
    for (const node of await mappedNodes(mapping)) {
      nodes.set(node.path, node);
      allowed.push({ ...node, access: mapping.access });
    }
  }
  return { nodes: [...nodes.values()], allowed, limited: await limitedDevices(limits), edits };
}

async function limitedDevices({ ioWeights = [], io = {} }: HostLimits): Promise<FoundDevices['limited']> {
  const paths = [ioWeights, ...DEVICE_LIMITS.map((name) => io[name] ?? [])].flat().map(({ path }) => path);
  const found = new Map<string, OciDevice>();
  for (const path of new Set(paths)) {
    const status = await statusOf(path);
    const node = status && deviceNode(path, status);
    if (node?.type !== 'b') {
      throw badSpec(`a limit for the device "${path}" cannot be set: it is no block device of this host`);
    }
    found.set(path, node);
  }
  return found;
}

async function mappedNodes({ source, target }: DeviceMapping): Promise<readonly OciDevice[]> {
  const refused = (why: string) =>
    badSpec(`error gathering device information while adding custom device "${source}": ${why}`);
  const status = await statusOf(source);
  if (status === undefined) {
    throw refused('no such file or directory');
  }
  const node = deviceNode(target, status);
  const found =
    node === undefined && status.isDirectory()
      ? await nodesBelow(await realpath(source), target, new Set())
      : [node].filter((one) => one !== undefined);
  if (found.length === 0) {
    throw refused('not a device node');
  }
  return found;
}

async function statusOf(path: string): Promise<Stats | undefined> {
  try {
    return await stat(path);
  } catch {
    return undefined;
  }
}

/** Device nodes in a folder and below it. Devices come and go: what vanishes meanwhile is left out. */
async function nodesBelow(
  source: string,
  target: string,
  skipped: ReadonlySet<string>,
  depth = 0,
): Promise<readonly OciDevice[]> {
  const found: OciDevice[] = [];
  let entries: readonly string[];
  try {
    entries = await readdir(source);
  } catch (error) {
    throw badSpec(`cannot read the devices in ${source}: ${errorMessage(error)}`);
  }
  for (const name of entries.filter((one) => !skipped.has(one))) {
    const status = await lstat(join(source, name)).catch(() => undefined);
    const node = status && deviceNode(join(target, name), status);
    if (node !== undefined) {
      found.push(node);
    } else if (status?.isDirectory() === true && depth < DEPTH_MAX) {
      found.push(...(await nodesBelow(join(source, name), join(target, name), skipped, depth + 1)));
    }
    if (found.length > NODES_MAX) {
      throw badSpec(`${source} has more than ${NODES_MAX} devices: name single ones`);
    }
  }
  return found;
}

function deviceNode(path: string, status: Stats): OciDevice | undefined {
  const type = status.isCharacterDevice() ? 'c' : status.isBlockDevice() ? 'b' : undefined;
  const { rdev, mode, uid, gid } = status;
  return type && { path, type, ...numbersOf(rdev), fileMode: mode & 0o7777, uid, gid };
}

/** Major and minor number, as glibc packs them. */
function numbersOf(device: number): { readonly major: number; readonly minor: number } {
  const bits = BigInt(device);
  return {
    major: Number(((bits >> 8n) & 0xfffn) | ((bits >> 32n) & 0xfffff000n)),
    minor: Number((bits & 0xffn) | ((bits >> 12n) & 0xffffff00n)),
  };
}

// Devices that this host describes by the Container Device Interface (CDI), as `vendor.com/class=name`. A description is a
// JSON or YAML file in /etc/cdi or /var/run/cdi. It says what a container gets: device nodes, mounts, variables and hooks.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import { badSpec } from '../errors.ts';
import type { DeviceRequest } from '../host_options.ts';
import type { OciHook, OciMount } from '../spec/oci_spec.ts';

/** Later folders win, as in Docker. */
export const CDI_FOLDERS: readonly string[] = ['/etc/cdi', '/var/run/cdi'];
const NVIDIA = 'nvidia.com/gpu';
const HOOKS = [
  'prestart',
  'createRuntime',
  'createContainer',
  'startContainer',
  'poststart',
  'poststop',
] as const;

export type HookName =
  'prestart' | 'createRuntime' | 'createContainer' | 'startContainer' | 'poststart' | 'poststop';

export interface CdiNode {
  readonly source: string;
  readonly target: string;
  readonly access: string;
}

/** What the devices change in a container. */
export interface DeviceEdits {
  readonly env: readonly string[];
  readonly nodes: readonly CdiNode[];
  readonly mounts: readonly OciMount[];
  readonly hooks: Readonly<Partial<Record<HookName, readonly OciHook[]>>>;
  readonly groups: readonly number[];
}

interface Description {
  /** `vendor.com/class`. */
  readonly kind: string;
  /** For every device of the file. */
  readonly common: DeviceEdits;
  readonly devices: ReadonlyMap<string, DeviceEdits>;
}

export const NO_EDITS: DeviceEdits = { env: [], nodes: [], mounts: [], hooks: {}, groups: [] };

/** @throws SkeinError `bad-container-spec` for a device that nobody describes */
export async function requestedDevices(
  requests: readonly DeviceRequest[],
  folders: readonly string[] = CDI_FOLDERS,
): Promise<DeviceEdits> {
  if (requests.length === 0) {
    return NO_EDITS;
  }
  const known = await descriptions(folders);
  const edits: DeviceEdits[] = [];
  const used = new Set<Description>();
  for (const name of requests.flatMap((request) => namesOf(request, known))) {
    const [kind = '', device = ''] = name.split('=', 2);
    const description = known.findLast((one) => one.kind === kind && one.devices.has(device));
    const own = description?.devices.get(device);
    if (description === undefined || own === undefined) {
      throw badSpec(
        `CDI device injection failed: unresolvable CDI devices ${name}: describe it in a file in ${folders.join(' or ')}`,
      );
    }
    edits.push(...(used.has(description) ? [] : [description.common]), own);
    used.add(description);
  }
  return edits.reduce(joinEdits, NO_EDITS);
}

/** The devices of a request by their CDI names. `--gpus` gives the numbers of graphics cards. */
function namesOf(request: DeviceRequest, known: readonly Description[]): readonly string[] {
  const { driver, ids, count, capabilities } = request;
  if (driver === 'cdi') {
    return ids;
  }
  const isGpu = ['', 'nvidia'].includes(driver) && capabilities.some((set) => set.includes('gpu'));
  if (!isGpu || !known.some(({ kind }) => kind === NVIDIA)) {
    const shown = `[${capabilities.map((set) => `[${set.join(' ')}]`).join(' ')}]`;
    const hint = isGpu
      ? `: no CDI file describes ${NVIDIA} (install nvidia-container-toolkit, then run nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml)`
      : '';
    throw badSpec(`could not select device driver "${driver}" with capabilities: ${shown}${hint}`);
  }
  const numbers = Array.from({ length: Math.max(count, 0) }, (_, at) => String(at));
  return (ids.length > 0 ? ids : count < 0 ? ['all'] : numbers).map((id) => `${NVIDIA}=${id}`);
}

async function readYaml(text: string): Promise<unknown> {
  const { parse } = await import('yaml');
  return parse(text, { merge: true, logLevel: 'error' });
}

async function descriptions(folders: readonly string[]): Promise<readonly Description[]> {
  const found: Description[] = [];
  for (const folder of folders) {
    const names = (await readdir(folder).catch(() => [])).filter((name) => /\.(?:json|ya?ml)$/.test(name));
    for (const name of names.sort()) {
      const path = join(folder, name);
      try {
        const text = await readFile(path, 'utf8');
        found.push(readDescription(name.endsWith('.json') ? JSON.parse(text) : await readYaml(text)));
      } catch (error) {
        throw badSpec(`the CDI file ${path} cannot be read: ${errorMessage(error)}`);
      }
    }
  }
  return found;
}

/** @throws SkeinError `bad-field` */
export function readDescription(value: unknown): Description {
  const json = new Fields(value, 'cdi');
  const kind = json.string('kind');
  if (!/^[\w.-]+\/[\w.-]+$/.test(kind)) {
    throw new SkeinError('invalid', 'bad-field', `kind "${kind}" is not of the form vendor.com/class`);
  }
  const devices = json
    .objects('devices')
    .map((device) => [device.string('name'), readEdits(device.section('containerEdits'))] as const);
  return { kind, common: readEdits(json.section('containerEdits')), devices: new Map(devices) };
}

function readEdits(json: Fields): DeviceEdits {
  const hooks: Partial<Record<HookName, OciHook[]>> = {};
  for (const item of json.objects('hooks')) {
    const name = HOOKS.find((one) => one === item.string('hookName'));
    if (name === undefined) {
      throw new SkeinError('invalid', 'bad-field', `unknown hook "${item.string('hookName')}"`);
    }
    const timeout = item.unsigned('timeout');
    const hook = { path: item.string('path'), args: item.strings('args'), env: item.strings('env') };
    hooks[name] = [...(hooks[name] ?? []), { ...hook, ...(timeout > 0 && { timeout }) }];
  }
  return {
    env: json.strings('env'),
    nodes: json.objects('deviceNodes').map((item) => ({
      source: item.string('hostPath') || item.string('path'),
      target: item.string('path'),
      access: item.string('permissions') || 'rwm',
    })),
    mounts: json.objects('mounts').map((item) => ({
      destination: item.string('containerPath'),
      type: item.string('type') || 'bind',
      source: item.string('hostPath'),
      options: item.strings('options').length > 0 ? item.strings('options') : ['rbind', 'ro'],
    })),
    hooks,
    groups: json.numbers('additionalGids').filter((group) => group > 0),
  };
}

function joinEdits(one: DeviceEdits, other: DeviceEdits): DeviceEdits {
  const hooks = HOOKS.map(
    (name) => [name, [...(one.hooks[name] ?? []), ...(other.hooks[name] ?? [])]] as const,
  );
  return {
    env: [...one.env, ...other.env],
    nodes: [...one.nodes, ...other.nodes],
    mounts: [...one.mounts, ...other.mounts],
    hooks: Object.fromEntries(hooks.filter(([, list]) => list.length > 0)),
    groups: [...one.groups, ...other.groups],
  };
}

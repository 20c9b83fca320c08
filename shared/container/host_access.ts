// What a service's containers may use of their host, and the cluster's policy about it. Both stand in labels, because the
// docker command drops fields that it does not know. Pure.
import { bytesOf } from '../formats/amount_text.ts';
import type { ContainerSpec } from '../model/container.ts';
import type { Labels } from '../model/meta.ts';
import { cleanTarget } from '../mount_target.ts';
import { HOOK_LABELS, hooksOf } from './hooks.ts';

/** Each has the container label `skein.NAME`. */
const LABELLED = ['privileged', 'devices', 'pid', 'ipc', 'shm-size'] as const;
export const PRIVILEGES = [...LABELLED, 'capabilities'] as const;
export type Privilege = (typeof PRIVILEGES)[number];

/** Swarm allows capabilities, and a tmpfs of any size. */
const ALLOWED_BY_DEFAULT: readonly Privilege[] = ['capabilities', 'shm-size'];

/** Begins the cluster's labels that say `allow` or `deny` for one privilege. */
export const POLICY_PREFIX = 'skein.privileges.';
/** The node looks each up at every start. A folder of devices counts as one. */
const MAX_DEVICES = 64;
const DEVICE = /^(\/[^:\0]+)(?::(\/[^:\0]+))?(?::([rwm]{1,3}))?$/;
const CDI_NAME = /^[\w.-]+\/[\w.-]+=[\w.:-]+$/;

export interface HostAccess {
  readonly privileged?: true;
  readonly devices?: readonly { readonly source: string; readonly target: string; readonly access: string }[];
  /** As `vendor.com/class=name`. */
  readonly cdiNames?: readonly string[];
  readonly pidMode?: 'host';
  readonly ipcMode?: 'host';
  readonly shmBytes?: number;
}

interface Grammar {
  readonly form: string;
  /** Undefined when the text is malformed. */
  readonly read: (text: string) => HostAccess | undefined;
}

const GRAMMARS: Readonly<Record<(typeof LABELLED)[number], Grammar>> = {
  privileged: either('true', 'false', { privileged: true }),
  devices: {
    form: `up to ${MAX_DEVICES} of /dev/NAME[:/dev/TARGET][:rwm] or vendor.com/class=name, with commas`,
    read: readDevices,
  },
  pid: either('host', 'private', { pidMode: 'host' }),
  ipc: either('host', 'private', { ipcMode: 'host' }),
  'shm-size': {
    form: 'a size such as 256m',
    read: (text) => {
      const shmBytes = bytesOf(text);
      return shmBytes === undefined ? undefined : { shmBytes };
    },
  },
};

function either(on: string, off: string, access: HostAccess): Grammar {
  return { form: `${on} or ${off}`, read: (text) => (text === on ? access : text === off ? {} : undefined) };
}

function readDevices(text: string): HostAccess | undefined {
  const entries = text.split(',', MAX_DEVICES + 1).map((entry) => entry.trim());
  const cdiNames = entries.filter((entry) => CDI_NAME.test(entry));
  const devices = entries.flatMap((entry) => {
    const [, source = '/', path = source, access = 'rwm'] = DEVICE.exec(entry) ?? [];
    const target = cleanTarget(path);
    return target === '/' ? [] : [{ source, target, access }];
  });
  return devices.length + cdiNames.length === entries.length && entries.length <= MAX_DEVICES
    ? { devices, cdiNames }
    : undefined;
}

function read(labels: Labels, name: keyof typeof GRAMMARS): HostAccess | undefined {
  const text = labels[`skein.${name}`] ?? '';
  return text === '' ? {} : GRAMMARS[name].read(text);
}

export function isHostAccessLabel(key: string): boolean {
  return LABELLED.some((name) => key === `skein.${name}`);
}

/** A malformed label gives nothing. Pass only the labels of the spec, never those of an image. */
export function hostAccessOf(labels: Labels): HostAccess {
  return Object.assign({}, ...LABELLED.map((name) => read(labels, name)));
}

export function hostAccessProblems(labels: Labels): readonly string[] {
  return LABELLED.filter((name) => read(labels, name) === undefined).map(
    (name) => `invalid ${name} (label skein.${name}): write ${GRAMMARS[name].form}`,
  );
}

export function privilegesOf({ labels, capabilityAdd }: ContainerSpec): readonly Privilege[] {
  const hasPrivilegedHook = HOOK_LABELS.some((key) =>
    hooksOf(labels, key).some(({ privileged }) => privileged),
  );
  return PRIVILEGES.filter((name) =>
    name === 'capabilities'
      ? capabilityAdd.length > 0
      : Object.keys(read(labels, name) ?? {}).length > 0 || (name === 'privileged' && hasPrivilegedHook),
  );
}

/**
 * Why the container may not run, and what to do.
 * @param policy the cluster's labels
 */
export function policyProblem(container: ContainerSpec, policy: Labels = {}): string | undefined {
  const denied = privilegesOf(container).filter(
    (name) =>
      (policy[POLICY_PREFIX + name] ?? (ALLOWED_BY_DEFAULT.includes(name) ? 'allow' : 'deny')) !== 'allow',
  );
  return denied.length === 0
    ? undefined
    : `the cluster does not allow ${denied.join(', ')} in services: run skein swarm update --allow-privilege ${denied.join(',')}`;
}

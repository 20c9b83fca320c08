// What kind of storage a volume is, by its driver and the local driver's options: `type`, `device`, `o` and `size`. Managers
// and the API check a volume with `volumeProblem` when it is asked for. All other code asks `planOf`. Pure.
import type { Mount } from '../container.ts';
import { type Storage, storageOf } from './storage.ts';

export type VolumeOptions = Readonly<Record<string, string>>;

export interface VolumePlan {
  /** Absent: a plain directory of the node. */
  readonly fileSystem?: VolumeFileSystem;
  /** Most that a plain directory may hold; 0 means no limit. */
  readonly sizeBytes: number;
}

/** What is mounted for a volume while a container uses it. */
export interface VolumeFileSystem {
  /** The kernel's name, e.g. `nfs`; `bind` for a directory of the node. */
  readonly type: string;
  readonly device: string;
  /** Options that every file system knows, e.g. `ro` or `noexec`. */
  readonly flags: readonly string[];
  /** The file system's own options, as `name` or `name=value`. They may hold a password. */
  readonly data: readonly string[];
  /** The plugin that mounts it. The type is then `plugin`, and the device is known only while it is mounted. */
  readonly plugin?: string;
}

export const LOCAL_DRIVER = 'local';
const NAMES = ['type', 'device', 'o', 'size'];
/** Options of one mount. They work for a bind too. */
const MOUNT_FLAGS = [
  'ro',
  'rw',
  'suid',
  'nosuid',
  'dev',
  'nodev',
  'exec',
  'noexec',
  'atime',
  'noatime',
  'diratime',
  'nodiratime',
  'relatime',
  'norelatime',
  'strictatime',
  'nostrictatime',
];
/** Options of a whole file system, whatever its type. */
const FILE_SYSTEM_FLAGS = ['sync', 'async', 'dirsync', 'lazytime', 'nolazytime', 'mand', 'nomand'];
/** Words for /etc/fstab. They say when to mount, which a volume's container decides. */
const FSTAB_WORDS = ['', 'defaults', 'auto', 'noauto', 'nofail', '_netdev'];
const BINDS = ['bind', 'rbind'];
const NFS = ['nfs', 'nfs4'];
const CIFS = ['cifs', 'smb3'];
const PASSWORD = /^(?:pass|password|password2)=/;
const UNITS: Readonly<Record<string, number>> = {
  '': 1,
  k: 2 ** 10,
  m: 2 ** 20,
  g: 2 ** 30,
  t: 2 ** 40,
  p: 2 ** 50,
};

/** Why no node could make such a volume, with what to do; undefined when nothing is wrong. */
export function volumeProblem(driver: string, options: VolumeOptions): string | undefined {
  if (pluginOf(driver) !== undefined) {
    // Other drivers check their own options.
    return undefined;
  }
  return namesProblem(options) ?? sizeProblem(options) ?? fileSystemProblem(options);
}

/** Undefined for the local driver. To Docker, `latest` is the same as no tag. */
export function pluginOf(driver = ''): string | undefined {
  return driver === '' || driver === LOCAL_DRIVER ? undefined : driver.replace(/:latest$/, '');
}

/** @param volume without a problem, see `volumeProblem`. The options of a plugin mean nothing to skein. */
export function planOf(volume: {
  readonly driver?: string | undefined;
  readonly options: VolumeOptions;
}): VolumePlan {
  const { driver, options } = volume;
  const plugin = pluginOf(driver);
  if (plugin !== undefined) {
    return { fileSystem: { type: 'plugin', device: '', flags: [], data: [], plugin }, sizeBytes: 0 };
  }
  const sizeBytes = parseSize(options['size'] ?? '') ?? 0;
  const fileSystem = readFileSystem(options);
  if (fileSystem === undefined) {
    return { sizeBytes };
  }
  // Of a tmpfs it is an option like others.
  const size = sizeBytes > 0 ? [`size=${sizeBytes}`] : [];
  return { fileSystem: { ...fileSystem, data: [...fileSystem.data, ...size] }, sizeBytes: 0 };
}

export function planOfMount({ volume }: Pick<Mount, 'volume'>): VolumePlan {
  return planOf({ driver: volume?.driver?.name, options: volume?.driver?.options ?? {} });
}

/** A bind counts as local here. Only its node knows what its folder is. */
export function storageOfPlan({ fileSystem }: VolumePlan): Storage {
  if (fileSystem?.plugin !== undefined) {
    return 'shared';
  }
  return fileSystem?.type === 'tmpfs' ? 'none' : storageOf(fileSystem?.type ?? '');
}

/** Server that a network file system is mounted from, as the user wrote it; undefined for others. */
export function serverOf({ type, device, data }: VolumeFileSystem): string | undefined {
  const named = data.find((option) => /^(?:addr|ip)=/.test(option));
  if (!NFS.includes(type) && !CIFS.includes(type)) {
    return undefined;
  }
  if (named !== undefined) {
    return named.slice(named.indexOf('=') + 1);
  }
  const inDevice = NFS.includes(type)
    ? /^(\[[^\]]+\]|[^:/]+):/.exec(device)
    : /^[/\\]{2}([^/\\]+)/.exec(device);
  return inDevice?.[1]?.replace(/^\[(.*)\]$/, '$1');
}

export function hasNfsVersion(data: readonly string[]): boolean {
  return data.some((option) => /^(?:(?:nfs)?vers=|v[2-4])/.test(option));
}

/** A size as Docker reads it: `10m`, `1.5GB`, `512KiB`; undefined when it is none. */
export function parseSize(text: string): number | undefined {
  const [, digits = '', unit = ''] = /^(\d{1,15}(?:\.\d{1,9})?) ?([kmgtp]?)(?:i?b)?$/i.exec(text) ?? [];
  const bytes = Math.floor(Number(digits) * (UNITS[unit.toLowerCase()] ?? 1));
  return digits !== '' && Number.isSafeInteger(bytes) ? bytes : undefined;
}

function namesProblem(options: VolumeOptions): string | undefined {
  const unknown = Object.keys(options).find((name) => !NAMES.includes(name));
  if (unknown !== undefined) {
    return `invalid option: "${unknown}": the local volume driver takes type, device, o and size`;
  }
  const has = (name: string): boolean => (options[name] ?? '') !== '';
  if (options['type'] === undefined && (has('device') || has('o'))) {
    return 'missing required option: "type": name the file system, such as nfs, or none with o=bind';
  }
  return options['type'] !== undefined && !has('device')
    ? 'missing required option: "device": say what to mount, such as :/export for nfs or tmpfs for tmpfs'
    : undefined;
}

function sizeProblem(options: VolumeOptions): string | undefined {
  const { size, type } = options;
  if (size === undefined) {
    return undefined;
  }
  if (parseSize(size) === undefined) {
    return `invalid size: '${size}': write a number of bytes or a size such as 10m or 2g`;
  }
  return type === undefined || type === 'tmpfs'
    ? undefined
    : `option "size" limits plain and tmpfs volumes only: for type ${type} set the limit where the data is`;
}

function fileSystemProblem(options: VolumeOptions): string | undefined {
  const fileSystem = readFileSystem(options);
  if (fileSystem === undefined) {
    return undefined;
  }
  const { type, device, data } = fileSystem;
  // The node fills in placeholders, so the value is not known here.
  const isOpen = device.includes('{{');
  if (type === 'bind') {
    const [unknown] = data;
    return unknown !== undefined
      ? `a bind does not take the option "${nameOf(unknown)}": it shows a directory as it is`
      : device.startsWith('/') || isOpen
        ? undefined
        : `invalid device "${device}": o=bind needs the absolute path of a directory on the node`;
  }
  if (type === 'none' || type === '') {
    return `type "${type}" needs o=bind, or name the file system of ${device}`;
  }
  if (NFS.includes(type) && !isOpen) {
    return !device.includes(':')
      ? `invalid device "${device}": for nfs write SERVER:/PATH, or :/PATH and o=addr=SERVER`
      : serverOf(fileSystem) === undefined
        ? 'nfs needs the address of its server: o=addr=SERVER'
        : undefined;
  }
  return CIFS.includes(type) && !isOpen && !/^[/\\]{2}[^/\\]+[/\\]./.test(device)
    ? `invalid device "${device}": for ${type} write //SERVER/SHARE`
    : undefined;
}

function readFileSystem({ type, device = '', o = '' }: VolumeOptions): VolumeFileSystem | undefined {
  if (type === undefined) {
    return undefined;
  }
  const words = splitOptions(o, CIFS.includes(type)).filter((word) => !FSTAB_WORDS.includes(word));
  const isBind = words.some((word) => BINDS.includes(word));
  const known = isBind ? [...MOUNT_FLAGS, ...BINDS] : [...MOUNT_FLAGS, ...FILE_SYSTEM_FLAGS];
  return {
    type: isBind ? 'bind' : type,
    device,
    flags: words.filter((word) => known.includes(word)),
    data: words.filter((word) => !known.includes(word)),
  };
}

/** Splits at commas. In a password for CIFS a doubled comma stands for one comma, as in the kernel. */
function splitOptions(text: string, isCifs: boolean): readonly string[] {
  const words: string[] = [];
  for (const part of text.split(',')) {
    const before = words.at(-1);
    const follows = words.at(-2);
    if (isCifs && before === '' && follows !== undefined && PASSWORD.test(follows)) {
      words.splice(-2, 2, `${follows},${part}`);
    } else {
      words.push(part);
    }
  }
  return words;
}

function nameOf(option: string): string {
  return option.split('=', 1)[0] ?? '';
}

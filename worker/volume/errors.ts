// The volume driver's error codes.
//
// volume-not-found   no volume of that name on this node
// volume-in-use      a task or container still uses it
// volume-differs     a volume of that name exists on this node with other options, or of another driver
// volume-driver-missing  no plugin of that name on this node
// plugin-away        the plugin cannot be reached
// plugin-timeout     the plugin did not answer in time
// plugin-refused     the plugin answered with an error; the message has it, without the values of options
// bad-volume         an invalid name, subpath or option
// volume-not-filled  the image's files could not be copied into a new volume; the message says why
// mount-failed       the volume's file system could not be mounted; the message names the server or device, and the cause
// mount-timeout      the server or disk did not answer in time
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import { hasNfsVersion, serverOf, type VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';
import { errnoText } from '../../shared/system_calls/errors.ts';

export function volumeNotFound(name: string): SkeinError {
  return new SkeinError('not-found', 'volume-not-found', `get ${name}: no such volume`);
}

export function volumeInUse(name: string, users: readonly string[]): SkeinError {
  return new SkeinError(
    'conflict',
    'volume-in-use',
    `remove ${name}: volume is in use - [${users.join(', ')}]`,
  );
}

export function volumeNotReplaced(name: string, users: readonly string[]): SkeinError {
  return new SkeinError(
    'conflict',
    'volume-in-use',
    `the present volume ${name} is in use by ${users.join(', ')}: stop that first`,
  );
}

export function volumeDiffers(name: string, reason: string): SkeinError {
  return new SkeinError(
    'conflict',
    'volume-differs',
    `volume ${name} exists on this node with other options and ${reason}: use another name, or remove it there first`,
  );
}

export function pluginVolumeDiffers(name: string, plugin: string): SkeinError {
  return new SkeinError(
    'conflict',
    'volume-differs',
    `volume ${name} exists on this node with other options, and its plugin ${plugin} cannot change them: keep the options, or use another name. Or first remove the services and containers that mount it, and then the volume on each node. The plugin may then delete its data`,
  );
}

export function badVolume(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-volume', message);
}

export function driverMissing(name: string, folder = 'the folder of plugins'): SkeinError {
  const advice = /[/:]/.test(name)
    ? 'skein runs no managed plugins. Run its program on the host, and name its socket as the driver'
    : `start a plugin that listens on ${name}.sock in ${folder}`;
  return new SkeinError(
    'not-found',
    'volume-driver-missing',
    `volume driver "${name}" is not installed: ${advice}`,
  );
}

export function volumeOfOtherDriver(name: string, driver: string): SkeinError {
  return new SkeinError(
    'conflict',
    'volume-differs',
    `volume ${name} exists on this node with the driver ${driver}: use that driver, or another name`,
  );
}

export function externalMissing(name: string, plugin: string): SkeinError {
  return new SkeinError(
    'not-found',
    'volume-not-found',
    `volume plugin ${plugin} of this node has no volume ${name}: create it there with its driver and options`,
  );
}

export function pluginAway(plugin: string, reason: string): SkeinError {
  return new SkeinError('unavailable', 'plugin-away', `cannot use volume plugin ${plugin}: ${reason}`);
}

export function pluginTimedOut(plugin: string, method: string, limitMs: number): SkeinError {
  const message = `volume plugin ${plugin} did not answer ${method} within ${limitMs / 1000} s`;
  return new SkeinError('timeout', 'plugin-timeout', message);
}

export function pluginRefused(plugin: string, method: string, reason: string): SkeinError {
  return new SkeinError('conflict', 'plugin-refused', `volume plugin ${plugin} refuses ${method}: ${reason}`);
}

export function isPluginError(error: unknown, kind: 'away' | 'timeout' | 'refused'): boolean {
  return error instanceof SkeinError && error.code === `plugin-${kind}`;
}

export function noSizeLimits(path: string, reason: string): SkeinError {
  return badVolume(
    `option "size" needs project quotas on the file system of ${path}: mount it with prjquota (${reason})`,
  );
}

export function volumeNotFilled(reason: string): SkeinError {
  return new SkeinError(
    'internal',
    'volume-not-filled',
    `the image's files cannot be copied into a new volume: ${reason}`,
  );
}

export interface MountFailure {
  /** The name of the errno, or a code of Node. */
  readonly code: string;
  /** The kernel's or Node's message. Empty if the code is enough. It never holds the value of an option. */
  readonly words: string;
  /** The resolved address of the server. Empty if there is none. */
  readonly address: string;
}

export function mountFailed(fileSystem: VolumeFileSystem, failure: MountFailure): SkeinError {
  const hint = hintFor(fileSystem, failure.code);
  const text = errnoText(failure.code);
  // The kernel's message names a wrong option. For other errors it says less than the errno.
  const words =
    (text === '' || failure.code === 'EINVAL' ? failure.words.trim() : '') || text || 'no reason is known';
  const reason = `${words}${failure.code === '' ? '' : ` (${failure.code})`}${hint === '' ? '' : `: ${hint}`}`;
  return new SkeinError(
    'unavailable',
    'mount-failed',
    `cannot mount ${placeOf(fileSystem, failure.address)}: ${reason}`,
    { data: { errno: failure.code } },
  );
}

export function mountTimedOut(fileSystem: VolumeFileSystem, limitMs: number): SkeinError {
  return new SkeinError(
    'timeout',
    'mount-timeout',
    `cannot mount ${placeOf(fileSystem, '')}: no answer within ${limitMs / 1000} s`,
  );
}

/** Reads the cause from the error of a mount. */
export function mountFailure(error: unknown, address = ''): MountFailure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (error instanceof SkeinError) {
    return { code, words: error.data['words'] ?? '', address };
  }
  return { code, words: errnoText(code) === '' ? errorMessage(error) : '', address };
}

/** `nfs :/export of nas.example (10.0.0.9)` */
function placeOf(fileSystem: VolumeFileSystem, address: string): string {
  const { type, device, plugin } = fileSystem;
  if (plugin !== undefined) {
    return `${device || 'a volume'} of plugin ${plugin}`;
  }
  const server = serverOf(fileSystem);
  const where = server === undefined || device.includes(server) ? '' : ` of ${server}`;
  return `${type} ${device}${where}${address === '' || address === server ? '' : ` (${address})`}`;
}

/** Advice for errors that do not say what to do. */
function hintFor({ type, data }: VolumeFileSystem, code: string): string {
  const isNfs = type === 'nfs' || type === 'nfs4';
  const isNetwork = isNfs || type === 'cifs' || type === 'smb3';
  switch (code) {
    case 'ENODEV':
      return `this node's kernel has no file system "${type}"`;
    case 'EACCES':
    case 'EPERM':
      return isNfs
        ? 'the server refuses this node: check its exports'
        : isNetwork
          ? 'the server refuses the user name or password'
          : '';
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return "this node cannot resolve the server's name";
    case 'ECONNREFUSED':
    case 'EPROTONOSUPPORT':
    case 'ETIMEDOUT':
      return isNfs && !hasNfsVersion(data)
        ? 'this is NFS version 3, which needs rpcbind on this node unless o has nolock: try nfsvers=4'
        : '';
    default:
      return '';
  }
}

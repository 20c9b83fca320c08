// Options of tmpfs mounts, as `--tmpfs` and the Engine API give them.
import { SkeinError } from '../../../../shared/errors.ts';

const FLAGS: ReadonlySet<string> = new Set([
  'exec',
  'noexec',
  'suid',
  'nosuid',
  'dev',
  'nodev',
  'sync',
  'async',
  'dirsync',
  'noswap',
  'inode32',
  'inode64',
  'atime',
  'noatime',
  'diratime',
  'nodiratime',
  'relatime',
  'norelatime',
  'strictatime',
  'nostrictatime',
]);
/** Values that the kernel takes for each option. */
const VALUES: Readonly<Record<string, RegExp>> = {
  uid: /^\d{1,10}$/,
  gid: /^\d{1,10}$/,
  nr_inodes: /^\d{1,15}[kmg]?$/i,
  nr_blocks: /^\d{1,15}[kmg]?$/i,
  size: /^(?:100|[1-9]?\d)%$/,
  huge: /^(?:never|always|within_size|advise)$/,
  mpol: /^[a-z=]+(?::[\d,-]+)?$/,
};
/** Set on every tmpfs in any case. */
const GIVEN: ReadonlySet<string> = new Set([
  '',
  'rw',
  'noexec',
  'nosuid',
  'nodev',
  'defaults',
  'nomand',
  'private',
  'rprivate',
]);

/** The option as mount(8) takes it. Undefined if it changes nothing. @throws SkeinError `bad-tmpfs` */
export function tmpfsOption(option: string): string | undefined {
  if (GIVEN.has(option)) {
    return undefined;
  }
  const at = option.indexOf('=');
  const [name, value] = at < 0 ? [option, ''] : [option.slice(0, at), option.slice(at + 1)];
  const isKnown =
    at < 0 ? FLAGS.has(name) : Object.hasOwn(VALUES, name) && VALUES[name]?.test(value) === true;
  if (!isKnown) {
    throw new SkeinError('invalid', 'bad-tmpfs', `invalid tmpfs option ${JSON.stringify(option)}`);
  }
  return option;
}

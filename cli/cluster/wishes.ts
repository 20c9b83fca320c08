// The command line of `cluster up`: its flags and hosts, checked before any host is called.
import { isIP } from 'node:net';
import { KEY_FLAGS, MOMENT_FLAGS, readAccess, readMoment } from '../backup/flags.ts';
import { parseSshTarget } from '../client/host.ts';
import type { SshTarget } from '../client/ssh.ts';
import { UsageError } from '../errors.ts';
import { list, text, toggle, unsigned, type Values } from '../flags/flag.ts';
import { OBJECT_FORMAT } from '../format/object.ts';
import type { Wishes } from './facts.ts';
import { findPackages } from './package_file.ts';

export const UP_FLAGS = {
  ...KEY_FLAGS,
  ...MOMENT_FLAGS,
  'advertise-addr': list('How nodes reach new hosts (format: "<interface>" or "HOST=<ip|interface>")'),
  'data-path-port': unsigned('UDP port for the tunnels of a new cluster (default 4789)'),
  'dry-run': toggle('Check the hosts and show the plan, but change nothing'),
  format: OBJECT_FORMAT,
  'listen-port': unsigned("TCP port of new managers (default: the cluster's, or 2377)"),
  managers: unsigned('New hosts become managers until there are so many (default 3)'),
  package: list('skein.sources, or a package for each kind of host (default: those in this folder)'),
  restore: text('Bring back the cluster whose backups are at this target'),
  'ssh-config': text('Configuration file for ssh', 'F'),
  yes: toggle('Do not ask before the plan is carried out', 'y'),
};

export function readHost(name: string): SshTarget {
  const target = parseSshTarget(name.startsWith('ssh://') ? name : `ssh://${name}`);
  if (target === undefined || target.socket !== undefined) {
    throw new UsageError(`cannot use '${name}' as a host: write [USER@]HOST[:PORT]`);
  }
  return target;
}

export async function readWishes(flags: Values<typeof UP_FLAGS>, names: readonly string[]): Promise<Wishes> {
  if (flags.managers !== undefined && flags.managers % 2 === 0) {
    throw new UsageError('--managers must be odd, because managers decide by majority');
  }
  return {
    managers: flags.managers,
    advertised: readAdvertised(flags['advertise-addr'], names),
    listenPort: within('listen-port', flags['listen-port'], 1, 65_535),
    dataPathPort: within('data-path-port', flags['data-path-port'], 1_024, 49_151),
    packages: await findPackages(flags.package),
  };
}

/** The request for the first host. Undefined without --restore. */
export async function readRestore(flags: Values<typeof UP_FLAGS>, now: number): Promise<object | undefined> {
  const access = await readAccess(flags.restore, flags);
  if (access === undefined && (flags.at ?? flags.backup) !== undefined) {
    throw new UsageError('--at and --backup need --restore');
  }
  return access && { ...access, ...readMoment(flags, now) };
}

function within(flag: string, port: number | undefined, min: number, max: number): number | undefined {
  if (port !== undefined && (port < min || port > max)) {
    throw new UsageError(`--${flag} must be between ${min} and ${max}`);
  }
  return port;
}

/** A value for one host goes before a value for all. */
function readAdvertised(values: readonly string[], names: readonly string[]): ReadonlyMap<string, string> {
  const forAll = values.findLast((value) => !value.includes('='));
  if (forAll !== undefined && isIP(forAll) !== 0 && names.length > 1) {
    throw new UsageError(`say which host has that address: --advertise-addr HOST=${forAll}`);
  }
  const advertised = new Map(forAll === undefined ? [] : names.map((name) => [name, forAll]));
  for (const value of values.filter((one) => one.includes('='))) {
    const [host, address = ''] = value.split('=');
    const name = names.find((one) => one === host || readHost(one).host === host);
    if (name === undefined) {
      throw new UsageError(`--advertise-addr names ${host}, which is not among the hosts`);
    }
    advertised.set(name, address);
  }
  return advertised;
}

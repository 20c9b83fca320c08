// The reasons for which `cluster up` leaves a host alone, each with what to do. Pure.
import {
  type HostFacts,
  isInCluster,
  isOlder,
  type PackageFile,
  type PackageFormat,
  packageFor,
  packageName,
} from './facts.ts';

const OLDEST_KERNEL = '5.6';
export const ARCHITECTURES = ['amd64', 'arm64'];
/** The package, unpacked, and the 512 MiB below which the doctor calls a disk critical. */
const NEEDED_BYTES = 2 ** 30;
/** The doctor's limits for clocks. */
export const CLOCK_WARNING_MS = 2_000;
export const CLOCK_LIMIT_MS = 30 * 60_000;

const PROGRAMS = [
  { name: 'rsync', oldest: '3', neededFor: 'moves of volumes' },
  { name: 'restic', oldest: '0.14', neededFor: 'backups' },
  { name: 'haproxy', oldest: '2.6', neededFor: 'domains' },
] as const;

/** @param output has a line `has NAME TEXT` for each program, with what that says of its version */
export function programWarnings(output: string, format: PackageFormat): readonly string[] {
  return PROGRAMS.flatMap(({ name, oldest, neededFor }) => {
    const version = new RegExp(`^has ${name} .*?(\\d+\\.\\d+[\\d.]*)`, 'm').exec(output)?.[1];
    if (version === undefined) {
      const lack = format === 'deb' ? 'apt could not install' : 'it has no';
      return [`${lack} ${name}, which ${neededFor} need: install it there`];
    }
    return isOlder(version, oldest)
      ? [`${name} ${version} is too old for ${neededFor}: install ${oldest} or later there`]
      : [];
  });
}

/** How far two clocks are apart at least. */
export function clockGapMs({ clock }: HostFacts, { clock: other }: HostFacts): number {
  return Math.abs(clock.aheadMs - other.aheadMs) - clock.doubtMs - other.doubtMs;
}

export function needsPackage({ installed }: HostFacts, version: string): boolean {
  return installed === undefined || !installed.isWhole || isOlder(installed.version, version);
}

export function* systemProblems(host: HostFacts): Generator<string> {
  if (!host.hasSystemd) {
    yield 'it has no systemd: start skeind yourself there, and use skein swarm join';
  }
  if (host.format === 'archive' && host.missingPrograms.length > 0) {
    yield `it lacks ${host.missingPrograms.join(', ')}, which the tar archive does not bring: install that there`;
  }
  if (!isInCluster(host) && isOlder(host.kernel, OLDEST_KERNEL)) {
    yield `Linux ${host.kernel} is too old: install ${OLDEST_KERNEL} or later`;
  }
  if (!isInCluster(host) && host.missingModules.length > 0) {
    yield `its kernel lacks ${host.missingModules.join(', ')}: install the modules, or boot the distribution's kernel`;
  }
}

/** @param packages all of one version */
export function* packageProblems(host: HostFacts, packages: readonly PackageFile[]): Generator<string> {
  const version = packages[0]?.version ?? '';
  if (host.installed !== undefined && isOlder(version, host.installed.version)) {
    yield packageFor(host, packages)?.isSource === true
      ? `it has skein ${host.installed.version}, and this command is older: install the command of that release`
      : `it has skein ${host.installed.version}, and the package is older: name a newer one with --package`;
  } else if (!needsPackage(host, version)) {
    return;
  } else if (packageFor(host, packages) === undefined) {
    yield ARCHITECTURES.includes(host.architecture)
      ? `it needs ${packageName(host, version)}: name that file with --package. deploy/package.sh makes it`
      : `there is no package for ${host.architecture}: skein runs on ${ARCHITECTURES.join(' and ')}`;
  } else if (host.freeBytes < NEEDED_BYTES) {
    yield `only ${Math.floor(host.freeBytes / 2 ** 20)} MiB are free in /usr or /var: make room for 1 GiB`;
  }
}

export function* daemonProblems({
  daemon,
  installed,
  hasCommand,
  hasClusterState,
}: HostFacts): Generator<string> {
  if (hasCommand && installed === undefined) {
    yield 'its skein is not from the package: install that by hand once, and move your flags to /etc/skein/skeind.env';
  } else if (daemon === undefined && installed?.isWhole === true) {
    yield 'skeind does not answer: run systemctl start skeind there, and see journalctl -u skeind';
  } else if (daemon === undefined && hasClusterState) {
    yield '/var/lib/skein holds the state of a cluster, and no skeind says of which: install the package there by hand';
  } else if (daemon?.state === 'locked') {
    yield 'it is locked: run skein swarm unlock there';
  }
}

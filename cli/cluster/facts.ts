// What `cluster up` knows when it plans: facts about hosts and their clusters, and the user's wishes. Plain data.

export type PackageFormat = 'deb' | 'archive';

/** What a host and its package must have in common. */
export interface PackageKind {
  readonly format: PackageFormat;
  /** As Debian names it. */
  readonly architecture: string;
}

export interface PackageFile extends PackageKind {
  readonly path: string;
  readonly version: string;
  /** The file is a source for apt. The host fetches the package from that repository. */
  readonly isSource?: boolean;
}

export interface Wishes {
  readonly packages: readonly PackageFile[];
  readonly managers: number | undefined;
  /** An address or an interface, by the host's name. */
  readonly advertised: ReadonlyMap<string, string>;
  readonly listenPort: number | undefined;
  readonly dataPathPort: number | undefined;
}

export interface NodeFacts {
  readonly id: string;
  readonly hostname: string;
  readonly version: string;
  /** Ready, and reachable if it is a manager. */
  readonly isWell: boolean;
  readonly isLeader: boolean;
  /** With its port. Undefined for a worker. */
  readonly managerAddress: string | undefined;
}

export interface ClusterFacts {
  readonly dataPathPort: number | undefined;
  readonly nodes: readonly NodeFacts[];
}

export interface DaemonFacts {
  /** `LocalNodeState` of the API. */
  readonly state: string;
  readonly version: string;
  readonly error: string;
  readonly nodeId: string;
  readonly address: string;
  /** Only a working manager knows it. */
  readonly cluster: ClusterFacts | undefined;
}

export interface HostFacts extends PackageKind {
  readonly name: string;
  readonly kernel: string;
  readonly missingModules: readonly string[];
  readonly hasSystemd: boolean;
  /** Of those that the tar archive needs and does not bring. */
  readonly missingPrograms: readonly string[];
  readonly freeBytes: number;
  /** How far its clock is ahead of this machine's, and how wrong that figure may be. */
  readonly clock: { readonly aheadMs: number; readonly doubtMs: number };
  /** Such as `2377/tcp`. */
  readonly takenPorts: readonly string[];
  readonly sshAddress: string;
  readonly addresses: readonly { readonly device: string; readonly ip: string; readonly bits: number }[];
  /** The package. It is not whole if dpkg or tar was interrupted. */
  readonly installed: { readonly version: string; readonly isWhole: boolean } | undefined;
  readonly hasCommand: boolean;
  readonly hasClusterState: boolean;
  /** Undefined if skeind does not answer. */
  readonly daemon: DaemonFacts | undefined;
}

/** The name that deploy/package.sh gives the file. */
export function packageName({ format, architecture }: PackageKind, version: string): string {
  return format === 'deb'
    ? `skein_${version}_${architecture}.deb`
    : `skein-${version}-linux-${architecture}.tar.gz`;
}

export function packageFor(host: PackageKind, packages: readonly PackageFile[]): PackageFile | undefined {
  return packages.find(
    ({ format, architecture }) => format === host.format && architecture === host.architecture,
  );
}

export function isOlder(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}

export function isInCluster({ daemon }: HostFacts): boolean {
  return daemon !== undefined && daemon.state !== 'inactive';
}

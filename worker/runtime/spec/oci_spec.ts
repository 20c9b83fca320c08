// Types of the fields in config.json that skein writes, with the names of the OCI runtime specification 1.0.2.
import type { TerminalSize } from '../api.ts';
import type { RuntimeSeccomp } from '../../../shared/container/seccomp_profile.ts';

export interface OciMount {
  readonly destination: string;
  readonly type?: string;
  readonly source?: string;
  readonly options?: readonly string[];
}

export interface OciUser {
  readonly uid: number;
  readonly gid: number;
  readonly additionalGids?: readonly number[];
}

export interface OciCapabilities {
  readonly bounding: readonly string[];
  readonly effective: readonly string[];
  readonly permitted: readonly string[];
}

export interface OciRlimit {
  readonly type: string;
  /** A `bigint` if a `number` cannot hold it. `writeLongJson` writes both. */
  readonly soft: number | bigint;
  readonly hard: number | bigint;
}

export interface OciProcess {
  readonly terminal: boolean;
  readonly consoleSize?: TerminalSize;
  readonly user: OciUser;
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
  readonly capabilities: OciCapabilities;
  readonly rlimits?: readonly OciRlimit[];
  readonly noNewPrivileges: boolean;
  readonly apparmorProfile?: string;
  readonly oomScoreAdj?: number;
}

export interface OciIdMapping {
  readonly containerID: number;
  readonly hostID: number;
  readonly size: number;
}

export interface OciNamespace {
  readonly type: 'pid' | 'mount' | 'ipc' | 'uts' | 'network' | 'cgroup' | 'user';
  readonly path?: string;
}

export interface OciDeviceRule {
  readonly allow: boolean;
  readonly type?: string;
  readonly major?: number;
  readonly minor?: number;
  readonly access: string;
}

export interface OciMemory {
  readonly limit?: number;
  readonly reservation?: number;
  readonly swap?: number;
  readonly swappiness?: number;
  readonly disableOOMKiller?: boolean;
}

export interface OciCpu {
  readonly shares: number;
  readonly quota: number;
  readonly period: number;
  readonly realtimeRuntime: number;
  readonly realtimePeriod: number;
  readonly cpus: string;
  readonly mems: string;
}

interface DeviceNumbers {
  readonly major: number;
  readonly minor: number;
}

export interface OciBlockIo {
  readonly weight?: number;
  readonly weightDevice?: readonly (DeviceNumbers & { readonly weight: number })[];
  readonly throttleReadBpsDevice?: readonly (DeviceNumbers & { readonly rate: number })[];
  readonly throttleWriteBpsDevice?: readonly (DeviceNumbers & { readonly rate: number })[];
  readonly throttleReadIOPSDevice?: readonly (DeviceNumbers & { readonly rate: number })[];
  readonly throttleWriteIOPSDevice?: readonly (DeviceNumbers & { readonly rate: number })[];
}

export interface OciDevice extends DeviceNumbers {
  readonly path: string;
  readonly type: 'c' | 'b';
  readonly fileMode: number;
  readonly uid: number;
  readonly gid: number;
}

export interface OciResources {
  readonly devices: readonly OciDeviceRule[];
  readonly memory?: OciMemory;
  readonly cpu?: Partial<OciCpu>;
  readonly pids?: { readonly limit: number };
  readonly blockIO?: OciBlockIo;
}

/** A program of the host that the runtime calls. */
export interface OciHook {
  readonly path: string;
  readonly args: readonly string[];
  readonly env: readonly string[];
  /** Seconds. */
  readonly timeout?: number;
}

export interface OciSpec {
  readonly ociVersion: string;
  readonly process: OciProcess;
  readonly root: { readonly path: string; readonly readonly: boolean };
  /** Absent with the host's UTS namespace. */
  readonly hostname?: string;
  readonly mounts: readonly OciMount[];
  readonly annotations: Readonly<Record<string, string>>;
  readonly hooks?: Readonly<Record<string, readonly OciHook[]>>;
  readonly linux: {
    readonly namespaces: readonly OciNamespace[];
    readonly uidMappings?: readonly OciIdMapping[];
    readonly gidMappings?: readonly OciIdMapping[];
    readonly resources: OciResources;
    readonly devices?: readonly OciDevice[];
    readonly cgroupsPath: string;
    readonly maskedPaths: readonly string[];
    readonly readonlyPaths: readonly string[];
    readonly seccomp?: RuntimeSeccomp;
    readonly sysctl?: Readonly<Record<string, string>>;
    readonly rootfsPropagation?: string;
  };
}

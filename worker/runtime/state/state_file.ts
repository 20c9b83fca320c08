// The state file of a container, by which skeind adopts the container after a restart. It is written atomically into the
// bundle, and every field is checked when it is read. It holds no secret.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogDriver } from '../../../shared/model/cluster.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { ContainerExit, ContainerInfo, ContainerPhase, HostMount } from '../api.ts';
import { keptDescriptors } from '../conmon/conmon.ts';
import type { LogLimits } from '../logs/log_options.ts';
import type { ProcessIdentity } from '../host/process_identity.ts';
import { type LogOrigin, readLogFields } from '../logs/log_origin.ts';
import { replaceSmallFile } from '../../kernel/files/small_file.ts';

const FORMAT = 1;
const FILE = 'state.json';

export interface ContainerState {
  readonly id: string;
  /** `creating` until conmon has answered. After a restart such a container is removed, not adopted. */
  readonly phase: 'creating' | ContainerPhase;
  readonly init: ProcessIdentity | undefined;
  readonly monitor: ProcessIdentity | undefined;
  /** How many descriptors conmon keeps for skeind. */
  readonly kept?: number;
  readonly startedAt: number;
  readonly stopSignal: string;
  readonly cgroupsPath: string;
  readonly log: LogLimits;
  /** Absent in the states of releases before 1.0.0. */
  readonly logDetails?: string;
  readonly logDriver?: LogDriver;
  readonly logOrigin?: LogOrigin;
  readonly mounts: readonly HostMount[];
  readonly exit: ContainerExit | undefined;
  /** Mounts, cgroup and run-time files are removed. Only the log is left. */
  readonly cleaned: boolean;
  /** It was created again, and has the log of its earlier runs. */
  readonly renewed?: boolean;
  /** The OCI runtime that created it. Absent in the states of releases before 1.0.0. */
  readonly runtime?: string;
}

/** What callers of the runtime see of a container. */
export function infoOf(state: ContainerState): ContainerInfo {
  return {
    id: state.id,
    phase: state.phase === 'creating' ? 'created' : state.phase,
    pid: state.init?.pid ?? 0,
    startedAt: state.startedAt,
    stopSignal: state.stopSignal,
    cleaned: state.cleaned,
    mounts: state.mounts,
    ...(state.logDetails !== undefined && { logDetails: state.logDetails }),
    ...(state.logDriver !== undefined && { logDriver: state.logDriver }),
    ...(state.exit === undefined ? {} : { exit: state.exit }),
    ...(state.monitor !== undefined &&
      state.kept !== undefined &&
      state.kept > 0 && {
        kept: { pid: state.monitor.pid, descriptors: keptDescriptors(state.kept) },
      }),
  };
}

export async function saveState(bundle: string, state: ContainerState): Promise<void> {
  // No fsync: after a power cut no container runs any more, and one with a torn file is removed.
  await replaceSmallFile(join(bundle, FILE), JSON.stringify({ format: FORMAT, ...state }));
}

/** The state. Undefined if there is none, or if it cannot be parsed. */
export async function loadState(bundle: string): Promise<ContainerState | undefined> {
  try {
    return parseState(await readFile(join(bundle, FILE), 'utf8'));
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return undefined;
    }
    throw error;
  }
}

export function parseState(text: string): ContainerState | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const fields = record(value);
  const log = record(fields?.['log']);
  const phase = phaseOf(fields?.['phase']);
  if (fields === undefined || log === undefined || phase === undefined || fields['format'] !== FORMAT) {
    return undefined;
  }
  return {
    id: textOf(fields['id']),
    phase,
    init: identity(fields['init']),
    monitor: identity(fields['monitor']),
    kept: numberOf(fields['kept']),
    startedAt: numberOf(fields['startedAt']),
    stopSignal: textOf(fields['stopSignal']),
    cgroupsPath: textOf(fields['cgroupsPath']),
    log: readLimits(log),
    logDetails: textOf(fields['logDetails']),
    ...readLogFields(fields),
    mounts: Array.isArray(fields['mounts']) ? fields['mounts'].flatMap(mount) : [],
    exit: exit(fields['exit']),
    cleaned: fields['cleaned'] === true,
    renewed: fields['renewed'] === true,
    ...(typeof fields['runtime'] === 'string' && { runtime: fields['runtime'] }),
  };
}

/** States of releases before 1.0.0 have no `fileBytes`. */
function readLimits(log: Readonly<Record<string, unknown>>): LogLimits {
  const maxBytes = numberOf(log['maxBytes']);
  return {
    maxBytes,
    maxFiles: numberOf(log['maxFiles']),
    fileBytes: numberOf(log['fileBytes']) || maxBytes,
    isCompressed: log['isCompressed'] === true,
  };
}

const PHASES = ['creating', 'created', 'running', 'exited'] as const;

function phaseOf(value: unknown): ContainerState['phase'] | undefined {
  return PHASES.find((phase) => phase === value);
}

function identity(value: unknown): ProcessIdentity | undefined {
  const fields = record(value);
  return fields === undefined
    ? undefined
    : { pid: numberOf(fields['pid']), startTicks: numberOf(fields['startTicks']) };
}

const PROPAGATIONS: readonly HostMount['propagation'][] = [
  'private',
  'rprivate',
  'shared',
  'rshared',
  'slave',
  'rslave',
];

function mount(value: unknown): readonly HostMount[] {
  const fields = record(value);
  const propagation = PROPAGATIONS.find((one) => one === fields?.['propagation']);
  return fields === undefined || propagation === undefined
    ? []
    : [
        {
          source: textOf(fields['source']),
          target: textOf(fields['target']),
          readOnly: fields['readOnly'] === true,
          propagation,
          recursive: fields['recursive'] === true,
          ...(typeof fields['plugin'] === 'string' && { plugin: fields['plugin'] }),
        },
      ];
}

function exit(value: unknown): ContainerExit | undefined {
  const fields = record(value);
  return fields === undefined
    ? undefined
    : {
        code: numberOf(fields['code']),
        oomKilled: fields['oomKilled'] === true,
        error: textOf(fields['error']),
        at: numberOf(fields['at']),
      };
}

function record(value: unknown): Readonly<Record<string, unknown>> | undefined {
  return typeof value === 'object' && value !== null ? { ...value } : undefined;
}

function numberOf(value: unknown): number {
  return typeof value === 'number' ? value : 0;
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

// The runtime's error codes. Each message says what to do. No message holds a secret.
//
// container-exists        this node has a container of that id
// container-not-found     no container of that id on this node
// limit-unsupported       a limit asks for a cgroup controller that this host lacks
// runtime-missing         runc, crun or conmon is not installed
// runtime-too-old         conmon lacks an option that skein needs
// init-missing            `init` was asked for and no init program is installed
// runtime-failed          the OCI runtime or conmon failed, and the message is its own
// bad-container-spec      the spec has an impossible value (unknown user, capability, ulimit …)
// mount-source-missing    a bind mount's source path does not exist
// command-not-startable   the program is missing, or not executable
// apparmor-missing        the spec names a profile, but AppArmor does not work on this host
// apparmor-not-loaded     the kernel has no profile of that name
// bad-ps-options          the options of ps hide the process ids
// ps-failed               ps refused its options, or its table has no process ids
// no-such-exec            no command of that id, or it ended some minutes ago
// exec-started            a command runs once
// exec-output-lost        the client of a command lost its connection, and with it a part of the output
// too-many-execs          one container has as many commands as it may
import { SkeinError } from '../../shared/errors.ts';

export function containerExists(id: string): SkeinError {
  return new SkeinError('already-exists', 'container-exists', `container ${id} exists already`);
}

export function containerNotFound(id: string): SkeinError {
  return new SkeinError('not-found', 'container-not-found', `no such container: ${id}`);
}

export function limitUnsupported(limit: string, controller: string): SkeinError {
  return new SkeinError(
    'invalid',
    'limit-unsupported',
    `${limit} cannot be enforced: this host has no "${controller}" cgroup controller; enable it or drop the limit`,
    { data: { limit, controller } },
  );
}

export function runtimeMissing(program: string, debianPackage: string): SkeinError {
  return new SkeinError(
    'unavailable',
    'runtime-missing',
    `${program} was not found; install it (apt-get install ${debianPackage})`,
    { data: { program }, retryable: false },
  );
}

export function monitorTooOld(path: string, missing: readonly string[]): SkeinError {
  return new SkeinError(
    'unavailable',
    'runtime-too-old',
    `${path} lacks ${missing.join(', ')}: install conmon 2.1 or later`,
    { retryable: false },
  );
}

export function initMissing(): SkeinError {
  return new SkeinError(
    'invalid',
    'init-missing',
    'the service asks for an init process, but none is on this host; install one (apt-get install tini or catatonit)',
  );
}

/** @param exitCode shown as the exit code of the container */
export function notStartable(message: string, exitCode: number, cause: unknown): SkeinError {
  const data = { exitCode: String(exitCode) };
  return new SkeinError('invalid', 'command-not-startable', message, { cause, data });
}

export function appArmorMissing(profile: string, problem: string | undefined): SkeinError {
  return new SkeinError(
    'invalid',
    'apparmor-missing',
    `the AppArmor profile "${profile}" cannot be applied: ${problem ?? "AppArmor is not enabled in this host's kernel"}`,
  );
}

export function profileNotLoaded(profile: string): SkeinError {
  return new SkeinError(
    'invalid',
    'apparmor-not-loaded',
    `the AppArmor profile "${profile}" is not loaded on this host: load it with apparmor_parser`,
  );
}

export function noSuchExec(id: string): SkeinError {
  return new SkeinError(
    'not-found',
    'no-such-exec',
    `No such exec instance: ${id}: the command ended long ago, or its connection was lost`,
  );
}

export function execOutputLost(reason: string): SkeinError {
  return new SkeinError(
    'conflict',
    'exec-output-lost',
    `the output of the command is incomplete, because ${reason}. The command was not stopped`,
  );
}

export function execStarted(id: string): SkeinError {
  return new SkeinError('conflict', 'exec-started', `exec command ${id} has already run: create another one`);
}

export function tooManyExecs(limit: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'too-many-execs',
    `this container has ${limit} commands already: end some and try again`,
    { retryable: true },
  );
}

export function runtimeFailed(what: string, output: string, cause?: unknown): SkeinError {
  const detail = output.trim();
  return new SkeinError(
    'internal',
    'runtime-failed',
    `${what}: ${detail === '' ? 'no message' : detail}`,
    cause === undefined ? {} : { cause },
  );
}

export function badSpec(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-container-spec', message);
}

export function subpathMissing(volume: string, subpath: string): SkeinError {
  return new SkeinError(
    'invalid',
    'mount-source-missing',
    `volume ${volume} has no subpath ${subpath}: create it in the volume first`,
  );
}

export function mountSourceMissing(source: string): SkeinError {
  return new SkeinError(
    'invalid',
    'mount-source-missing',
    `invalid mount config for type "bind": bind source path does not exist: ${source}`,
    { data: { source } },
  );
}

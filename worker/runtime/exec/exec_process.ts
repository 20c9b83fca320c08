// Works out the process of a command in a running container: the container's own process, with the command and the
// settings of the request. Pure: account files and config.json come in as text and data.
import { CAPABILITIES } from '../../../shared/container/capabilities.ts';
import type { TerminalSize } from '../api.ts';
import { badSpec } from '../errors.ts';
import { resolveUser } from '../spec/accounts.ts';
import type { OciCapabilities, OciProcess, OciUser } from '../spec/oci_spec.ts';

/** One command, as a client asks for it. */
export interface ExecSpec {
  readonly command: readonly string[];
  readonly tty: boolean;
  readonly attachStdin: boolean;
  readonly attachStdout: boolean;
  readonly attachStderr: boolean;
  /** `NAME=value`. A name alone removes the variable. */
  readonly env: readonly string[];
  /** As in `--user`; empty: the container's. */
  readonly user: string;
  /** Empty: the container's. */
  readonly workingDir: string;
  readonly privileged: boolean;
  /** By which the attached client detaches, as it wrote them; empty: the default ones. */
  readonly detachKeys: string;
  /** What the container was made with, as far as its config.json does not tell. */
  readonly container?: {
    readonly groups: readonly string[];
    /** HOME was set, so it does not follow the user. */
    readonly setsHome: boolean;
    /** A profile of seccomp or AppArmor, which may forbid any call. */
    readonly hasOwnProfile: boolean;
  };
}

/** The contents of the container's own files. */
export interface AccountFiles {
  readonly passwd: string;
  readonly group: string;
}

/**
 * @param own the container's process, as its config.json has it
 * @param hostCapabilities what this host can give, for a privileged command
 * @throws SkeinError `bad-container-spec` for an unknown user or a relative directory
 */
export function execProcess(
  own: OciProcess,
  spec: ExecSpec,
  accounts: AccountFiles,
  hostCapabilities: ReadonlySet<string>,
  consoleSize?: TerminalSize,
): OciProcess {
  if (spec.command.length === 0 || spec.command[0] === '') {
    throw badSpec('No exec command specified');
  }
  if (spec.workingDir !== '' && !spec.workingDir.startsWith('/')) {
    throw badSpec(`the working directory "${spec.workingDir}" is invalid: it needs to be an absolute path`);
  }
  const { user, home } = userOf(own, spec, accounts);
  const { consoleSize: _own, ...rest } = own;
  const allowed = spec.privileged
    ? CAPABILITIES.filter((name) => hostCapabilities.has(name))
    : own.capabilities.bounding;
  return {
    ...rest,
    terminal: spec.tty,
    ...(spec.tty && consoleSize !== undefined && { consoleSize }),
    user,
    args: spec.command,
    env: environment(own.env, spec, home),
    cwd: spec.workingDir === '' ? own.cwd : spec.workingDir,
    capabilities: capabilities(allowed, user.uid === 0 || spec.privileged),
  };
}

function userOf(
  own: OciProcess,
  { user: asked, container }: ExecSpec,
  { passwd, group }: AccountFiles,
): { readonly user: OciUser; readonly home: string | undefined } {
  if (asked === '') {
    return { user: own.user, home: undefined };
  }
  const { uid, gid, additionalGids, home } = resolveUser(asked, container?.groups ?? [], passwd, group);
  return { user: { uid, gid, additionalGids }, home: container?.setsHome === true ? undefined : home };
}

function capabilities(allowed: readonly string[], hasThem: boolean): OciCapabilities {
  const effective = hasThem ? allowed : [];
  return { bounding: allowed, effective, permitted: effective };
}

/** @param home the home directory of the user whom the request names; undefined keeps the container's own */
function environment(own: readonly string[], spec: ExecSpec, home: string | undefined): readonly string[] {
  const variables = new Map(own.map(split));
  if (spec.tty && !variables.has('TERM')) {
    variables.set('TERM', 'xterm');
  }
  if (home !== undefined) {
    variables.set('HOME', home);
  }
  for (const line of spec.env) {
    const [name, value] = split(line);
    if (line.includes('=')) {
      variables.set(name, value);
    } else {
      variables.delete(name);
    }
  }
  return [...variables].map(([name, value]) => `${name}=${value}`);
}

function split(line: string): [name: string, value: string] {
  const at = line.indexOf('=');
  return at < 0 ? [line, ''] : [line.slice(0, at), line.slice(at + 1)];
}

// Commands in containers as clients write and read them.
import { SkeinError } from '../../../../shared/errors.ts';
import type { ExecView } from '../../../../worker/runtime/exec/exec_sessions.ts';
import type { ExecSpec } from '../../../../worker/runtime/exec/exec_process.ts';
import type { TerminalSize } from '../../../../worker/runtime/api.ts';
import type { Fields } from '../../fields.ts';

const MAX_CHARACTERS = 0xffff;

/** @throws SkeinError `no-command`, `bad-field` */
export function readExec(json: Fields): ExecSpec {
  const command = json.strings('Cmd');
  if (command.length === 0) {
    throw new SkeinError('invalid', 'no-command', 'No exec command specified');
  }
  return {
    command,
    tty: json.boolean('Tty'),
    attachStdin: json.boolean('AttachStdin'),
    attachStdout: json.boolean('AttachStdout'),
    attachStderr: json.boolean('AttachStderr'),
    env: json.strings('Env'),
    user: json.string('User'),
    workingDir: json.string('WorkingDir'),
    privileged: json.boolean('Privileged'),
    detachKeys: json.string('DetachKeys'),
  };
}

/** `[height, width]`; zeros, and anything else that some client sends, say nothing. */
export function readConsoleSize(value: unknown): TerminalSize | undefined {
  const [height, width]: readonly unknown[] = Array.isArray(value) ? value : [];
  return isCharacters(height) && isCharacters(width) ? { height, width } : undefined;
}

/** @param containerId as clients know it */
export function writeExec(exec: ExecView, containerId: string): Record<string, unknown> {
  const { id, spec, state, exitCode, pid } = exec;
  const [entrypoint = '', ...args] = spec.command;
  return {
    ID: id,
    Running: state === 'running',
    ExitCode: state === 'exited' ? (exitCode ?? -1) : null,
    ProcessConfig: {
      tty: spec.tty,
      entrypoint,
      arguments: args,
      privileged: spec.privileged,
      ...(spec.user !== '' && { user: spec.user }),
    },
    OpenStdin: spec.attachStdin,
    OpenStderr: spec.attachStderr,
    OpenStdout: spec.attachStdout,
    CanRemove: false,
    ContainerID: containerId,
    DetachKeys: '',
    Pid: pid,
  };
}

function isCharacters(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value > 0 && value <= MAX_CHARACTERS;
}

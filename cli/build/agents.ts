// `skein build --ssh`: steps use the SSH agents of this machine through the daemon.
import { statSync } from 'node:fs';
import { connect } from 'node:net';
import type { Context } from '../context.ts';
import { CliError, messageOf } from '../errors.ts';

/** The socket for each id. @param lines `default`, or `ID=SOCKET` */
export function readAgents(lines: readonly string[], env: Context['env']): ReadonlyMap<string, string> {
  return new Map(
    lines.map((line) => {
      const [id = '', ...given] = line.split('=');
      const path = given.join('=') || (env['SSH_AUTH_SOCK'] ?? '');
      if (statSync(path, { throwIfNoEntry: false })?.isSocket() !== true) {
        const problem = path === '' ? 'SSH_AUTH_SOCK is not set' : `${path} is no socket of an agent`;
        throw new CliError(
          `--ssh ${id}: ${problem}: start one with eval "$(ssh-agent)", and give it your key with ssh-add`,
        );
      }
      return [id, path];
    }),
  );
}

/** Connects a step with an agent. Never rejects, because the step fails by itself if it needs the agent. */
export async function answerAgentCall(
  { api, stderr }: Context,
  socket: string | undefined,
  ticket: string,
): Promise<void> {
  if (socket === undefined) {
    return;
  }
  const warn = (error: unknown) =>
    stderr.write(`WARNING! A step cannot reach the SSH agent: ${messageOf(error)}\n`);
  try {
    const step = await api.upgrade(`/skein/build/agents/${encodeURIComponent(ticket)}`);
    const agent = connect(socket);
    step.on('error', () => undefined).once('close', () => agent.destroy());
    agent.on('error', (error) => {
      warn(error);
      step.destroy();
    });
    step.pipe(agent).pipe(step);
  } catch (error) {
    warn(error);
  }
}

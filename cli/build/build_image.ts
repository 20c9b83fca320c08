// Sends a build to the daemon and follows it to its end.
import type { BuildSourcesJson } from '../../shared/api/build_sources.ts';
import type { Call } from '../client/client.ts';
import { jsonLines } from '../client/json_lines.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_INTERRUPTED, UsageError } from '../errors.ts';
import { type Message, showMessage } from '../image/messages.ts';
import { toMap } from '../opts/pairs.ts';
import { answerAgentCall, readAgents } from './agents.ts';
import { withBuildContext } from './build_context.ts';
import type { BuildFlags } from './flags.ts';
import { credentialsHeader, secretsHeader } from './headers.ts';
import { StatusLines } from './status_lines.ts';

const PROGRESS = ['auto', 'plain', 'tty', 'quiet', 'rawjson'];

type BuildMessage = Message & {
  readonly aux?: {
    readonly ID?: string;
    readonly Sources?: BuildSourcesJson;
    readonly Running?: readonly string[];
    readonly Agent?: string;
    readonly Ticket?: string;
  };
};

export interface Built {
  readonly id: string;
  /** A daemon of 1.2.0 does not tell them. */
  readonly sources: BuildSourcesJson | undefined;
}

/** @param source a folder, an archive, an address or `-` */
export async function buildImage(context: Context, source: string, flags: BuildFlags): Promise<Built> {
  const progress = progressOf(flags, context);
  const agents = readAgents(flags.ssh ?? [], context.env);
  const secrets = secretsHeader(flags.secret ?? [], context.env);
  const args = buildArguments(flags['build-arg'] ?? [], context.env);
  return await withBuildContext(
    context,
    source,
    flags.file,
    async ({ archive, remote, dockerfile, text }) => {
      const headers = { ...secrets, ...(await credentialsHeader(text, args, context)) };
      const signal = context.interrupt.signal();
      const status = new StatusLines(context, { isShown: progress === 'tty' });
      const upload = archive && status.counted(archive);
      try {
        const answer = await context.api.stream('POST', '/build', {
          query: {
            ...queryOf(flags),
            dockerfile,
            remote,
            buildargs: JSON.stringify(args),
            ssh: [...agents.keys()],
            q: progress === 'quiet',
            running: progress === 'tty',
            sources: progress !== 'rawjson',
          },
          headers,
          endless: true,
          signal,
          ...(upload !== undefined && { upload }),
        });
        return await follow(answer, context, { status, agents, isJson: progress === 'rawjson' });
      } catch (error) {
        // A file that cannot be read breaks the connection, which would get the blame.
        if (upload?.errored instanceof CliError) {
          throw upload.errored;
        }
        throw signal.aborted
          ? new CliError('the build was cancelled', { exitCode: EXIT_INTERRUPTED })
          : error;
      } finally {
        status.close();
      }
    },
  );
}

async function follow(
  answer: AsyncIterable<unknown>,
  context: Context,
  {
    status,
    agents,
    isJson,
  }: { readonly status: StatusLines; readonly agents: ReadonlyMap<string, string>; readonly isJson: boolean },
): Promise<Built> {
  const drawn: string[] = [];
  let built: Built | undefined;
  for await (const message of jsonLines<BuildMessage>(answer)) {
    const { aux, error } = message;
    built = aux?.ID === undefined ? built : { id: aux.ID, sources: aux.Sources };
    if (aux?.Ticket !== undefined) {
      void answerAgentCall(context, agents.get(aux.Agent ?? ''), aux.Ticket);
    } else if (aux?.Running !== undefined) {
      status.show(aux.Running);
    } else if (isJson) {
      status.write(`${JSON.stringify(message)}\n`);
    } else if (error === undefined) {
      showMessage(message, status, drawn);
    }
    if (error !== undefined) {
      throw new CliError(error);
    }
  }
  if (built === undefined) {
    throw new CliError('the daemon ended the build without an image: see its log');
  }
  return built;
}

function progressOf({ progress = 'auto', quiet }: BuildFlags, { stdout, env }: Context): string {
  if (!PROGRESS.includes(progress)) {
    throw new UsageError(`invalid --progress "${progress}": use ${PROGRESS.join(', ')}`);
  }
  if (quiet === true) {
    return 'quiet';
  }
  return progress === 'auto' && stdout.isTTY === true && env['TERM'] !== 'dumb' ? 'tty' : progress;
}

function queryOf(flags: BuildFlags): Call['query'] {
  return {
    t: flags.tag,
    target: flags.target,
    nocache: flags['no-cache'],
    pull: flags.pull,
    squash: flags.squash,
    platform: flags.platform,
    networkmode: flags.network,
    extrahosts: flags['add-host'],
    memory: flags.memory,
    shmsize: flags['shm-size'],
    cpusetcpus: flags['cpuset-cpus'],
    cpuperiod: flags['cpu-period'],
    cpuquota: flags['cpu-quota'],
    cpushares: flags['cpu-shares'],
    labels: JSON.stringify(toMap(flags.label ?? [])),
    ulimits: JSON.stringify(flags.ulimit ?? []),
    cachefrom: flags['cache-from'] && JSON.stringify(flags['cache-from']),
  };
}

/** `NAME=value`, or `NAME` for the value that it has here. */
function buildArguments(lines: readonly string[], env: Context['env']): Readonly<Record<string, string>> {
  return toMap(
    lines.flatMap((line) =>
      line.includes('=') ? line : env[line] === undefined ? [] : `${line}=${env[line]}`,
    ),
  );
}

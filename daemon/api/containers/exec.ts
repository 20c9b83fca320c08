// /containers/{id}/exec and /exec: commands in containers. A command that is started with a client attached takes the
// connection out of HTTP, as attaching to a container does.
import type { Duplex } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import type { ContainerRecord } from '../../../worker/plain_container/api.ts';
import { requireGoing } from '../../../worker/plain_container/pausing.ts';
import { clientName } from '../client_name.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import { readConsoleSize, readExec, writeExec } from './json/exec.ts';
import { Fields } from '../fields.ts';
import { body, parameter, Query } from '../request.ts';
import { closeConnection, sendInput, sendOutput } from '../streams/console_client.ts';
import { requireDetachKeys } from '../streams/detach_keys.ts';
import { readUpgradeBody, takeConnection } from '../streams/hijack.ts';
import { frame } from '../streams/log_stream.ts';
import type { ExecSessions, ExecView } from '../../../worker/runtime/exec/exec_sessions.ts';
import type { ContainerView } from '../../../worker/plain_container/api.ts';
import type { LivingContainers } from '../../../worker/runtime/living_containers.ts';
import type { RouteTools } from '../route_group.ts';

const MAX_CHARACTERS = 0xffff;

export interface ExecBackend extends ContainerSource {
  /** Commands in containers of both kinds. */
  readonly execs: ExecSessions;
  readonly images: ImageStore;
  readonly living: LivingContainers;
}

export function execRoutes(app: FastifyInstance, backend: ExecBackend, { log, upgrades }: RouteTools): void {
  const { execs } = backend;

  app.post('/containers/:id/exec', async (request, reply) => {
    const json = body(request, 'ExecConfig');
    const { record, taskId } = await going(parameter(request, 'id'));
    const spec = readExec(json);
    requireDetachKeys(spec.detachKeys);
    const id = execs.create(taskId ?? record.id, { ...spec, container: inherited(record, backend.images) });
    const {
      command: [program],
      user,
      privileged,
    } = spec;
    log.info(
      { client: clientName(request.raw), container: record.name, exec: id, program, user, privileged },
      'a command in a container',
    );
    return reply.code(201).send({ Id: id });
  });

  app.get('/exec/:id/json', async (request) => {
    const exec = await execs.inspect(parameter(request, 'id'));
    return writeExec(exec, findContainer(backend, exec.containerId).record.id);
  });

  app.post('/exec/:id/resize', async (request, reply) => {
    const query = new Query(request);
    const [height, width] = [Number(query.string('h')), Number(query.string('w'))];
    if (![height, width].every((one) => Number.isInteger(one) && one >= 0 && one <= MAX_CHARACTERS)) {
      throw new SkeinError('invalid', 'bad-size', 'the size of a terminal takes h and w, in characters');
    }
    execs.resize(parameter(request, 'id'), { height, width });
    return reply.code(200).send();
  });

  app.post('/exec/:id/start', async (request, reply) => {
    const id = parameter(request, 'id');
    const options = readStart(request.body);
    const { state } = await startable(id);
    if (options.detach || state !== 'created') {
      await execs.start(id, { attached: false });
      return reply.code(200).send();
    }
    reply.hijack();
    const socket = takeConnection(request.raw);
    upgrades.keep(socket);
    await attach(id, options, socket, '200 OK\r\n');
    return reply;
  });

  upgrades.add('POST', '/exec/:id/start', async ({ request, socket, head, id }) => {
    const options = readStart(parseJson(await readUpgradeBody(request, socket, head)));
    const { state } = await startable(id);
    if (options.detach || state !== 'created') {
      await execs.start(id, { attached: false });
      socket.end('HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n');
      return;
    }
    await attach(id, options, socket, '101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n');
  });

  /** The container may have been paused since the command was made. */
  async function startable(id: string): Promise<ExecView> {
    const exec = await execs.get(id);
    await going(exec.containerId);
    return exec;
  }

  /** Only a backup pauses a task, and it resumes the task by itself. */
  async function going(reference: string): Promise<ContainerView> {
    let view = findContainer(backend, reference).view();
    if (view.taskId !== undefined && view.status === 'paused') {
      await backend.living.whilePaused(view.taskId);
      view = findContainer(backend, reference).view();
    }
    requireGoing(view, 'exec');
    return view;
  }

  /** From here on errors go to the client as output, since the answer has begun. */
  async function attach(
    id: string,
    { tty, consoleSize }: StartOptions,
    connection: Duplex,
    answer: string,
  ): Promise<void> {
    const { spec } = await execs.get(id);
    const isFramed = !(tty ?? spec.tty);
    const type = isFramed ? 'multiplexed-stream' : 'raw-stream';
    connection.write(`HTTP/1.1 ${answer}Content-Type: application/vnd.docker.${type}\r\n\r\n`);
    try {
      const console = await execs.start(id, {
        attached: true,
        ...(consoleSize !== undefined && { consoleSize }),
      });
      if (console === undefined) {
        throw new SkeinError('internal', 'no-console', 'the command has no streams');
      }
      const client = {
        connection,
        isFramed,
        tty: spec.tty,
        leavesInput: false,
        wants: { stdin: spec.attachStdin, stdout: spec.attachStdout, stderr: spec.attachStderr },
        detachKeys: requireDetachKeys(spec.detachKeys),
        input: (chunk: Buffer) => chunk,
      };
      sendInput(client, console);
      // The client asks for the exit code as soon as the connection ends.
      sendOutput(client, console, log, {
        ended: () => execs.untilEnded(id),
        onCut: (reason) => execs.noteLostOutput(id, reason),
      });
    } catch (error) {
      const text = Buffer.from(`OCI runtime exec failed: ${errorMessage(error)}\r\n`);
      connection.write(isFramed ? frame('stderr', text) : text);
      closeConnection(connection);
    }
  }
}

function inherited({ imageId, config: { spec, appArmorProfile } }: ContainerRecord, images: ImageStore) {
  const env = [...(images.find(imageId)?.config.env ?? []), ...spec.env];
  return {
    groups: spec.groups,
    setsHome: env.some((line) => line.startsWith('HOME=')),
    hasOwnProfile: appArmorProfile !== undefined || spec.privileges?.seccomp?.mode === 'custom',
  };
}

interface StartOptions {
  readonly detach: boolean;
  readonly tty: boolean | undefined;
  readonly consoleSize: ReturnType<typeof readConsoleSize>;
}

/** The body may be missing: Docker takes defaults then. */
function readStart(value: unknown): StartOptions {
  const json = new Fields(value ?? {}, 'ExecStartConfig');
  return {
    detach: json.boolean('Detach'),
    tty: json.optionalBoolean('Tty'),
    consoleSize: readConsoleSize(json.anything('ConsoleSize')),
  };
}

function parseJson(text: string): unknown {
  try {
    return text.trim() === '' ? undefined : JSON.parse(text);
  } catch (error) {
    throw new SkeinError('invalid', 'malformed-json', `invalid JSON: ${errorMessage(error)}`);
  }
}

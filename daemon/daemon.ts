// One run of the daemon: it locks its folders, builds its parts, starts them in order and stops them in reverse.
import { type FileHandle, mkdir, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { endsWithin } from '../shared/async/time_limit.ts';
import { systemClock } from '../shared/clock.ts';
import { errorMessage, SkeinError } from '../shared/errors.ts';
import type { Startable } from '../shared/lifecycle.ts';
import type { Logger } from '../shared/log.ts';
import { systemRandom } from '../shared/random.ts';
import { forbidCoreDumps } from '../worker/kernel/process/core_dump.ts';
import { ApiServer } from './api/server.ts';
import { SKEIN_VERSION } from './api/version.ts';
import { createApiBackend } from './api_backend.ts';
import type { DaemonOptions } from './flags/options.ts';
import { readHost } from './host/host.ts';
import { openApiSocket } from './listening/open_api_socket.ts';
import { MetricsServer } from './metrics/metrics_server.ts';
import { NodeMetrics } from './metrics/node_metrics.ts';
import { createParts } from './parts.ts';
import { lockDirectory } from './root/directory_lock.ts';
import { closeRoot } from './root/private_root.ts';
import { checkRootFormat } from './root/root_format.ts';

export interface DaemonDependencies {
  readonly log: Logger;
}

const clock = systemClock;
const random = systemRandom;

/**
 * How long containers may take to end when the machine stops. Most grace periods are shorter. skeind.service allows for
 * this time, and for the daemon's own end after it.
 */
const SHUT_DOWN_LIMIT_MS = 60_000;

/** A part whose containers outlive the daemon, but not the machine. */
interface Survivor {
  shutDown(): Promise<void>;
}

export class Daemon implements Startable {
  private readonly log: Logger;
  private readonly options: DaemonOptions;
  private locks: FileHandle[] = [];
  /** In the order in which they were started. */
  private started: Startable[] = [];
  private haltMirrors: () => Promise<void> = async () => undefined;
  private survivors: readonly Survivor[] = [];
  /** Reads the API's certificates again. Does nothing before the daemon is ready. */
  reload: () => Promise<void> = async () => undefined;

  constructor(dependencies: DaemonDependencies, options: DaemonOptions) {
    this.log = dependencies.log;
    this.options = options;
  }

  /** @throws SkeinError that says what to do: no permission, root in use, missing programs, taken socket */
  async start(): Promise<void> {
    requireRootUser();
    const { log, options } = this;
    const { root, execRoot, hosts, tls } = options;
    this.locks.push(await lockDirectory(root, '--root'));
    this.locks.push(await lockDirectory(execRoot, '--exec-root'));
    await checkRootFormat(root);
    await closeRoot(root);
    forbidCoreDumps();
    const host = await readHost({ clock }, options);
    const apiLog = log.child({ part: 'api' });
    const socket = await openApiSocket({ clock, log: apiLog }, options);
    this.started.push(socket);
    const parts = createParts(
      {
        clock,
        random,
        log,
        host,
        socketPath: socket.path,
        acceptChannel: (stream, manager) => api.accept(stream, manager),
        acceptGrant: (stream, verdict) => api.acceptGrant(stream, verdict),
      },
      options,
    );
    const metrics = new NodeMetrics({ clock, parts }, options);
    const metricsPort =
      options.metricsAddress === undefined
        ? []
        : [new MetricsServer({ log, metrics: metrics.read }, options.metricsAddress)];
    const backend = await createApiBackend({ clock, random, host, parts, metrics: metrics.read }, options);
    const api: ApiServer = new ApiServer(
      { clock, log: apiLog, backend },
      { sockets: socket.descriptors, hosts: hosts.filter((one) => one.startsWith('tcp://')), tls },
    );
    // Before the API answers, because scripts take the first answer as the sign to read it.
    await mkdir(dirname(options.pidfile), { recursive: true, mode: 0o711 });
    await writeFile(options.pidfile, `${process.pid}\n`, { mode: 0o644 });
    this.survivors = [parts.node, parts.containers];
    this.haltMirrors = () => parts.mirrors.halt();
    for (const part of [...parts.beforeApi, metrics, ...metricsPort, api, ...parts.afterApi]) {
      await part.start();
      this.started.push(part);
    }
    this.reload = async () => {
      await api.reloadTls();
      const attributes = { name: hostname() };
      parts.events.emit({ type: 'daemon', action: 'reload', id: backend.daemonId, attributes });
    };
    const { balancer } = parts;
    log.info({ version: SKEIN_VERSION, runtime: host.programs.name, balancer }, 'skeind is ready');
  }

  /** For a machine that stops: tells the managers, and ends the node's containers in order. Call it before `stop`. */
  async shutDown(): Promise<void> {
    const ended = Promise.all(this.survivors.map((one) => one.shutDown())).catch((error: unknown) =>
      this.log.error({ error: errorMessage(error) }, 'cannot end all containers of this node'),
    );
    await endsWithin(clock, SHUT_DOWN_LIMIT_MS, ended);
    // Without the network, the last writes of a mirrored disk would be held, and the machine would never stop.
    await this.haltMirrors();
  }

  async stop(): Promise<void> {
    const parts = this.started.reverse();
    this.started = [];
    for (const part of parts) {
      await part.stop();
    }
    await rm(this.options.pidfile, { force: true });
    for (const lock of this.locks.splice(0)) {
      await lock.close();
    }
  }
}

function requireRootUser(): void {
  if (process.getuid?.() !== 0) {
    throw new SkeinError(
      'denied',
      'not-root',
      'must run as root: it makes namespaces, mounts and cgroups (try sudo)',
    );
  }
}

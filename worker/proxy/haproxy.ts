// Brings this node's HAProxy to a plan by the mildest means: commands, else a reload, else a start. Calls must not overlap.
// The driver decides when to call, and when to try again.
import { join } from 'node:path';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { ClosedPort } from '../../shared/model/node.ts';
import { homeNamespace, isNamespace } from '../kernel/namespace.ts';
import { findProgram } from '../runtime/host/host_facts.ts';
import type { AccessLog } from './access_log/access_log.ts';
import { LOG_SOCKET } from './access_log/config.ts';
import type { ProxyPlan, ServiceCounters } from './api.ts';
import { readClosedPorts } from './closed_ports.ts';
import { CommandSocket, type StatRow } from './command_socket.ts';
import type { Layout } from './config.ts';
import { serviceCounters } from './counters.ts';
import { hasCode, proxyFailed, proxyMissing } from './errors.ts';
import { ProxyFiles } from './files.ts';
import { withListeners } from './listeners.ts';
import { Master } from './master.ts';
import { backendName, FILE } from './names.ts';
import { ProgramUpdate } from './program_update.ts';
import { COMMON_HEADERS, headerKey } from './rules/answers.ts';
import { NOBODY } from './rules/edge.ts';
import { serverPrefix, type Wanted, wantedOf } from './wanted.ts';
import { Worker } from './worker.ts';

/** At least. A reload doubles the backends, so reloads get rarer as they get dearer. */
const SPARE_BACKENDS = 64;
/** A worker answers within milliseconds, also under load. */
const COMMAND_LIMIT_MS = 10_000;
/** The last arguments of `show stat`. */
const ALL_BACKENDS = '2 -1';
const ALL_SERVERS = '4 -1';

export interface HaproxyDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Absent: HAProxy drops the lines. */
  readonly accessLog?: AccessLog;
}

export interface HaproxyOptions {
  /** An absolute path below the exec-root. The proxy creates and removes it. */
  readonly directory: string;
  /** Absent: `haproxy` in PATH. */
  readonly program?: string;
  /** Where the ports are. Absent: skeind's own namespace. */
  readonly hostNamespace?: string;
  readonly commandLimitMs?: number;
}

export class Haproxy {
  private readonly dependencies: HaproxyDependencies;
  private readonly options: HaproxyOptions;
  private readonly files: ProxyFiles;
  private readonly socket: CommandSocket;
  private readonly update: ProgramUpdate;
  private master: Master | undefined;
  /** Undefined while the worker's state is unknown. */
  private confirmed: { readonly worker: Worker; readonly wanted: Wanted; isSaved: boolean } | undefined;

  constructor(dependencies: HaproxyDependencies, options: HaproxyOptions) {
    const { directory, commandLimitMs = COMMAND_LIMIT_MS } = options;
    this.dependencies = dependencies;
    this.options = options;
    this.files = new ProxyFiles(directory);
    this.update = new ProgramUpdate(dependencies.clock, { directory, program: options.program ?? 'haproxy' });
    this.socket = new CommandSocket(dependencies.clock, join(directory, FILE.workerSocket), commandLimitMs);
  }

  /** Adopts the HAProxy that an earlier skeind has started. */
  async isRunning(): Promise<boolean> {
    if (!(await this.master?.isAlive())) {
      this.confirmed = undefined;
      this.master = await Master.find(this.dependencies.clock, this.options.directory);
    }
    return this.master !== undefined;
  }

  /** Without a plan, the files of an earlier skeind count. @returns whether HAProxy runs */
  async resume(): Promise<boolean> {
    const namespacePath = (await this.isRunning()) ? '' : await this.files.namespacePath();
    if (isNamespace(namespacePath)) {
      this.master = await this.withLauncher(namespacePath, (launch) => launch());
    }
    if (this.master !== undefined) {
      await this.receiveLog();
    }
    return this.master !== undefined;
  }

  /** @returns the parts of the plan that are not served, in words */
  async serve(plan: ProxyPlan): Promise<readonly string[]> {
    const wanted = wantedOf(plan);
    if ((await this.isRunning()) && !(await this.master?.runsIn(plan.namespacePath))) {
      await this.end();
    }
    this.master ??= await this.launch(plan.namespacePath, wanted);
    this.dependencies.accessLog?.name(plan.routes);
    await this.receiveLog();
    const known = this.confirmed?.worker;
    this.confirmed = undefined;
    let worker =
      known !== undefined && (await known.isCurrent()) ? known : await this.readWorker(this.master);
    if (!(await this.changeByCommands(worker, wanted)) || this.update.isReady) {
      this.dependencies.log.info({ backends: wanted.backends.size }, 'reloading HAProxy');
      await this.files.replace(wanted, newLayout(wanted, worker.layout.certificates));
      await this.reload(this.master, worker);
      worker = await this.readWorker(this.master);
      await worker.change(wanted);
    }
    this.confirmed = { worker, wanted, isSaved: false };
    return [...wanted.problems, ...worker.certificates.problems, ...this.update.problems];
  }

  /**
   * Whether the worker that confirmed the last plan still serves.
   * @throws SkeinError if HAProxy has ended or hangs
   */
  async isConfirmed(): Promise<boolean> {
    if (this.master !== undefined && !(await this.isRunning())) {
      throw proxyFailed('has ended unexpectedly. skeind starts it again');
    }
    return (await this.confirmed?.worker.isCurrent()) ?? false;
  }

  /** Whether the host has a new HAProxy or library, so that `serve` has something to do or to report. */
  async hasUpdate(): Promise<boolean> {
    return this.confirmed !== undefined && (await this.update.look(this.confirmed.worker.pid));
  }

  async closedPorts(): Promise<readonly ClosedPort[]> {
    return this.confirmed === undefined ? [] : await readClosedPorts(this.socket);
  }

  /** Brings the files in step with the commands. That costs time for every domain, so no change waits for it. */
  async save(): Promise<void> {
    if (this.confirmed?.isSaved === false) {
      await this.files.save(this.confirmed.wanted, this.confirmed.worker.layout);
      this.confirmed.isSaved = true;
    }
  }

  async sweep(): Promise<void> {
    const { confirmed } = this;
    this.confirmed = undefined;
    await confirmed?.worker.servers.sweep();
    this.confirmed = confirmed;
  }

  /** Asks the old workers too. */
  async hasRequests(taskId: string): Promise<boolean> {
    if (!(await this.isRunning()) || this.master === undefined) {
      return false;
    }
    const prefix = serverPrefix(taskId);
    const isBusy = (row: StatRow) => row('svname').startsWith(prefix) && row('scur') !== '0';
    for (const backend of this.confirmed?.worker.servers.backendsWith(prefix) ?? ['-1']) {
      if ((await this.socket.stats(`show stat ${backend} ${ALL_SERVERS}`)).some(isBusy)) {
        return true;
      }
    }
    for (const pid of (await this.master.workers()).old) {
      if ((await this.master.socket.stats(`@!${pid} show stat -1 ${ALL_SERVERS}`)).some(isBusy)) {
        return true;
      }
    }
    return false;
  }

  async counters(): Promise<readonly ServiceCounters[]> {
    if (this.confirmed === undefined) {
      return [];
    }
    const { wanted, worker } = this.confirmed;
    return serviceCounters(await this.socket.stats(`show stat -1 ${ALL_BACKENDS}`), wanted, worker.layout);
  }

  /** Also removes the keys. */
  async end(): Promise<void> {
    if (await this.isRunning()) {
      this.dependencies.log.info({}, 'ending HAProxy');
      await this.master?.end();
    }
    this.master = undefined;
    this.confirmed = undefined;
    this.update.reset();
    await this.dependencies.accessLog?.close();
    await this.files.remove();
  }

  private async receiveLog(): Promise<void> {
    await this.dependencies.accessLog?.listen(join(this.options.directory, FILE.jail, LOG_SOCKET), NOBODY);
  }

  private async reload(master: Master, { pid }: Worker): Promise<void> {
    await this.update.beforeReload(pid);
    await master.reload();
    this.update.reset();
    // The old worker is gone at once if it had no request.
    const rows = await master.socket.stats(`@!${pid} show stat -1 ${ALL_SERVERS}`).catch(() => []);
    const replicas = rows.filter((row) => row('svname').includes('_'));
    this.dependencies.accessLog?.noteReload(replicas.reduce((sum, row) => sum + Number(row('scur')), 0));
  }

  /** @returns false if a reload is needed */
  private async changeByCommands(worker: Worker, wanted: Wanted): Promise<boolean> {
    if (!worker.canServe(wanted)) {
      return false;
    }
    try {
      await worker.change(wanted);
      return true;
    } catch (error) {
      if (!hasCode(error, 'proxy-failed')) {
        throw error;
      }
      this.dependencies.log.warn({ error: errorMessage(error) }, 'HAProxy refused a command');
      return false;
    }
  }

  private async readWorker(master: Master): Promise<Worker> {
    await master.workers();
    return await Worker.read(this.socket, this.files);
  }

  private launch(namespacePath: string, wanted: Wanted): Promise<Master> {
    return this.withLauncher(namespacePath, async (launch) => {
      await this.files.create(namespacePath);
      const all = new Map<string, string>();
      for (const certificate of wanted.certificates.values()) {
        await this.files.addCertificate(certificate);
        all.set(certificate.file, certificate.name);
      }
      await this.files.replace(wanted, newLayout(wanted, all));
      return await launch().catch(async () => {
        // One bad certificate fails the whole start. Commands then add them one by one, and find it.
        await this.files.save(wanted, newLayout(wanted, new Map()));
        return await launch();
      });
    });
  }

  /** The program and the ports come first, so that a node which lacks them writes no keys. */
  private async withLauncher(
    namespacePath: string,
    use: (launch: () => Promise<Master>) => Promise<Master>,
  ): Promise<Master> {
    const { clock, log } = this.dependencies;
    const { directory, hostNamespace = homeNamespace() } = this.options;
    const program = await findProgram(this.options.program ?? 'haproxy');
    if (program === undefined) {
      throw proxyMissing();
    }
    return await withListeners(hostNamespace, (listeners) => {
      log.info({ program }, 'starting HAProxy');
      return use(async () => {
        // A ring that never had a reader drops lines without counting them.
        await this.receiveLog();
        return await Master.launch(clock, directory, { program, namespacePath, listeners });
      });
    });
  }
}

function newLayout({ backends, headerNames }: Wanted, certificates: Layout['certificates']): Layout {
  return {
    backendCount: backends.size + Math.max(backends.size, SPARE_BACKENDS),
    owners: new Map([...backends.keys()].map((owner, index) => [owner, backendName(index)])),
    certificates,
    headerNames: new Map([...COMMON_HEADERS.map((name) => [headerKey(name), name] as const), ...headerNames]),
  };
}

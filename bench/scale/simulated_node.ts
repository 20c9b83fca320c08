// A worker without containers: a real certificate and a real session, in which every task runs at once.
import { setImmediate } from 'node:timers/promises';
import { AsyncQueue } from '../../shared/async/queue.ts';
import { Semaphore } from '../../shared/async/semaphore.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import { renew } from '../../shared/enrolment/enroll.ts';
import { parseCertificates } from '../../shared/identity/certificate.ts';
import { CurrentIdentity, type Identity } from '../../shared/identity/identity.ts';
import { silentLogger } from '../../shared/log.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { NOT_PROBED } from '../../shared/model/figures.ts';
import type { NodeDescription } from '../../shared/model/node.ts';
import { isTerminal, type Task } from '../../shared/model/task.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { AgentMessage, AssignmentChange, StatusUpdate } from '../../shared/protocol/dispatcher.ts';
import { systemRandom as random } from '../../shared/random.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { contextOf } from '../../shared/rpc/tls/credentials.ts';
import { caMethods } from '../../shared/wire/methods/ca.ts';
import { figureReportMethods } from '../../shared/wire/methods/figures.ts';
import { logMethods } from '../../shared/wire/methods/logs.ts';
import { heldViewsOf } from '../../worker/agent/assignment_set.ts';
import { Beat } from '../../worker/agent/beat.ts';
import { ManagerBook } from '../../worker/agent/manager_book.ts';
import { RetryPause } from '../../worker/agent/retry_pause.ts';
import { FigureReporter } from '../../worker/agent/figure_reporter.ts';
import { watchPeerHost } from '../../worker/kernel/sockets/peer_watch.ts';
import { type LazyView, lazyRevised, lazyView, skimmingMethods } from './skimmed_views.ts';

const QUEUE_MAX = 10_000;
const REPORTS_PER_MESSAGE = 1_000;
const RETRY_MS = 1_000;
const NODES_PER_GPU_HOST = 10;
const GPUS = ['a', 'b'].map((value) => ({ type: 'named', kind: 'gpu', value }) as const);

/**
 * Assignments that are answered in one turn of the event loop. Thousands in one turn would make all nodes miss their
 * heartbeats, because they share that loop. Real agents do not.
 */
const answers = new Semaphore(200);

/**
 * Tries that begin in one turn of the event loop. The first TLS message costs this process up to 1.5 ms. So thousands of
 * tries in one turn would time out before it reads an answer, and would then begin together again.
 */
const beginnings = new Semaphore(100);

export class SimulatedNode {
  /** It has got its assignments. */
  isReady = false;
  lostSessions = 0;
  /** The manager that it asked last. */
  managerAddress = '';
  /** By network. */
  readonly views = new Map<string, LazyView>();
  /** The tasks that run. */
  readonly taskIds = new Set<string>();
  private readonly number: number;
  private readonly identity: CurrentIdentity;
  private readonly book: ManagerBook;
  private readonly connections = new Map<string, RpcConnection>();
  private readonly ending = new AbortController();
  private sequence = 0;
  private wantedRoots = '';
  private isRenewing = false;
  /** Of the open session. */
  private describe: (() => void) | undefined;

  constructor(number: number, identity: Identity, address: string) {
    this.number = number;
    this.identity = new CurrentIdentity(identity);
    // Reading the key belongs to the start of a node, and takes this one process as long as the handshake.
    this.identity.derived(contextOf);
    this.book = new ManagerBook({ random }, [{ nodeId: '', address }]);
  }

  /** Looks for the leader as an agent does. @param turns each try holds one until the node is ready */
  async simulate(turns: Semaphore): Promise<void> {
    const { signal } = this.ending;
    const pause = new RetryPause({ random });
    while (!signal.aborted) {
      const endTurn = await new Promise<() => void>((begin) => turns.run(() => new Promise<void>(begin)));
      await beginnings.run(() => setImmediate());
      const address = this.book.next(clock.monotonic()) ?? '';
      this.managerAddress = address;
      const onReady = (): void => {
        endTurn();
        pause.reset();
      };
      await this.session(onReady, signal).catch((error: unknown) =>
        this.book.failed(address, error, clock.monotonic()),
      );
      endTurn();
      if (this.isReady) {
        this.isReady = false;
        this.lostSessions += 1;
      }
      await clock.sleep(pause.next(), signal).catch(() => undefined);
    }
    for (const connection of this.connections.values()) {
      connection.close();
    }
  }

  get roots(): string {
    return this.identity.get().rootPem;
  }

  end(): void {
    this.isReady = false;
    this.ending.abort();
  }

  /** An agent keeps these two open beside its session. Resolves at the node's end. */
  async openStreams(): Promise<void> {
    await Promise.all([this.reportFigures(), this.listenForLogs()]);
  }

  /** It has no logs, so it publishes nothing. */
  private async listenForLogs(): Promise<void> {
    const { signal } = this.ending;
    while (!signal.aborted) {
      try {
        for await (const _ of client(logMethods, this.connection()).listen({
          peer: { kind: 'local' },
          signal,
        })) {
          // Only the open stream counts.
        }
      } catch {
        // The leader has changed, or the node ends.
      }
      await clock.sleep(RETRY_MS, signal).catch(() => undefined);
    }
  }

  private reportFigures(): Promise<void> {
    const use = { nanoCpus: 123_456_789, memoryBytes: 2 ** 32 };
    const totals = { totalNanoCpus: 16e9, totalMemoryBytes: 2 ** 36, totalDiskBytes: 2 ** 40 };
    return new FigureReporter({
      clock,
      log: silentLogger,
      dial: () => client(figureReportMethods, this.connection()),
      measure: async () => ({
        nodeId: '',
        machine: { at: clock.now(), diskBytes: 2 ** 38, load: 1.5, ...use, ...totals },
        tasks: [...this.taskIds].map((taskId) => ({ taskId, serviceId: taskId, ...use, ...NOT_PROBED })),
      }),
    }).serve('', this.ending.signal);
  }

  /** Connections stay open, as those of an agent do. */
  private connection(): RpcConnection {
    const trust = { kind: 'member', identity: this.identity } as const;
    const target = { kind: 'tcp', address: this.managerAddress, trust } as const;
    const connection =
      this.connections.get(target.address) ?? new RpcConnection({ clock, watchPeerHost }, { target });
    this.connections.set(target.address, connection);
    return connection;
  }

  private async session(onReady: () => void, signal: AbortSignal): Promise<void> {
    const said = new AsyncQueue<AgentMessage>(QUEUE_MAX);
    said.push(this.registration());
    const dispatcher = client(skimmingMethods, this.connection());
    const beat = new Beat({ clock, random, sendHeartbeat: () => said.push({ kind: 'heartbeat' }) });
    const say = (message: AgentMessage): void => {
      said.push(message);
      beat.noteSent();
    };
    this.describe = () => {
      if (parseCertificates(this.roots).length > 1) {
        // As an agent does during a rotation. This is no loss of the session.
        this.isReady = false;
        said.close();
      } else {
        say({ kind: 'describe', description: this.description() });
      }
    };
    try {
      for await (const message of dispatcher.session(said, { peer: { kind: 'local' }, signal })) {
        beat.noteHeard();
        if (message.kind === 'registered' || message.kind === 'heartbeat') {
          beat.setPeriod(message.heartbeatPeriodMs);
        } else if (message.kind === 'session') {
          this.book.tell(message.managers);
          this.wantedRoots = message.rootCertPem;
          void this.followRoots();
        } else if (message.kind === 'assignments') {
          this.isReady = true;
          onReady();
          await answers.run(() => setImmediate());
          this.answer(message.changes, say);
        }
      }
    } finally {
      this.describe = undefined;
      beat.stop();
      said.close();
    }
  }

  private async followRoots(): Promise<void> {
    const { signal } = this.ending;
    while (
      !this.isRenewing &&
      !signal.aborted &&
      this.wantedRoots !== '' &&
      this.wantedRoots !== this.roots
    ) {
      this.isRenewing = true;
      try {
        const options = { identity: this.identity.get(), addresses: [this.managerAddress], signal };
        this.identity.set(await renew({ clock, caMethods }, options));
        this.describe?.();
      } catch {
        await clock.sleep(RETRY_MS);
      }
      this.isRenewing = false;
    }
  }

  private answer(changes: readonly AssignmentChange[], say: (message: AgentMessage) => void): void {
    const items = changes.flatMap((change) => (change.action === 'update' ? [change.item] : []));
    const updates = items.flatMap((item) => (item.kind === 'task' ? reportsOf(item.task) : []));
    for (const { taskId, status } of updates) {
      this.taskIds[status.state === 'running' ? 'add' : 'delete'](taskId);
    }
    for (let from = 0; from < updates.length; from += REPORTS_PER_MESSAGE) {
      this.sequence += 1;
      say({
        kind: 'status',
        sequence: this.sequence,
        updates: updates.slice(from, from + REPORTS_PER_MESSAGE),
      });
    }
    const views = changes.flatMap((change) => this.noteView(change) ?? []);
    if (views.length > 0) {
      say({ kind: 'views-applied', views });
    }
  }

  /** Returns the view that the change brings, of which only the id and the version may be read. */
  private noteView(change: AssignmentChange): NetworkView | undefined {
    if (change.action === 'revise') {
      const { view } = change.revision;
      this.views.set(view.networkId, lazyRevised(this.views.get(view.networkId), change.revision));
      return view;
    }
    if (change.action === 'update' && change.item.kind === 'view') {
      const { view } = change.item;
      this.views.set(view.networkId, lazyView(view));
      return view;
    }
    if (change.action === 'remove' && change.kind === 'view') {
      this.views.delete(change.id);
    }
    return undefined;
  }

  private description(): NodeDescription {
    return {
      hostname: `simulated${this.number}`,
      platform: { architecture: 'x86_64', os: 'linux' },
      resources: {
        nanoCpus: 16e9,
        memoryBytes: 2 ** 36,
        generic: this.number % NODES_PER_GPU_HOST === 0 ? GPUS : [],
      },
      engine: { version: '1', labels: {}, plugins: FEATURE_PLUGINS },
      trustRootPem: this.identity.get().rootPem,
      networks: [],
    };
  }

  private registration(): AgentMessage {
    return {
      kind: 'register',
      description: this.description(),
      // From the range for benchmarks (RFC 2544). No packet goes there.
      vtepAddress: `198.18.${this.number >> 7}.${(this.number & 127) + 1}`,
      address: '',
      takesRevisions: true,
      takesRareAnswers: true,
      heldViews: heldViewsOf({ views: new Map(Array.from(this.views, ([id, view]) => [id, view()])) }),
    };
  }
}

function reportsOf({ id, desiredState, status }: Task): StatusUpdate[] {
  const state = isTerminal(desiredState) ? 'shutdown' : desiredState;
  return state === status.state || isTerminal(status.state)
    ? []
    : [{ taskId: id, status: { state, timestamp: clock.now(), message: state, error: '', ports: [] } }];
}

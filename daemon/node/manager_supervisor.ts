// Keeps this node's manager process running, and holds the connection to it. `swarm_node.ts` decides when a manager
// should run.
import { rm } from 'node:fs/promises';
import { BackOff } from '../../shared/async/back_off.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage, SkeinError } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { BackupService } from '../../shared/protocol/backup.ts';
import type { ChannelService } from '../../shared/protocol/channels.ts';
import type { ControlService, ManagerState } from '../../shared/protocol/control.ts';
import type { FigureService, ManagerMetricsService } from '../../shared/protocol/figures.ts';
import type { ImageCatalogService } from '../../shared/protocol/images.ts';
import type { LogService } from '../../shared/protocol/logs.ts';
import type { AccessFeedService, AccessService } from '../../shared/protocol/access.ts';
import type { AlertService } from '../../shared/protocol/alerts.ts';
import type { FindingService } from '../../shared/protocol/findings.ts';
import type { OverviewService } from '../../shared/protocol/overview.ts';
import {
  MANAGER_BEHIND,
  type ManagerConfig,
  type ManagerStart,
} from '../../shared/protocol/manager_process.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import type { RaftMembershipService } from '../../shared/protocol/raft.ts';
import { addressesOf, type NodeState } from './state_file.ts';

export interface ManagerHandle {
  readonly running: boolean;
  start(config: ManagerConfig): Promise<Id>;
  stop(): Promise<void>;
}

/** The services of this node's own manager, over its socket. */
export interface LocalManager {
  readonly control: ControlService;
  readonly logs: LogService;
  readonly figures: FigureService;
  readonly metrics: ManagerMetricsService;
  readonly channels: ChannelService;
  readonly images: ImageCatalogService;
  readonly backup: BackupService;
  readonly access: AccessService;
  readonly accessFeed: AccessFeedService;
  readonly alerts: AlertService;
  readonly findings: FindingService;
  readonly overview: OverviewService;
  readonly membership: RaftMembershipService;
  getState(context: CallContext): Promise<ManagerState>;
  close(): void;
}

/** What a manager process reports after it is ready. */
export interface ManagerEvents {
  readonly onCrash: (reason: string) => void;
  readonly onLock: (lockKey: Uint8Array) => void;
}

export interface ManagerSupervisorDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly createManager: (events: ManagerEvents) => ManagerHandle;
  readonly connectLocal: (socket: string) => LocalManager;
  /** Called when it is certain that this node is no manager. */
  readonly onNoManager?: () => void;
}

export interface ManagerSupervisorOptions {
  /** Raft's files. */
  readonly directory: string;
  readonly certificates: string;
  readonly socket: string;
  readonly logLevel: ManagerConfig['logLevel'];
  /** The key that seals the manager's keys now. Undefined without autolock. */
  readonly lockKey: () => Uint8Array | undefined;
  readonly onLock: (lockKey: Uint8Array) => void;
}

/** Wait before a manager that ended, or could not start, is started again. It doubles up to the last one. */
const RETRY_FIRST_MS = 500;
const RETRY_LAST_MS = 30_000;
/** The daemon's start waits this long for a manager that reads its log. Then the daemon goes on with other work. */
const RESUME_WAIT_MS = 20_000;

export class ManagerSupervisor {
  private readonly dependencies: ManagerSupervisorDependencies;
  private readonly options: ManagerSupervisorOptions;
  private readonly manager: ManagerHandle;
  private connection: LocalManager | undefined;
  /** The state of the manager that runs, or that will be restarted. Undefined while none should run. */
  private wanted: NodeState | undefined;
  private retry: Timer | undefined;
  private readonly backOff = new BackOff({ firstMs: RETRY_FIRST_MS, lastMs: RETRY_LAST_MS });
  private failure = '';
  private ready = false;
  private behind = false;

  constructor(dependencies: ManagerSupervisorDependencies, options: ManagerSupervisorOptions) {
    this.dependencies = dependencies;
    this.options = options;
    this.manager = dependencies.createManager({
      onLock: options.onLock,
      onCrash: (reason) => {
        this.ready = false;
        this.failure = reason;
        this.restartLater('the manager ended; starting it again');
      },
    });
  }

  /** The connection to the manager. Undefined while the manager does not serve, for example while it starts. */
  get local(): LocalManager | undefined {
    return this.ready ? this.connection : undefined;
  }

  /** Why no manager runs although it should; empty when all is well. */
  get error(): string {
    return this.failure;
  }

  /** The manager's log does not fit the leader's, so it is not started again. */
  get isBehind(): boolean {
    return this.behind;
  }

  /** @throws SkeinError with the manager's own code when it cannot start; it is not tried again */
  async start(state: NodeState, start: ManagerStart): Promise<Id> {
    const lockKey = this.options.lockKey();
    const nodeId = await this.manager.start({
      directory: this.options.directory,
      certificates: this.options.certificates,
      socket: this.options.socket,
      listenAddress: state.listenAddress,
      advertiseAddress: state.advertiseAddress,
      logLevel: this.options.logLevel,
      ...(lockKey !== undefined && { lockKey: Buffer.from(lockKey).toString('base64') }),
      start,
    });
    this.wanted = state;
    this.connection ??= this.dependencies.connectLocal(this.options.socket);
    this.ready = true;
    this.failure = '';
    this.backOff.reset();
    return nodeId;
  }

  /** As `start`, but a failure is noted and tried again until it works, is behind, or `stop` is called. */
  async startInsistently(state: NodeState, start: ManagerStart): Promise<void> {
    this.wanted = state;
    try {
      await this.start(state, start);
    } catch (error) {
      this.failure = errorMessage(error);
      this.behind = error instanceof SkeinError && error.code === MANAGER_BEHIND;
      if (this.behind) {
        this.dependencies.log.error({ error: this.failure }, 'the manager stays off');
      } else {
        this.restartLater('the manager cannot start; trying again');
      }
    }
  }

  /**
   * Starts a manager that ran here before, as `startInsistently`. If that takes long, it goes on in the background.
   */
  async resume(state: NodeState): Promise<void> {
    const started = this.startInsistently(state, { kind: 'restart', managers: addressesOf(state) });
    if (!(await endsWithin(this.dependencies.clock, RESUME_WAIT_MS, started))) {
      this.failure = 'it is still reading its log';
    }
  }

  async stop(): Promise<void> {
    this.wanted = undefined;
    this.ready = false;
    this.retry?.cancel();
    await this.manager.stop();
    this.connection?.close();
    this.connection = undefined;
    this.failure = '';
    this.behind = false;
  }

  /** Removes raft's state, because this node is no longer a member. Call it after `stop`. */
  async forget(): Promise<void> {
    this.dependencies.onNoManager?.();
    await rm(this.options.directory, { recursive: true, force: true });
  }

  private restartLater(message: string): void {
    const { clock, log } = this.dependencies;
    const retryMs = this.backOff.next();
    log.error({ error: this.failure, retryMs }, message);
    this.retry?.cancel();
    this.retry = clock.after(retryMs, () => {
      const { wanted } = this;
      if (wanted !== undefined && !this.manager.running) {
        void this.resume(wanted);
      }
    });
  }
}

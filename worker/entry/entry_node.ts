// Makes this node serve the domains that the leader assigns: first the networks, then the proxy. It tells the leader how the
// proxy fares, and when a stopping task has no request left. Before the first assignments it changes nothing.
import { PassLoop } from '../../shared/async/pass_loop.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import type { Clock, Timer } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { EntryItem, RoutedService } from '../../shared/model/networks/entry.ts';
import type { NodeProxy } from '../../shared/model/node.ts';
import { same } from '../../shared/model/same.ts';
import type { AgentMessage } from '../../shared/protocol/dispatcher.ts';
import type { EntryNetwork } from '../network/api.ts';
import type { DomainProxy, ProxyPlan } from '../proxy/api.ts';
import { outlasting, proxyPlan } from './proxy_plan.ts';

const RETRY_MS = 1_000;
/** Hundreds of tasks may stop together, and a session takes only 200 messages a second. */
const REPORT_GAP_MS = 25;
const NO_PROXY: AgentMessage = { kind: 'proxy' };

export interface EntryNodeDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly network: EntryNetwork;
  readonly proxy: Pick<DomainProxy, 'apply' | 'idle' | 'status' | 'closedPorts' | 'onStatus'>;
}

export interface EntrySession {
  send(message: AgentMessage): void;
}

export class EntryNode {
  private readonly dependencies: EntryNodeDependencies;
  private readonly applying: PassLoop;
  private readonly reporting: PassLoop;
  private readonly stopping = new AbortController();
  private readonly unsubscribe: () => void;
  private items: ReadonlyMap<string, EntryItem> | undefined;
  private plan: ProxyPlan | undefined;
  /** Services whose replicas the kernel has routes to. */
  private readonly reached = new WeakSet<RoutedService>();
  private readonly leaving = new Map<Id, 'busy' | 'idle' | 'told'>();
  /** Only a session that has brought items, because a leader of an earlier release would not understand reports. */
  private session: EntrySession | undefined;
  /** Of the last pass. Undefined without domains. */
  private outcome: NodeProxy | undefined;
  /** Of the challenges in the last plan that the proxy has taken. */
  private tokens: readonly string[] = [];
  private told: AgentMessage = NO_PROXY;
  private retry: Timer | undefined;

  constructor(dependencies: EntryNodeDependencies) {
    const { clock, log, proxy } = dependencies;
    this.dependencies = dependencies;
    this.applying = new PassLoop({ clock, log, pass: () => this.pass() }, { gapMs: 0, retryMs: RETRY_MS });
    this.reporting = new PassLoop(
      { clock, log, pass: async () => this.report() },
      { gapMs: REPORT_GAP_MS, retryMs: RETRY_MS },
    );
    this.unsubscribe = proxy.onStatus(() => this.reporting.wake());
  }

  /** Takes all items of this node. The network plane must have the views that came with them. */
  assign(items: ReadonlyMap<string, EntryItem>, session: EntrySession): void {
    if (session !== this.session) {
      this.session = items.size > 0 ? session : undefined;
      this.told = NO_PROXY;
      for (const [taskId, state] of this.leaving) {
        this.leaving.set(taskId, state === 'told' ? 'idle' : state);
      }
    }
    if (items !== this.items) {
      this.items = items;
      this.applying.wake();
    }
  }

  /** The proxy serves on. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.unsubscribe();
    await Promise.all([this.applying.stop(), this.reporting.stop()]);
    this.retry?.cancel();
  }

  /** Ends the proxy too, because the node leaves its cluster or the machine stops. A failure hinders neither. */
  async end(): Promise<void> {
    await this.stop();
    await this.withdraw().catch((error: unknown) =>
      this.dependencies.log.error({ error: errorMessage(error) }, 'cannot end the proxy'),
    );
  }

  private async pass(): Promise<void> {
    this.retry?.cancel();
    const items = [...(this.items?.values() ?? [])];
    try {
      await (items.some(({ kind }) => kind === 'service') ? this.serve(items) : this.withdraw());
    } catch (error) {
      this.outcome = { problem: errorMessage(error), thumbprint: this.outcome?.thumbprint ?? '' };
      throw error;
    } finally {
      this.reporting.wake();
    }
    if (this.outcome?.problem) {
      this.retry = this.dependencies.clock.after(RETRY_MS, () => this.applying.wake());
    }
  }

  private async serve(items: readonly EntryItem[]): Promise<void> {
    const { network, proxy } = this.dependencies;
    const services = items.filter((item) => item.kind === 'service');
    const plan = outlasting(proxyPlan(items, await network.open()), this.plan);
    this.plan = plan;
    const problem = await this.reach(services.filter((service) => !this.reached.has(service)));
    await proxy.apply(plan);
    this.tokens = plan.tokens ?? [];
    this.outcome = { problem: problem ?? portProblem(network.takenPort), thumbprint: plan.thumbprint };
    this.followLeaving(services.flatMap(({ leaving }) => leaving));
    await network.retain(new Set(services.flatMap(({ networkIds }) => networkIds)));
  }

  private async withdraw(): Promise<void> {
    this.plan = undefined;
    await this.dependencies.proxy.apply(proxyPlan([], ''));
    await this.dependencies.network.close();
    this.leaving.clear();
    this.outcome = undefined;
  }

  /** A network that fails does not hold up the other domains. @returns the problem of such a network */
  private async reach(services: readonly RoutedService[]): Promise<string | undefined> {
    const failures = new Map<Id, string>();
    for (const networkId of new Set(services.flatMap(({ networkIds }) => networkIds))) {
      await this.dependencies.network
        .reach(networkId)
        .catch((error: unknown) => failures.set(networkId, errorMessage(error)));
    }
    let problem: string | undefined;
    for (const service of services) {
      const [failure] = service.networkIds.flatMap((networkId) => failures.get(networkId) ?? []);
      if (failure === undefined) {
        this.reached.add(service);
      } else {
        problem ??= `the proxy cannot reach service ${service.name}: ${failure}`;
      }
    }
    return problem;
  }

  /** The proxy sends these tasks no new request. */
  private followLeaving(tasks: RoutedService['leaving']): void {
    const taskIds = new Set(tasks.map(({ taskId }) => taskId));
    for (const taskId of this.leaving.keys()) {
      if (!taskIds.has(taskId)) {
        this.leaving.delete(taskId);
      }
    }
    for (const { taskId, waitMs } of tasks) {
      if (!this.leaving.has(taskId)) {
        void this.release(taskId, waitMs);
      }
    }
  }

  private async release(taskId: Id, limitMs: number): Promise<void> {
    const { clock, log, proxy } = this.dependencies;
    this.leaving.set(taskId, 'busy');
    await withTimeLimit({ clock, limitMs, signal: this.stopping.signal }, (signal) =>
      proxy.idle(taskId, signal),
    ).catch((error: unknown) =>
      log.info({ task: taskId, reason: errorMessage(error) }, 'a stopping task still has requests'),
    );
    if (this.leaving.has(taskId)) {
      this.leaving.set(taskId, 'idle');
      this.reporting.wake();
    }
  }

  private report(): void {
    const status = this.dependencies.proxy.status();
    const closedPorts = this.dependencies.proxy.closedPorts();
    const proxy = this.outcome && {
      ...this.outcome,
      ...(closedPorts.length > 0 && { closedPorts }),
      ...(status.state === 'failing' && { problem: status.problem }),
      ...(status.state === 'failing' && !status.servesRest && { thumbprint: '' }),
    };
    const { tokens } = this;
    const message: AgentMessage = proxy
      ? { kind: 'proxy', proxy, ...(tokens.length > 0 && { tokens }) }
      : NO_PROXY;
    if (!same(message, this.told)) {
      this.told = message;
      this.session?.send(message);
    }
    const taskIds = [...this.leaving].flatMap(([taskId, state]) => (state === 'idle' ? taskId : []));
    for (const taskId of taskIds) {
      this.leaving.set(taskId, 'told');
    }
    if (taskIds.length > 0) {
      this.session?.send({ kind: 'released', taskIds });
    }
  }
}

function portProblem(port: number | undefined): string {
  return port === undefined
    ? ''
    : `a container publishes port ${port} of this host, so requests miss the proxy: stop it, or publish another port`;
}

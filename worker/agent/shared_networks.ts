// Lets tasks run in the network namespace of another task of this node. A guest starts only while its provider serves, and
// ends before it or with it. The managers then replace the guest, and the new one joins the next provider.
import { readlink } from 'node:fs/promises';
import { untilTrue } from '../../shared/async/until_true.ts';
import type { Clock } from '../../shared/clock.ts';
import { isProvider, providerOf } from '../../shared/container/network_provider.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { Id } from '../../shared/model/meta.ts';
import { type ContainerTask, isTerminal } from '../../shared/model/task.ts';
import type { Sandbox, TaskPlane } from '../network/api.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';

/** The managers send a guest only to a serving provider. If that has just ended, its successor comes within this time. */
const PROVIDER_WAIT_MS = 60_000;
/** How long a provider's stop waits for its guests. It is less than the managers' margin for a stop. */
export const GUESTS_LIMIT_MS = 30_000;

interface Member {
  readonly task: ContainerTask;
  /** It has passed its checks, and its end has not begun. */
  readonly isRunning: boolean;
  shutDown(): void;
}

export interface SharedNetworksDependencies {
  readonly clock: Clock;
  readonly runtime: Pick<ContainerRuntime, 'get'>;
  readonly network: Pick<TaskPlane, 'share' | 'detach'>;
  /** The node's tasks by id. */
  readonly members: ReadonlyMap<Id, Member>;
  readonly onStatus: (listener: () => void) => () => void;
}

export interface JoinedNetwork {
  readonly provider: ContainerTask;
  readonly sandbox: Sandbox;
}

export function isGuest(task: ContainerTask): boolean {
  return providerOf(task.spec.container.labels) !== undefined;
}

export class SharedNetworks {
  private readonly dependencies: SharedNetworksDependencies;
  /** The provider of each guest. */
  private readonly providers = new Map<Id, Id>();

  constructor(dependencies: SharedNetworksDependencies) {
    this.dependencies = dependencies;
  }

  /** @throws SkeinError `provider-missing` */
  async join(guest: ContainerTask, signal: AbortSignal): Promise<JoinedNetwork> {
    const { clock, runtime, network, members, onStatus } = this.dependencies;
    const find = () =>
      [...members.values()].find(({ task, isRunning }) => isRunning && provides(task, guest))?.task;
    await untilTrue({ clock, limitMs: PROVIDER_WAIT_MS, signal }, () => find() !== undefined, onStatus);
    const provider = find();
    const pid = provider && runtime.get(provider.id)?.pid;
    if (provider === undefined || !pid) {
      const message = `${providerOf(guest.spec.container.labels)?.name} does not run on this node, so its network cannot be joined`;
      throw new SkeinError('unavailable', 'provider-missing', message);
    }
    this.providers.set(guest.id, provider.id);
    network.share(provider.id);
    return {
      provider,
      sandbox: { netnsPath: namespacePath(pid), resolvConf: '', hostsLines: [], ports: [] },
    };
  }

  /**
   * After a restart of the daemon, the kernel tells which provider each guest has.
   * @param alive the tasks whose containers have not ended
   * @returns the guests whose provider has ended meanwhile
   */
  async recover(alive: readonly ContainerTask[]): Promise<readonly Id[]> {
    const namespaceOf = ({ id }: ContainerTask) =>
      readlink(namespacePath(this.dependencies.runtime.get(id)?.pid ?? 0)).catch(() => id);
    const guests = alive.filter(isGuest);
    for (const guest of guests) {
      for (const provider of alive.filter((task) => provides(task, guest))) {
        if ((await namespaceOf(provider)) === (await namespaceOf(guest))) {
          this.providers.set(guest.id, provider.id);
        }
      }
    }
    return guests.map(({ id }) => id).filter((id) => !this.providers.has(id));
  }

  /** True if the task has had a guest that is not forgotten yet. */
  isShared(providerId: Id): boolean {
    return [...this.providers.values()].includes(providerId);
  }

  hasGuests(providerId: Id): boolean {
    return this.guestsOf(providerId).length > 0;
  }

  /** Tells the guests to end, and does not wait. */
  dismissGuests(providerId: Id): void {
    for (const guest of this.guestsOf(providerId)) {
      guest.shutDown();
    }
  }

  /** Resolves when no guest can send anything any more. A slow one loses its network, and keeps its grace period. */
  async endGuests(providerId: Id, signal: AbortSignal): Promise<void> {
    const { clock, network, onStatus } = this.dependencies;
    this.dismissGuests(providerId);
    if (
      !(await untilTrue(
        { clock, limitMs: GUESTS_LIMIT_MS, signal },
        () => !this.hasGuests(providerId),
        onStatus,
      ))
    ) {
      await network.detach(providerId);
    }
  }

  forget(guestId: Id): void {
    this.providers.delete(guestId);
  }

  private guestsOf(providerId: Id): readonly Member[] {
    return [...this.providers]
      .filter(([, id]) => id === providerId)
      .flatMap(([guestId]) => this.dependencies.members.get(guestId) ?? [])
      .filter(({ task }) => !isTerminal(task.status.state));
  }
}

function provides(task: ContainerTask, guest: ContainerTask): boolean {
  const provider = providerOf(guest.spec.container.labels);
  return (
    provider !== undefined &&
    !isGuest(task) &&
    isProvider(provider, { name: task.serviceName, labels: task.labels })
  );
}

function namespacePath(pid: number): string {
  return `/proc/${pid}/ns/net`;
}

// One plain container, with the operations that neither begin nor end a run. Each has a file of its own. container_life.ts has
// the others, and only that file changes the status.
import type { ContainerNetwork } from '../address_claim/api.ts';
import type { AttachRequest } from '../network/api.ts';
import type { DesiredContainer } from '../runtime/api.ts';
import type { ContainerConsole } from '../runtime/conmon/console.ts';
import type { LogLine } from '../runtime/logs/cri_log.ts';
import type { LogReadOptions } from '../runtime/logs/log_reader.ts';
import { type ContainerRecord, isUp } from './api.ts';
import { openConsole, resizeTerminal } from './attach.ts';
import { type ConnectingOptions, connectNetwork, disconnectNetwork } from './connecting.ts';
import { ContainerLife } from './container_life.ts';
import { readContainerLog } from './container_log.ts';
import { beingRemoved } from './errors.ts';
import { attachToNetworks, livingAttachRequest } from './launch.ts';
import { withoutLink } from './links.ts';
import { pause, resume } from './pausing.ts';
import { renameContainer } from './rename.ts';
import { type ContainerUpdate, updateContainer } from './update.ts';

export class PlainContainer extends ContainerLife {
  /** How it is attached to networks; undefined when nothing of it lives. */
  attachRequest(): AttachRequest | undefined {
    return livingAttachRequest(this.dependencies, this.record);
  }

  update(update: ContainerUpdate, planOf: (record: ContainerRecord) => DesiredContainer): Promise<void> {
    return updateContainer(this.context, update, planOf);
  }

  /** Until `resume`, or until it is stopped or killed. */
  pause(): Promise<void> {
    return pause(this.context);
  }

  resume(): Promise<void> {
    return resume(this.context);
  }

  openConsole(signal: AbortSignal): Promise<ContainerConsole> {
    return openConsole(this.context, signal);
  }

  /** What `logs --details` says of each line. */
  get logDetails(): string {
    return this.dependencies.runtime.get(this.id)?.logDetails ?? '';
  }

  /** Its lines, those of earlier runs first. @throws SkeinError `no-log` */
  log(options: LogReadOptions, signal: AbortSignal): AsyncIterable<LogLine> {
    return readContainerLog(
      this.dependencies.runtime,
      this.record,
      this.wait('not-running', signal),
      options,
      signal,
    );
  }

  resize(size: { readonly height: number; readonly width: number }): void {
    resizeTerminal(this.context, size);
  }

  async rename(name: string, requireFree: () => void): Promise<void> {
    await renameContainer(this.context, name, requireFree);
    await this.work.run(async () => {
      if (isUp(this.context.status())) {
        await attachToNetworks(this.dependencies, this.record, this.watching.signal);
      }
    });
  }

  connect(network: ContainerNetwork): Promise<void> {
    return this.work.run(() => connectNetwork(this.dependencies, this.written, network, this.connecting));
  }

  /** @param target as its configuration names the network */
  disconnect(target: string): Promise<void> {
    return this.work.run(() => disconnectNetwork(this.dependencies, this.written, target, this.connecting));
  }

  unlink(alias: string): Promise<void> {
    return this.work.run(() => this.written.change({ config: withoutLink(this.record, alias) }));
  }

  /**
   * Runs work on its files while it neither starts nor is removed.
   * @param work its signal aborts when the daemon ends
   * @returns false when it runs
   */
  whileStopped(work: (signal: AbortSignal) => Promise<void>): Promise<boolean> {
    return this.work.run(async () => {
      const info = this.dependencies.runtime.get(this.id);
      if (this.context.status() === 'running' && info?.exit !== undefined) {
        await this.ended(info.exit, 'now');
      }
      if (this.context.status() === 'removing' || this.context.status() === 'dead') {
        throw beingRemoved(this.id);
      }
      if (info?.phase === 'running') {
        return false;
      }
      await work(this.watching.signal);
      return true;
    });
  }

  private get connecting(): ConnectingOptions {
    return { isRunning: isUp(this.context.status()), signal: this.watching.signal };
  }
}

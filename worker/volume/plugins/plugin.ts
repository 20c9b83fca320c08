// One plugin of this host: whether it serves volumes now, which ones it has, and the calls that make and delete them.
import { endsWithin } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Fields } from '../../../shared/json_fields.ts';
import type { Logger } from '../../../shared/log.ts';
import type { VolumeOptions } from '../../../shared/model/volumes/volume_options.ts';
import { isPluginError, pluginAway } from '../errors.ts';
import type { PluginFile } from './discovery.ts';
import { callPlugin, type PluginCall } from './protocol.ts';

/** A plugin that works is asked again after this time. Its list may cost a call to a provider. */
const PROBE_EVERY_MS = 60_000;
/** Work on other volumes waits so long for a list, and not again until the plugin has answered. */
const LIST_WAIT_MS = 3_000;

export interface PluginDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Ends all calls. */
  readonly signal: AbortSignal;
  /** Called when `isReady` changes. */
  readonly onChange: () => void;
  /** Gets each list of its volumes. */
  readonly onList: (names: ReadonlySet<string>) => Promise<void>;
}

export class VolumePlugin {
  readonly name: string;
  readonly file: PluginFile;
  /** The volumes of its last list. */
  listed: ReadonlySet<string> = new Set();
  private readonly dependencies: PluginDependencies;
  /** `other`: it serves networks or logs. */
  private state: 'new' | 'ready' | 'away' | 'other' = 'new';
  private isLate = false;
  private probedAt = 0;
  private probing: Promise<void> | undefined;

  constructor(dependencies: PluginDependencies, { name, file }: { name: string; file: PluginFile }) {
    this.dependencies = dependencies;
    this.name = name;
    this.file = file;
  }

  get isReady(): boolean {
    return this.state === 'ready';
  }

  /** Asks it in the background, unless it has answered lately. */
  watch(): void {
    if (!this.isReady || this.dependencies.clock.monotonic() - this.probedAt >= PROBE_EVERY_MS) {
      void this.probe();
    }
  }

  /** Brings `listed` up to date, if the plugin answers soon. */
  async refresh(): Promise<void> {
    const probed = this.probe();
    if (!this.isLate && !(await endsWithin(this.dependencies.clock, LIST_WAIT_MS, probed))) {
      this.isLate = true;
    }
  }

  /** The protocol has no error of its own for a missing volume. */
  has(name: string): Promise<boolean> {
    return this.call({ method: 'VolumeDriver.Get', body: { Name: name } }).then(
      (answer) => answer.has('Volume'),
      (error: unknown) => (isPluginError(error, 'refused') ? false : Promise.reject(error)),
    );
  }

  async create(name: string, options: VolumeOptions): Promise<void> {
    await this.call({ method: 'VolumeDriver.Create', body: { Name: name, Opts: options }, options });
  }

  /** Succeeds too if the volume is gone, as after a removal on another node. */
  async remove(name: string, options: VolumeOptions): Promise<void> {
    try {
      await this.call({ method: 'VolumeDriver.Remove', body: { Name: name }, options });
    } catch (error) {
      const names = isPluginError(error, 'refused') ? await this.list().catch(() => undefined) : undefined;
      if (names?.has(name) !== false) {
        throw error;
      }
    }
    this.listed = new Set([...this.listed].filter((one) => one !== name));
  }

  /** Greets the plugin first, if it is new or was away. @throws the errors of `callPlugin` */
  async call(call: PluginCall): Promise<Fields> {
    if (!this.isReady) {
      await this.activate();
    }
    return this.send(call);
  }

  private probe(): Promise<void> {
    this.probing ??= this.examine().finally(() => {
      this.probing = undefined;
    });
    return this.probing;
  }

  private async examine(): Promise<void> {
    const { clock, log, onList } = this.dependencies;
    if (this.state === 'other') {
      return;
    }
    this.probedAt = clock.monotonic();
    try {
      await this.activate();
      this.listed = await this.list();
      this.isLate = false;
      await onList(this.listed);
    } catch (error) {
      this.isLate = isPluginError(error, 'timeout');
      if (this.isReady) {
        log.warn({ plugin: this.name, error: errorMessage(error) }, 'cannot list the volumes of a plugin');
      }
    }
  }

  private async activate(): Promise<void> {
    const answer = await this.send({ method: 'Plugin.Activate', body: {} });
    if (!answer.strings('Implements').includes('VolumeDriver')) {
      this.enter('other');
      throw pluginAway(this.name, 'it does not implement VolumeDriver');
    }
    this.enter('ready');
  }

  private async list(): Promise<ReadonlySet<string>> {
    const answer = await this.send({ method: 'VolumeDriver.List', body: {} });
    return new Set(answer.objects('Volumes').map((volume) => volume.string('Name')));
  }

  /** A call that fails or hangs for one volume says nothing about the others. */
  private async send(call: PluginCall): Promise<Fields> {
    const { log, signal } = this.dependencies;
    try {
      return await callPlugin(this.dependencies, { name: this.name, path: this.file.path }, call);
    } catch (error) {
      const isAway = call.method === 'Plugin.Activate' || isPluginError(error, 'away');
      if (isAway && this.state !== 'away' && !signal.aborted) {
        log.warn({ plugin: this.name, error: errorMessage(error) }, 'a volume plugin does not answer');
        this.enter('away');
      }
      throw error;
    }
  }

  private enter(state: VolumePlugin['state']): void {
    const wasReady = this.isReady;
    this.state = state;
    if (wasReady !== this.isReady) {
      this.dependencies.onChange();
    }
  }
}

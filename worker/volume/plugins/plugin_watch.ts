// Keeps the set of this host's volume plugins, which come and go while skeind runs. The code that talks to a plugin is
// loaded when the first one is found.
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import type { Clock, Timer } from '../../../shared/clock.ts';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { driverMissing } from '../errors.ts';
import { findPlugins } from './discovery.ts';
import type { VolumePlugin } from './plugin.ts';

/** Polls, because the folders need not exist yet. */
const SCAN_EVERY_MS = 3_000;

export interface PluginWatchDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  /** Gets each list of a plugin's volumes. */
  readonly onList: (driver: string, names: ReadonlySet<string>) => Promise<void>;
}

export class PluginWatch {
  private readonly dependencies: PluginWatchDependencies;
  private readonly folders: readonly string[];
  private readonly listeners = new Set<() => void>();
  private readonly scans = new WorkQueue();
  private readonly ending = new AbortController();
  private plugins: ReadonlyMap<string, VolumePlugin> = new Map();
  private timer: Timer | undefined;

  constructor(dependencies: PluginWatchDependencies, options: { readonly folders: readonly string[] }) {
    this.dependencies = dependencies;
    this.folders = options.folders;
  }

  /** Waits for no plugin. */
  async start(): Promise<void> {
    const { clock, log } = this.dependencies;
    await this.scan().catch((error: unknown) =>
      log.warn({ error: errorMessage(error) }, 'cannot look for volume plugins'),
    );
    if (!this.ending.signal.aborted) {
      for (const plugin of this.plugins.values()) {
        plugin.watch();
      }
      this.timer = clock.after(SCAN_EVERY_MS, () => void this.start());
    }
  }

  async stop(): Promise<void> {
    this.ending.abort();
    this.timer?.cancel();
  }

  /** Of the plugins that answer. */
  names(): readonly string[] {
    return [...this.plugins.values()].filter(({ isReady }) => isReady).map(({ name }) => name);
  }

  /** Calls the listener when `names` changes. Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** @throws SkeinError `volume-driver-missing` */
  async get(driver: string): Promise<VolumePlugin> {
    await this.scan();
    const plugin = this.plugins.get(driver);
    if (plugin === undefined) {
      throw driverMissing(driver, this.folders[0]);
    }
    return plugin;
  }

  /** Asks all plugins for their volumes. A plugin that does not answer soon keeps its last list. */
  async refresh(): Promise<void> {
    await this.scan();
    await Promise.all([...this.plugins.values()].map((plugin) => plugin.refresh()));
  }

  /** The plugin whose last list has this volume. */
  ownerOf(volume: string): string | undefined {
    return [...this.plugins.values()].find(({ listed }) => listed.has(volume))?.name;
  }

  private scan(): Promise<void> {
    return this.scans.run(async () => {
      const { clock, log, onList } = this.dependencies;
      const plugins = new Map<string, VolumePlugin>();
      for (const [name, file] of await findPlugins(this.folders)) {
        const { VolumePlugin } = await import('./plugin.ts');
        const known = this.plugins.get(name);
        const dependencies = {
          clock,
          log,
          signal: this.ending.signal,
          onChange: () => this.changed(),
          onList: (names: ReadonlySet<string>) => onList(name, names),
        };
        const isSame = known?.file.stamp === file.stamp;
        plugins.set(name, isSame ? known : new VolumePlugin(dependencies, { name, file }));
      }
      const before = this.names().join();
      this.plugins = plugins;
      if (this.names().join() !== before) {
        this.changed();
      }
    });
  }

  private changed(): void {
    for (const listener of this.listeners) {
      listener();
    }
  }
}

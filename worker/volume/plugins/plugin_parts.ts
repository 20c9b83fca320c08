// Loads and builds the parts for volumes of plugins when the first one needs them.
import { once } from '../../../shared/once.ts';
import type { PluginMounter, PluginMounterDependencies } from './plugin_mounter.ts';
import type { PluginVolumes, PluginVolumesDependencies } from './plugin_volumes.ts';

interface PluginPartsDependencies extends PluginVolumesDependencies {
  readonly random: PluginMounterDependencies['random'];
  readonly newMounter: () => PluginMounterDependencies['mounter'];
}

export class PluginParts {
  readonly volumes: () => Promise<PluginVolumes>;
  private readonly dependencies: PluginPartsDependencies;
  private readonly mounters = new Map<string, PluginMounter>();

  constructor(dependencies: PluginPartsDependencies) {
    this.dependencies = dependencies;
    this.volumes = once(async () => {
      const { PluginVolumes } = await import('./plugin_volumes.ts');
      return new PluginVolumes(dependencies);
    });
  }

  /** Each plugin has its own, so that its hanging mounts take no helper processes from other volumes. */
  async mounter(plugin: string): Promise<PluginMounter> {
    const { PluginMounter } = await import('./plugin_mounter.ts');
    const { random, plugins, newMounter } = this.dependencies;
    const mounter =
      this.mounters.get(plugin) ?? new PluginMounter({ random, plugins, mounter: newMounter() });
    this.mounters.set(plugin, mounter);
    return mounter;
  }
}

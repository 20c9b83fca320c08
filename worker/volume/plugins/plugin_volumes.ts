// Keeps this node's records in step with the volumes of its plugins. Each such volume has a record, also one that was only
// found in a list. So its name never becomes an empty local volume while the plugin is away.
import { EXTERNAL_LABEL } from '../../../shared/api/stack_names.ts';
import { Turns } from '../../../shared/async/turns.ts';
import type { Clock } from '../../../shared/clock.ts';
import { same } from '../../../shared/model/same.ts';
import type { CreateVolume, LocalVolume } from '../api.ts';
import { externalMissing, pluginVolumeDiffers, volumeOfOtherDriver } from '../errors.ts';
import { VOLUME_NAME, type VolumeRecords } from '../volume_records.ts';
import type { PluginWatch } from './plugin_watch.ts';

/** Of one list. A node reports no more volumes to the leader. Further ones get their record when they are used. */
const MAX_FOUND = 1_000;

export interface PluginVolumesDependencies {
  readonly clock: Clock;
  readonly plugins: Pick<PluginWatch, 'get'>;
  readonly records: VolumeRecords;
  /** For changes of records. No call to a plugin runs in such a turn. */
  readonly definitions: Turns;
  /** Deletes a record, unless the volume is held or mounted. */
  readonly dropUnused: (name: string) => Promise<void>;
  readonly onFound: () => void;
  readonly onCreated: (volume: LocalVolume) => void;
}

export class PluginVolumes {
  private readonly dependencies: PluginVolumesDependencies;
  /** For the calls that make and delete a volume. */
  private readonly turns = new Turns();

  constructor(dependencies: PluginVolumesDependencies) {
    this.dependencies = dependencies;
  }

  /**
   * Has the plugin create the volume, unless it has it already.
   * @param request without a driver, or for an external volume, it creates nothing
   * @throws SkeinError `volume-differs`, `volume-not-found`, or the errors of the plugin
   */
  define(driver: string, request: CreateVolume): Promise<LocalVolume> {
    const { clock, plugins, records, definitions, onCreated } = this.dependencies;
    const { name } = request;
    return this.turns.run(name, async () => {
      const known = await this.recordOf(name, driver);
      const plugin = await plugins.get(driver);
      const isThere = await plugin.has(name);
      if (!isThere && (!request.driver || EXTERNAL_LABEL in request.labels)) {
        throw externalMissing(name, driver);
      }
      const options = Object.keys(request.options).length > 0 ? request.options : (known?.options ?? {});
      if (!isThere) {
        await plugin.create(name, options);
      } else if (known && Object.keys(known.options).length > 0 && !same(options, known.options)) {
        throw pluginVolumeDiffers(name, driver);
      } else if (known && !known.isFound) {
        return known;
      }
      // Labels say who has made a volume, and so whose removal may delete it.
      const labels = isThere ? {} : request.labels;
      const volume = await definitions.run(name, async () => {
        await this.recordOf(name, driver);
        return records.put({ name, driver, labels, options, createdAt: clock.now() });
      });
      onCreated(volume);
      return volume;
    });
  }

  /**
   * Has the plugin delete the volume.
   * @param steps `check` may refuse the removal. `drop` deletes the record
   */
  remove(
    { name, driver, options }: LocalVolume,
    steps: { readonly check: () => Promise<void>; readonly drop: () => Promise<void> },
  ): Promise<void> {
    return this.turns.run(name, async () => {
      await steps.check();
      await (await this.dependencies.plugins.get(driver)).remove(name, options);
      await steps.drop();
    });
  }

  /** Records the volumes of a list. Drops the records that only an earlier list has brought. */
  async follow(driver: string, names: ReadonlySet<string>): Promise<void> {
    const { clock, records, definitions, dropUnused, onFound } = this.dependencies;
    for (const { name } of (await records.all()).filter((one) => one.driver === driver && one.isFound)) {
      if (!names.has(name)) {
        await definitions.run(name, async () => (await records.get(name))?.isFound && dropUnused(name));
      }
    }
    for (const name of [...names].filter((one) => VOLUME_NAME.test(one)).slice(0, MAX_FOUND)) {
      await definitions.run(name, async () => {
        if ((await records.get(name)) === undefined && !(await records.hasFolder(name))) {
          const found = { name, driver, labels: {}, options: {}, createdAt: clock.now() };
          await records.touch(await records.put({ ...found, isFound: true }), 0);
          onFound();
        }
      });
    }
  }

  private async recordOf(name: string, driver: string): Promise<LocalVolume | undefined> {
    const known = await this.dependencies.records.get(name);
    if (known !== undefined && known.driver !== driver) {
      throw volumeOfOtherDriver(name, known.driver);
    }
    return known;
  }
}

// Puts files into a volume before a container starts: those of its image, and those that a stack ships.
import { Turns } from '../../shared/async/turns.ts';
import type { Clock } from '../../shared/clock.ts';
import type { Logger } from '../../shared/log.ts';
import type { LocalVolume } from './api.ts';
import { fill } from './fill.ts';
import { withPinnedPlace } from './pinned_place.ts';
import type { MirrorHooks } from './replacements.ts';
import { receive, type Shipment } from './shipped/receive.ts';

const PATHS_IN_LOG = 20;

export interface VolumeContentsDependencies {
  readonly clock: Clock;
  readonly log: Logger;
  readonly inspect: (name: string) => Promise<LocalVolume>;
  readonly mirrors: () => MirrorHooks | undefined;
}

export class VolumeContents {
  private readonly dependencies: VolumeContentsDependencies;
  private readonly copies = new Turns();

  constructor(dependencies: VolumeContentsDependencies) {
    this.dependencies = dependencies;
  }

  /**
   * Fills an empty volume with the image's files at the target. Does nothing if the volume has files.
   * @param target the volume's mountpoint, or a directory below it
   * @param source the image's files, as a path of this host
   * @throws SkeinError `volume-not-filled`, or the signal's reason
   */
  async copyUp(name: string, target: string, source: string, signal: AbortSignal): Promise<void> {
    const { mountpoint } = await this.dependencies.inspect(name);
    // Two containers may start with the same new volume. The second one then finds it filled.
    const filled = await this.copies.run(name, () =>
      withPinnedPlace(mountpoint, target, (pinned) => fill(this.dependencies.clock, pinned, source, signal)),
    );
    if (filled === 'not-permitted') {
      this.dependencies.log.warn(
        { volume: name },
        'a volume stays empty, because it cannot be written to: the files of its image are missing there',
      );
    }
  }

  /** Gives the volume the files that a stack ships. */
  async receive(volume: LocalVolume, shipment: Shipment, signal: AbortSignal): Promise<void> {
    const { name, mountpoint, mirror } = volume;
    const source = mirror === undefined ? undefined : await this.dependencies.mirrors()?.sourceOf(volume);
    const kept = await this.copies.run(name, () =>
      receive(mountpoint, shipment, new Date(this.dependencies.clock.now()), signal, source),
    );
    if (kept.length > 0) {
      this.dependencies.log.warn(
        { volume: name, count: kept.length, paths: kept.slice(0, PATHS_IN_LOG) },
        'shipped files were not updated, because the application or its users may own them',
      );
    }
  }
}

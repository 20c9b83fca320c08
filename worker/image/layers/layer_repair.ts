// Finds layers that a release before 1.0.0 unpacked wrongly, and unpacks them again from their blobs, while containers run. This
// happens once, in the background, after an upgrade. A file lists the layers that are not checked yet.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../../shared/durable_file.ts';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { ContentStore } from '../store/content.ts';
import type { LayerRecord } from '../store/index_file.ts';
import type { LayerStore } from './layers.ts';
import { wasUnpackedWrongly } from './old_damage.ts';

export interface LayerRepairDependencies {
  readonly content: ContentStore;
  readonly layers: LayerStore;
  readonly log: Logger;
}

export interface LayerRepairOptions {
  readonly directory: string;
}

export class LayerRepair {
  private readonly dependencies: LayerRepairDependencies;
  private readonly path: string;
  private unchecked: readonly string[] = [];

  constructor(dependencies: LayerRepairDependencies, options: LayerRepairOptions) {
    this.dependencies = dependencies;
    this.path = join(options.directory, 'unchecked-layers.json');
  }

  /** Must be called before any layer is unpacked. Without a list, all layers are those of a release before 1.0.0. */
  async open(): Promise<void> {
    try {
      const names: unknown = JSON.parse(await readFile(this.path, 'utf8'));
      this.unchecked = Array.isArray(names) ? names.filter((name) => typeof name === 'string') : [];
    } catch (error) {
      // A damaged list is written again. Checking a layer twice does no harm.
      if (!hasErrno(error, 'ENOENT') && !(error instanceof SyntaxError)) {
        throw error;
      }
      await this.write(await this.dependencies.layers.names());
    }
  }

  /**
   * @param records the layers of all images
   * @param guard runs work during which no layer is removed
   */
  async run(
    records: readonly LayerRecord[],
    guard: (work: () => Promise<void>) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const { layers } = this.dependencies;
    const wanted = new Map(records.map((record) => [layers.nameOf(record.diffId), record]));
    for (const name of this.unchecked) {
      signal.throwIfAborted();
      const record = wanted.get(name);
      if (record !== undefined) {
        await guard(() => this.check(record, signal));
      }
      await this.write(this.unchecked.filter((other) => other !== name));
    }
  }

  private async check({ diffId, blob }: LayerRecord, signal: AbortSignal): Promise<void> {
    const { content, layers, log } = this.dependencies;
    const path = content.path(blob);
    try {
      if ((await layers.has(diffId)) && (await wasUnpackedWrongly(path, signal))) {
        await layers.replace(diffId, path, signal);
        log.info(
          { layer: diffId },
          'a layer was unpacked again, because an earlier release had done it wrongly',
        );
      }
    } catch (error) {
      if (signal.aborted || !(error instanceof SkeinError || hasErrno(error, 'ENOENT', 'ENOSPC'))) {
        throw error;
      }
      // The layer stays as it was.
      log.warn({ layer: diffId, error: errorMessage(error) }, 'cannot unpack a layer again');
    }
  }

  private async write(names: readonly string[]): Promise<void> {
    await writeDurably(this.path, JSON.stringify(names));
    this.unchecked = names;
  }
}

// How much room the unpacked layers take. Counting the files of a layer takes long, and a layer never changes: so each is
// counted once, and its size is kept on disk.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreFullDisk } from '../../kernel/files/full_disk.ts';
import { WorkQueue } from '../../../shared/async/work_queue.ts';
import { writeDurably } from '../../../shared/durable_file.ts';
import { treeSize } from '../../kernel/files/tree_size.ts';
import type { LayerStore } from './layers.ts';

const FILE = 'layer-sizes.json';

export class LayerSizes {
  private readonly layers: Pick<LayerStore, 'path'>;
  private readonly path: string;
  /** Two clients that ask at once do not count the same files twice. */
  private readonly turns = new WorkQueue();
  private known: Map<string, number> | undefined;

  constructor(layers: Pick<LayerStore, 'path'>, options: { readonly directory: string }) {
    this.layers = layers;
    this.path = join(options.directory, FILE);
  }

  /** Bytes of the files of each layer. */
  of(diffIds: Iterable<string>): Promise<ReadonlyMap<string, number>> {
    return this.turns.run(async () => {
      this.known ??= await readSizes(this.path);
      const { known } = this;
      const wanted = [...new Set(diffIds)];
      const missing = wanted.filter((diffId) => !known.has(diffId));
      for (const diffId of missing) {
        known.set(diffId, await treeSize(this.layers.path(diffId)));
      }
      if (missing.length > 0) {
        await writeDurably(this.path, JSON.stringify(Object.fromEntries(known))).catch(ignoreFullDisk);
      }
      return new Map(wanted.map((diffId) => [diffId, known.get(diffId) ?? 0]));
    });
  }

  /** Forgets all other layers. The file follows when the next layer is counted. */
  retain(diffIds: ReadonlySet<string>): void {
    for (const diffId of [...(this.known?.keys() ?? [])].filter((one) => !diffIds.has(one))) {
      this.known?.delete(diffId);
    }
  }
}

/** Without a file that can be read, all layers are counted again. */
async function readSizes(path: string): Promise<Map<string, number>> {
  try {
    const sizes: unknown = JSON.parse(await readFile(path, 'utf8'));
    const entries = Object.entries(Object(sizes));
    return new Map(
      entries.flatMap(([diffId, bytes]) => (typeof bytes === 'number' ? [[diffId, bytes]] : [])),
    );
  } catch {
    return new Map();
  }
}

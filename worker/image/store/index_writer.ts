// Writes the index of images, also on a full disk. Removing an image begins with a new index, so a spare file keeps room for
// one. Callers must take turns.
import { rm, writeFile } from 'node:fs/promises';
import { isDiskFull } from '../../kernel/files/full_disk.ts';
import { writeDurably } from '../../../shared/durable_file.ts';
import type { ImageIndex } from './index_file.ts';

/** The spare file grows in steps, so that most changes do not write it. */
const SPARE_STEP_BYTES = 64 * 1024;
/** It is written block by block, because ext4 may refuse a large write whole if its last block does not fit. */
const BLOCK_BYTES = 4096;

export class IndexWriter {
  readonly path: string;
  private spareBytes = 0;

  constructor(path: string) {
    this.path = path;
  }

  /** @param mayUseSpare false for additions, because they would use up the room that a removal needs */
  async write(index: ImageIndex, mayUseSpare: boolean): Promise<void> {
    const text = JSON.stringify(index);
    const spare = `${this.path}.spare`;
    try {
      await writeDurably(this.path, text);
    } catch (error) {
      if (!mayUseSpare || !isDiskFull(error)) {
        throw error;
      }
      this.spareBytes = 0;
      await rm(spare, { force: true });
      await writeDurably(this.path, text);
    }
    const wanted = (Math.ceil(text.length / SPARE_STEP_BYTES) + 1) * SPARE_STEP_BYTES;
    if (this.spareBytes < wanted) {
      const blocks = Array<Buffer>(wanted / BLOCK_BYTES).fill(Buffer.alloc(BLOCK_BYTES, 1));
      // Without room for it now, the next change tries again.
      this.spareBytes = await writeFile(spare, blocks, { mode: 0o600 }).then(
        () => wanted,
        () => 0,
      );
    }
  }
}

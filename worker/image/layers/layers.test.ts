import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ARCHIVE_END, padding, tarEntry, writeHeader } from '../../../shared/formats/tar/writer.ts';
import { digestOf } from '../store/content.ts';
import { LayerStore } from './layers.ts';
import { unpackBlob } from './unpack.ts';

const { signal } = new AbortController();

describe('layers', () => {
  let directory: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'skt-layers-'));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  /** A layer with one file, whose content is its name. */
  function layerOf(name: string) {
    const header = writeHeader(tarEntry({ type: 'file', name, size: name.length }));
    const bytes = Buffer.concat([header, Buffer.from(name), padding(name.length), ARCHIVE_END]);
    const blob = join(directory, `${name}.tar`);
    writeFileSync(blob, bytes);
    return { name, diffId: digestOf(bytes), blob };
  }

  it('that images share are unpacked once, even if the images are pulled at the same time', async () => {
    const unpacked: string[] = [];
    const store = new LayerStore(directory, (blob, root, ending) => {
      unpacked.push(blob);
      return unpackBlob(blob, root, ending);
    });
    await store.open();
    const layers = [layerOf('base'), layerOf('middle'), layerOf('top')];
    const image = async () => {
      for (const { diffId, blob } of layers) {
        await store.ensure(diffId, blob, signal);
      }
    };
    await Promise.all([image(), image(), image()]);
    expect(unpacked).toEqual(layers.map(({ blob }) => blob));
    for (const { name, diffId } of layers) {
      expect(readFileSync(join(store.path(diffId), name), 'utf8')).toBe(name);
    }
  });
});

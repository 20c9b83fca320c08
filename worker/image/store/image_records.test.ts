import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseReference } from '../../../shared/image_reference.ts';
import { silentLogger } from '../../../shared/log.ts';
import { ContentStore, digestOf } from './content.ts';
import { parseImageConfig } from '../documents.ts';
import { ImageRecords } from './image_records.ts';
import { LayerStore } from '../layers/layers.ts';
import { type Clock, systemClock } from '../../../shared/clock.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';

/** An image of one layer, whose blob is also the config. */
const LAYER = digestOf(Buffer.from('layer'));
const CONFIG = Buffer.from(JSON.stringify({ rootfs: { type: 'layers', diff_ids: [LAYER] } }));
const ID = digestOf(CONFIG);

const REMOVAL = { force: false, isRunning: () => false };

/** Deletes only when the test allows it. */
class SlowContent extends ContentStore {
  deletions = 0;
  allowed: Promise<void> = Promise.resolve();

  override async remove(digest: string): Promise<void> {
    this.deletions += 1;
    await this.allowed;
    await super.remove(digest);
  }
}

describe('the parts of an image', () => {
  let directory: string;
  let content: SlowContent;
  let layers: LayerStore;
  let records: ImageRecords;

  async function openRecords(clock: Clock = systemClock): Promise<ImageRecords> {
    const opened = new ImageRecords({ content, layers, clock, log: silentLogger }, { directory });
    await opened.open();
    return opened;
  }

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-records-'));
    content = new SlowContent(directory);
    await content.open();
    layers = new LayerStore(directory);
    await layers.open();
    records = await openRecords();
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  /** Adds the image as a pull does, which does not fetch existing parts again. */
  const bring = () =>
    records.addition(async () => {
      if (!(await content.has(ID))) {
        await content.put(CONFIG);
      }
      mkdirSync(layers.path(LAYER), { recursive: true });
      const layer = { diffId: LAYER, blob: ID, mediaType: '' };
      const record = { id: ID, layers: [layer], manifest: ID, sizeBytes: CONFIG.length };
      return records.add({ record, config: parseImageConfig(CONFIG, 'the config') }, [
        parseReference('web:1'),
      ]);
    });

  it('are complete if it is pulled again during its removal', async () => {
    await bring();
    let allow: () => void = () => undefined;
    content.allowed = new Promise((resolve) => {
      allow = resolve;
    });
    const removed = records.remove('web:1', REMOVAL);
    await expect.poll(() => content.deletions, { interval: 1 }).toBe(1);
    const again = bring();
    allow();
    await Promise.all([removed, again]);
    expect((await openRecords()).find('web:1')?.id).toBe(ID);
  });

  it('are deleted only after a running pull that may need them', async () => {
    await bring();
    await records.addition(async () => {
      await records.remove('web:1', REMOVAL);
      expect(await content.list()).toEqual([ID]);
    });
    expect(await content.list()).toEqual([]);
  });

  it('are read after a step of a build only if a removal has waited for it', async () => {
    await bring();
    const list = vi.spyOn(content, 'list');
    const step = (work: () => Promise<unknown>) => records.addition(work, () => true);
    await step(async () => undefined);
    expect(list).not.toHaveBeenCalled();
    await step(() => records.remove('web:1', REMOVAL));
    expect(await content.list()).toEqual([]);
  });

  it.each([
    ['missing', () => rmSync(content.path(ID))],
    ['damaged', () => writeFileSync(content.path(ID), 'x')],
  ])('do not stop skeind from starting if the config is %s', async (_how, harm) => {
    await bring();
    await records.hold(ID, 'task1');
    harm();
    records = await openRecords();
    expect([records.list(), records.find('web:1'), records.find(ID)]).toEqual([[], undefined, undefined]);
    // The task may run on.
    expect(existsSync(layers.path(LAYER))).toBe(true);
    await bring();
    expect((await openRecords()).find('web:1')?.id).toBe(ID);
  });

  it('are deleted when the damaged config of an unused image is first read', async () => {
    await bring();
    writeFileSync(content.path(ID), 'x');
    records = await openRecords();
    expect([records.find('web:1'), records.list()]).toEqual([undefined, []]);
    await expect.poll(() => existsSync(layers.path(LAYER))).toBe(false);
    await bring();
    expect((await openRecords()).find('web:1')?.id).toBe(ID);
  });

  it('are held for a plain container without a write of the index, but for a task with one', async () => {
    const container = 'c'.repeat(64);
    await bring();
    await records.hold(ID, container);
    expect([records.heldBy(container)?.id, (await openRecords()).heldBy(container)]).toEqual([ID, undefined]);
    await records.hold(ID, 'task1');
    expect(Object.keys((await openRecords()).current.holds)).toEqual([container, 'task1']);
  });

  it('count as used when a plain container lets go of them after a long time', async () => {
    const clock = new VirtualClock(Date.now());
    records = await openRecords(clock);
    await bring();
    await records.hold(ID, 'c'.repeat(64));
    await clock.advance(3_600_000);
    await records.release('c'.repeat(64));
    expect((await openRecords()).current.imageNotes[ID]?.at).toBe(clock.now());
  });

  it('are deleted after the last holder if the config is lost', async () => {
    await bring();
    await records.hold(ID, 'task1');
    rmSync(content.path(ID));
    records = await openRecords();
    await records.release('task1');
    expect(existsSync(layers.path(LAYER))).toBe(false);
  });
});

// A container replaces a folder of a volume by a link while skeind works there.
import {
  closeSync,
  lstatSync,
  openSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock as clock } from '../../shared/clock.ts';
import { TreePacker } from '../../shared/file_tree/tree_packer.ts';
import { silentLogger as log } from '../../shared/log.ts';
import { folderWithMarker, swapCommand, swapForLink, wrapProgram } from '../../test/support/link_swap.ts';
import type { LocalVolume } from './api.ts';
import { LocalVolumes } from './local_volumes.ts';
import { stateOf } from './shipped/file_states.ts';

const afterOpen = vi.hoisted(() => vi.fn());
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  const open: typeof real.open = (...args) => real.open(...args).finally(afterOpen);
  return { ...real, open };
});

const never = new AbortController().signal;

describe.runIf(process.getuid?.() === 0)('a link that appears in a volume', () => {
  let root: string;
  let volumes: LocalVolumes;
  let volume: LocalVolume;
  let outside: string;
  let image: string;
  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    volumes = new LocalVolumes({ clock, log }, { root });
    volume = await volumes.create({ name: 'v', labels: {}, options: {} });
    outside = folderWithMarker(join(root, 'outside'), 'of the host');
    image = folderWithMarker(join(root, 'image'), 'image');
    return () => rmSync(root, { recursive: true });
  });

  const copy = () => join(volume.mountpoint, `.skein-copying-${hostname()}`);
  const fill = (target = volume.mountpoint) => volumes.contents.copyUp('v', target, image, never);
  const markerOf = (folder: string) => readFileSync(join(folder, 'marker'), 'utf8');

  it('does not lead the copy of the image out of it', async () => {
    // With the slash, cp takes the link for the folder, as it does with one that appears after its own check.
    wrapProgram(root, 'cp', `${swapCommand(copy(), outside)}; exec $real "$1" "$2" "$3" "$4" "$5/"`);
    await expect(fill()).rejects.toThrow('symbolic links');
    expect(markerOf(outside)).toBe('of the host');
  });

  it('does not move files of the host into it after the copy', async () => {
    wrapProgram(root, 'cp', `$real "$@"; ${swapCommand(copy(), outside)}; rm -r '${copy()}.old'`);
    await expect(fill()).rejects.toThrow('ELOOP');
    expect([markerOf(outside), readdirSync(volume.mountpoint)]).toEqual(['of the host', []]);
  });

  it('does not change which subpath is filled', async () => {
    const sub = join(volume.mountpoint, 'sub');
    mkdirSync(sub);
    wrapProgram(root, 'cp', `${swapCommand(sub, outside)}; exec $real "$@"`);
    await fill(sub);
    expect([markerOf(`${sub}.old`), readdirSync(outside)]).toEqual(['image', ['marker']]);
    await expect(fill(sub)).rejects.toThrow('replaced by a link');
  });

  it('adds no file of the host to its size', async () => {
    const sub = folderWithMarker(join(volume.mountpoint, 'sub'), 'x');
    const { signal } = new AbortController();
    // The second check comes between the list of the folder and the sizes of its files.
    vi.spyOn(signal, 'throwIfAborted')
      .mockImplementationOnce(() => undefined)
      .mockImplementationOnce(() => swapForLink(sub, outside));
    expect(await volumes.sizeOf(volume, signal)).toBe(0);
    expect(statSync(sub).ino).toBe(statSync(outside).ino);
  });

  it('is left out of an archive if it replaces a listed file', () => {
    const file = join(folderWithMarker(volume.mountpoint, 'inside'), 'marker');
    const listed = lstatSync(file, { bigint: true });
    swapForLink(file, join(outside, 'marker'));
    const [packer, parent] = [new TreePacker(), openSync(volume.mountpoint, 'r')];
    const chunks = [...packer.addOne(parent, 'marker', 'marker', listed), ...packer.finish()];
    closeSync(parent);
    expect(Buffer.concat(chunks).includes('marker')).toBe(false);
  });

  it('does not change which shipped file is read', async () => {
    const file = join(folderWithMarker(volume.mountpoint, 'shipped'), 'marker');
    const before = await stateOf(Buffer.from(file));
    afterOpen.mockImplementationOnce(() => swapForLink(file, join(outside, 'marker')));
    expect(await stateOf(Buffer.from(file))).toEqual(before);
    expect(markerOf(volume.mountpoint)).toBe('of the host');
  });
});

// A container replaces a folder of a volume by a link while a backup reads it.
import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { systemClock as clock } from '../../shared/clock.ts';
import { folderWithMarker, swapCommand, wrapProgram } from '../../test/support/link_swap.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { Restic } from './restic.ts';
import { saveFiles } from './save_files.ts';
import { MountPlaces } from './writers.ts';

const SUMMARY = `echo '{"message_type":"summary","snapshot_id":"${'a'.repeat(64)}"}'`;

describe.runIf(process.getuid?.() === 0)('a link that appears during a backup', () => {
  let root: string;
  let sub: string;
  let outside: string;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    sub = folderWithMarker(join(root, 'volume', 'sub'), 'inside');
    outside = folderWithMarker(join(root, 'outside'), 'outside');
    wrapProgram(root, 'sync', 'exit');
    return () => rmSync(root, { recursive: true });
  });

  function save(): Promise<number> {
    const runtime = { list: () => [], onExit: () => () => undefined } as unknown as ContainerRuntime;
    const restic = new Restic(
      { clock },
      { cache: join(root, 'cache'), keys: join(root, 'keys') },
      {
        repository: join(root, 'repository'),
        environment: { RESTIC_PASSWORD: 'sesame' },
        sshKey: '',
        knownHosts: '',
        caCert: '',
      },
    );
    const backup = {
      data: [{ path: join(root, 'volume'), isVolume: true }],
      parent: '',
      omitted: { folders: [], files: [], keyIds: [] },
      draftTags: [],
      nextTags: () => [],
      maxPauseMs: 300_000,
    };
    const work = { signal: new AbortController().signal, onProgress: () => undefined };
    return saveFiles({ clock, runtime, restic, places: new MountPlaces({ clock }) }, backup, work);
  }

  it('does not give restic a file of the host, in either pass', async () => {
    const read = `cat '${sub}/marker' >> '${root}/read' 2>/dev/null`;
    wrapProgram(root, 'restic', `${read}; ${swapCommand(sub, outside)}; ${read}; ${SUMMARY}`);
    await save();
    expect(readFileSync(join(root, 'read'), 'utf8')).toBe('inside');
  });

  it('does not change the times of a file of the host', async () => {
    utimesSync(join(outside, 'marker'), 1, 1);
    wrapProgram(root, 'restic', `echo new > '${sub}/marker'; ${SUMMARY}`);
    wrapProgram(root, 'touch', `${swapCommand(sub, outside)}; exec $real "$@"`);
    await expect(save()).rejects.toThrow('symbolic links');
    expect(statSync(join(outside, 'marker')).atimeMs).toBe(1_000);
  });
});

import { mkdirSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { Restic } from './restic.ts';
import { saveFiles } from './save_files.ts';
import { MountPlaces } from './writers.ts';

vi.mock('../volume/tool.ts', () => ({ runTool: async () => '' }));

it('a writer resumes when the leader goes away during the second pass', async () => {
  const call = new AbortController();
  const steps: string[] = [];
  const hold = async () => {
    steps.push('pause');
    return { release: async () => steps.push('resume') };
  };
  const runtime = {
    list: () => [{ id: 'db', phase: 'running', mounts: [{ source: '/not/there', readOnly: false }] }],
    onExit: () => () => undefined,
    living: { hold },
  } as unknown as ContainerRuntime;
  const backup: Restic['backup'] = async (_source, tags, { signal }) => {
    steps.push(...tags);
    if (tags.includes('first')) {
      return 'draft';
    }
    call.abort(new Error('gone'));
    return untilAborted(new Promise(() => undefined), signal);
  };
  const saved = saveFiles(
    { clock, runtime, restic: { backup } as Restic, places: new MountPlaces({ clock }) },
    {
      data: [{ path: '/not/there', isVolume: true }],
      parent: '',
      omitted: { folders: [], files: [], keyIds: [] },
      draftTags: ['first'],
      nextTags: () => ['second'],
      maxPauseMs: 300_000,
    },
    { signal: call.signal, onProgress: () => undefined },
  );
  await expect(saved).rejects.toThrow('gone');
  expect(steps).toEqual(['first', 'pause', 'second', 'resume']);
});

/** @param onPass runs in each second pass, and may start a writer */
function savedBeside(steps: string[], onPass: (startWriter: () => void) => void): Promise<number> {
  const containers: object[] = [];
  const startWriter = () => {
    const mounts = [{ source: '/not/there', readOnly: false }];
    containers.push({ id: `db${containers.length}`, phase: 'running', mounts });
  };
  const hold = async (id: string) => {
    steps.push(`pause ${id}`);
    return { release: async () => undefined, isUnbroken: async () => true };
  };
  const runtime = {
    list: () => containers,
    onExit: () => () => undefined,
    living: { hold },
  } as unknown as ContainerRuntime;
  const backup: Restic['backup'] = async (_source, tags) => {
    if (steps.push(...tags) > 1) {
      onPass(startWriter);
    }
    return 'snapshot';
  };
  let keys = 0;
  return saveFiles(
    { clock, runtime, restic: { backup } as Restic, places: new MountPlaces({ clock }) },
    {
      data: [{ path: '/not/there', isVolume: true }],
      parent: '',
      omitted: { folders: [], files: [], keyIds: [] },
      draftTags: ['draft'],
      nextTags: () => [`part ${++keys}`],
      maxPauseMs: 300_000,
    },
    { signal: new AbortController().signal, onProgress: () => undefined },
  );
}

it('a second pass that fails beside a writer that has just started is repeated', async () => {
  const steps: string[] = [];
  await savedBeside(steps, (startWriter) => {
    if (steps.at(-1) === 'part 1') {
      startWriter();
      throw new Error('a file has vanished');
    }
  });
  expect(steps).toEqual(['draft', 'part 1', 'pause db0', 'part 2']);
});

it('a second pass that fails while nothing writes fails the backup', async () => {
  const steps: string[] = [];
  const saved = savedBeside(steps, () => {
    throw new Error('a file cannot be read');
  });
  await expect(saved).rejects.toThrow('a file cannot be read');
  expect(steps).toEqual(['draft', 'part 1']);
});

it('a second pass that fails beside a new writer each time never counts as saved', async () => {
  const saved = savedBeside([], (startWriter) => {
    startWriter();
    throw new Error('a file has vanished');
  });
  await expect(saved).rejects.toThrow('started or stopped in each of 3 tries');
});

const HOUR_MS = 3_600_000;
type Change = (folder: string, onMissedFiles: () => void) => void;

/** @param aheadMs how far this host's clock is ahead of the times of the files */
async function passesOf(change: Change, aheadMs: number): Promise<readonly string[]> {
  const path = mkdtempSync(join(tmpdir(), 'skt-save-'));
  onTestFinished(() => rmSync(path, { recursive: true }));
  mkdirSync(join(path, 'db'));
  writeFileSync(join(path, 'db', 'rows'), 'old');
  utimesSync(join(path, 'db', 'rows'), 1, 1);
  const steps: string[] = [];
  const hold = async () => {
    steps.push('pause');
    return { release: async () => undefined, isUnbroken: async () => true };
  };
  const runtime = {
    list: () => [{ id: 'db', phase: 'running', mounts: [{ source: path, readOnly: false }] }],
    onExit: () => () => undefined,
    living: { hold },
  } as unknown as ContainerRuntime;
  const backup: Restic['backup'] = async (source, tags) => {
    if (steps.push(...tags) === 1 && 'paths' in source) {
      change(join(path, 'db'), source.onMissedFiles ?? expect.unreachable);
    }
    return 'snapshot';
  };
  let keys = 0;
  await saveFiles(
    {
      clock: Object.assign(Object.create(clock), { now: () => clock.now() + aheadMs }),
      runtime,
      restic: { backup } as Restic,
      places: new MountPlaces({ clock }),
    },
    {
      data: [{ path, isVolume: true }],
      parent: '',
      omitted: { folders: [], files: [], keyIds: [] },
      draftTags: ['draft'],
      nextTags: () => [`part ${++keys}`],
      maxPauseMs: 300_000,
    },
    { signal: new AbortController().signal, onProgress: () => undefined },
  );
  return steps;
}

it('files at rest take one pass and no pause', async () => {
  expect(await passesOf(() => undefined, HOUR_MS)).toEqual(['part 1']);
});

it('files that were just written take a second pass, although no time changes', async () => {
  expect(await passesOf(() => undefined, -HOUR_MS)).toEqual(['draft', 'pause', 'part 1']);
});

it.each<[string, Change]>([
  ['a write of the same size', (folder) => writeFileSync(join(folder, 'rows'), 'new')],
  ['a new file', (folder) => writeFileSync(join(folder, 'more'), '')],
  ['a removal', (folder) => rmSync(join(folder, 'rows'))],
  ['a new name', (folder) => renameSync(join(folder, 'rows'), join(folder, 'cols'))],
  ['a file that restic cannot read', (_folder, onMissedFiles) => onMissedFiles()],
])('%s spoils the first pass, also on a file server whose clock is behind', async (_what, change) => {
  expect(await passesOf(change, HOUR_MS)).toEqual(['part 1', 'pause', 'part 2']);
});

import { expect, it, vi } from 'vitest';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { systemClock as clock } from '../../shared/clock.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import type { Restic } from './restic.ts';
import { saveFiles } from './save_files.ts';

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
    { clock, runtime, restic: { backup } as Restic },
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

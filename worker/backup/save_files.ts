// Saves folders as they are at one moment. A first pass runs beside their writers, and a second one while they are paused.
// If no file has changed around the first pass, that one is enough.
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import type { Clock } from '../../shared/clock.ts';
import { isSystemPath } from '../../shared/model/volumes/storage.ts';
import { withLinklessView } from '../kernel/mounts/linkless.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { runTool } from '../volume/tool.ts';
import { backupFailed } from './errors.ts';
import { type Folders, markChanged, restingState, TOOL_MS } from './folder_state.ts';
import type { Omitted, Restic, Work } from './restic.ts';
import { STALL_MS } from './stall.ts';
import {
  type DataPath,
  isWithin,
  type MountPlaces,
  runningOf,
  withWritersPaused,
  writersAmong,
} from './writers.ts';

/** A writer that restarts spoils a pause. */
const MAX_PAUSES = 3;
/** Some file systems keep whole seconds. */
const TIME_STEP_MS = 1_000;

export interface FileBackup {
  readonly data: readonly DataPath[];
  /** The last good snapshot of these folders, or empty. */
  readonly parent: string;
  readonly omitted: Omitted;
  readonly draftTags: readonly string[];
  /** Each try has other tags, so that a spoilt one is never taken for the good one. */
  readonly nextTags: () => readonly string[];
  readonly maxPauseMs: number;
}

interface Dependencies {
  readonly clock: Clock;
  readonly runtime: ContainerRuntime;
  readonly restic: Restic;
  readonly places: MountPlaces;
}

/** @returns how long writers were paused, ms */
export function saveFiles(dependencies: Dependencies, backup: FileBackup, work: Work): Promise<number> {
  const all = [...new Set(backup.data.map(({ path }) => path))];
  const paths = all.filter((path) => !all.some((other) => other !== path && isWithin(path, other)));
  // restic and touch work by path. They need the links in the system's own folders.
  const linkless = backup.data.filter(({ path, isVolume }) => isVolume || !isSystemPath(path));
  return withLinklessView(
    linkless.map(({ path }) => path),
    work.signal,
    (view) => saveTwice(dependencies, backup, { paths, view }, work),
  );
}

async function saveTwice(
  { clock, runtime, restic, places }: Dependencies,
  { data, parent, omitted, draftTags, nextTags, maxPauseMs }: FileBackup,
  folders: Folders,
  work: Work,
): Promise<number> {
  const since = clock.now() - TIME_STEP_MS;
  // After this, the next write to a mapped page changes the times of its file.
  await runTool(clock, ['sync', '--file-system', ...folders.paths], {
    timeoutMs: TOOL_MS,
    signal: work.signal,
  });
  const before = await restingState(clock, folders, since, work.signal);
  let hasMissedFiles = false;
  const onMissedFiles = () => {
    hasMissedFiles = true;
  };
  const firstTags = before === undefined ? draftTags : nextTags();
  const draft = await restic.backup({ ...folders, parent, omitted, onMissedFiles }, firstTags, work);
  const mayBeWhole = before !== undefined && !hasMissedFiles;
  if (mayBeWhole && before === (await restingState(clock, folders, since, work.signal))) {
    return 0;
  }
  const late = () =>
    backupFailed(
      `the second pass took more than ${maxPauseMs / 1_000} s: raise --max-pause, or use a dump command`,
    );
  for (let tries = 0; tries < MAX_PAUSES; tries += 1) {
    const pausedAt = clock.monotonic();
    const writers = await untilAborted(writersAmong(runningOf(runtime), data, places), work.signal);
    const isStill = await withTimeLimit({ clock, limitMs: maxPauseMs, signal: work.signal, late }, (signal) =>
      withWritersPaused(runtime, data, { clock, limitMs: maxPauseMs, signal, places }, async () => {
        const onProgress = (text: string) => work.onProgress(`second pass, ${text}`);
        await markChanged(clock, folders, since, signal);
        const source = {
          ...folders,
          parent: draft,
          omitted,
          ...(writers.length > 0 && { stallMs: STALL_MS }),
        };
        await restic.backup(source, nextTags(), { signal, onProgress });
        await markChanged(clock, folders, since, signal);
      }),
    );
    if (isStill) {
      return writers.length === 0 ? 0 : clock.monotonic() - pausedAt;
    }
  }
  throw backupFailed(`a container that writes the data started or stopped in each of ${MAX_PAUSES} tries`);
}

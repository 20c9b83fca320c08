// Pauses a container while its files are read, so that they fit together. A mark in its run-time directory lets the next skeind
// resume the container if this one is killed meanwhile.
import { access, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { PlainContainer } from '../plain_container/plain_container.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';

const OTHER_STATES = [
  'container-not-running',
  'container-restarting',
  'container-paused',
  'container-not-paused',
];

function markOf(runtime: ContainerRuntime, id: string): string {
  return join(runtime.runDirectory(id), 'paused-for-reading');
}

/** Does not pause a container that is stopped or paused. */
export async function* whilePaused(
  runtime: ContainerRuntime,
  plain: PlainContainer,
  files: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  if (plain.view().status !== 'running') {
    yield* files;
    return;
  }
  const mark = markOf(runtime, plain.id);
  let isPaused = false;
  try {
    try {
      await writeFile(mark, '', { mode: 0o600 });
      await plain.pause();
      isPaused = true;
    } catch (error) {
      ignoreOtherState(error);
    }
    yield* files;
  } finally {
    if (isPaused) {
      await plain.resume().catch(ignoreOtherState);
    }
    await rm(mark, { force: true });
  }
}

/** The container may end at any moment, and other clients may pause or resume it. */
function ignoreOtherState(error: unknown): void {
  if (!hasErrno(error, 'ENOENT') && !(error instanceof SkeinError && OTHER_STATES.includes(error.code))) {
    throw error;
  }
}

/** At the start of skeind. */
export async function resumeLeft(runtime: ContainerRuntime): Promise<void> {
  for (const { id } of runtime.list().filter((one) => runtime.get(one.id)?.isPaused === true)) {
    const mark = markOf(runtime, id);
    const isMarked = await access(mark).then(
      () => true,
      () => false,
    );
    if (isMarked) {
      await runtime.living.resume(id);
      await rm(mark, { force: true });
    }
  }
}

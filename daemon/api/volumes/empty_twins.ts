// Keeps a plain container from silently using other files than the services do, because their data has its home on another
// node. Without a leader that answers, the container is made as Docker would make it.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import { type DataHome, MAX_LOCATED } from '../../../shared/protocol/data.ts';
import { sourceOf } from '../../../shared/task_data.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { NodeBackend } from '../backend.ts';

/** A leader answers from memory. During an election, a container must still start soon. */
const ANSWER_MS = 3_000;

/** @returns warnings @throws SkeinError `empty-twin` if the container would make such a volume */
export async function checkTwins(
  { node, volumes }: { readonly node: NodeBackend; readonly volumes: LocalVolumes },
  mounts: readonly Mount[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const sources = mounts.map(sourceOf).filter((source) => source !== undefined);
  const names = sources.filter(({ isShared }) => !isShared).map(({ name }) => name);
  const homes = await homesElsewhere(node, [...new Set(names)], signal);
  for (const { name, fact } of homes) {
    if (!isFolder(name) && !(await volumes.list()).some((volume) => volume.name === name)) {
      const message = `${fact}, so it would be empty here: run the container there, or use \`skein exec\` in a replica. For a separate volume of that name, run \`skein volume create ${name}\` first`;
      throw new SkeinError('conflict', 'empty-twin', message);
    }
  }
  return homes.map(({ fact }) => `${fact}. This container gets the separate one of this node`);
}

/** Those of the names that have a home, and not on this node. */
export async function homesElsewhere(
  node: NodeBackend,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly { readonly name: string; readonly fact: string }[]> {
  if (names.length === 0) {
    return [];
  }
  const homes = await withTimeLimit({ clock: systemClock, limitMs: ANSWER_MS, signal }, (limited) =>
    node.homesOf(names.slice(0, MAX_LOCATED), limited),
  ).catch((): readonly DataHome[] => []);
  const { nodeId } = node.status();
  return names
    .map((name) => ({ name, own: homes.filter((home) => home.name === name) }))
    .filter(({ own }) => own.length > 0 && own.every((home) => home.nodeId !== nodeId))
    .map(({ name, own }) => ({
      name,
      fact: `${dataText(name)} has its home on ${own.map(({ hostname }) => hostname).join(' and ')}`,
    }));
}

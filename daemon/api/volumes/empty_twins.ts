// Keeps a plain container from silently using other files than the services do, because their data has its home on another
// node, or a plugin has it there. Without a leader that answers, the container is made as Docker would make it.
import { poll } from '../../../shared/async/poll.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Mount } from '../../../shared/model/container.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import { pluginOf } from '../../../shared/model/volumes/volume_options.ts';
import { type DataHome, MAX_LOCATED } from '../../../shared/protocol/data.ts';
import { sourceOf } from '../../../shared/task_data.ts';
import type { LocalVolume } from '../../../worker/volume/api.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { NodeBackend } from '../backend.ts';

/** A leader answers from memory. During an election, a container must still start soon. */
const ANSWER_MS = 3_000;
/** A node reports a new volume after a tenth of a second. The limit leaves time for an election. */
const REPORT_WAIT = { everyMs: 50, limitMs: 5_000 };

interface Elsewhere {
  readonly name: string;
  readonly fact: string;
  readonly plugin: string | undefined;
}

/** @returns warnings @throws SkeinError `empty-twin` if the container would make such a volume */
export async function checkTwins(
  { node, volumes }: { readonly node: NodeBackend; readonly volumes: LocalVolumes },
  mounts: readonly Mount[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const sources = mounts.map(sourceOf).filter((source) => source !== undefined);
  const names = sources.filter(({ isShared }) => !isShared).map(({ name }) => name);
  const homes = await homesElsewhere(node, [...new Set(names)], signal);
  if (homes.some(({ plugin }) => plugin !== undefined)) {
    await volumes.plugins.refresh();
  }
  const own = homes.length === 0 ? [] : await volumes.list();
  const ownOf = (name: string) => own.find((volume) => volume.name === name);
  for (const { name, fact } of homes) {
    if (!isFolder(name) && ownOf(name) === undefined) {
      const message = `${fact}, so it would be empty here: run the container there, or use \`skein exec\` in a replica. For a separate volume of that name, run \`skein volume create ${name}\` first`;
      throw new SkeinError('conflict', 'empty-twin', message);
    }
  }
  return homes
    .filter((home) => isSeparate(home, ownOf(home.name)))
    .map(({ fact }) => `${fact}. This container gets the separate one of this node`);
}

/** Waits until the leader knows a plugin's new volume, because the next command may mount it without naming the plugin. */
export async function awaitReport(
  node: NodeBackend,
  { name, driver }: Pick<LocalVolume, 'name' | 'driver'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (pluginOf(driver) === undefined || node.status().state === 'inactive') {
    return [];
  }
  const isKnown = await poll(
    { ...REPORT_WAIT, clock: systemClock, signal },
    async () => (await askLeader(node, [name], signal)).length > 0 || undefined,
  );
  return isKnown
    ? []
    : [`the leader does not know volume ${name} yet: name the driver ${driver} where a service mounts it`];
}

export async function twinWarnings(
  node: NodeBackend,
  volume: LocalVolume,
  signal: AbortSignal,
): Promise<readonly string[]> {
  return (await homesElsewhere(node, [volume.name], signal))
    .filter((home) => isSeparate(home, volume))
    .map(({ fact }) => `${fact}. This is a separate volume`);
}

function isSeparate({ plugin }: Elsewhere, own: LocalVolume | undefined): boolean {
  return plugin === undefined || plugin !== own?.driver;
}

/** Those of the names that have a home or a plugin, and not on this node. */
async function homesElsewhere(
  node: NodeBackend,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly Elsewhere[]> {
  const homes = names.length === 0 ? [] : await askLeader(node, names, signal);
  const { nodeId } = node.status();
  return names
    .map((name) => ({ name, own: homes.filter((home) => home.name === name) }))
    .filter(({ own }) => own.length > 0 && own.every((home) => home.nodeId !== nodeId))
    .map(({ name, own }) => {
      const plugin = own[0]?.plugin;
      const verb = plugin === undefined ? 'has its home' : `is kept by the plugin ${plugin}`;
      const hosts = own.map(({ hostname }) => hostname).join(' and ');
      return { name, plugin, fact: `${dataText(name)} ${verb} on ${hosts}` };
    });
}

function askLeader(
  node: NodeBackend,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly DataHome[]> {
  return withTimeLimit({ clock: systemClock, limitMs: ANSWER_MS, signal }, (limited) =>
    node.homesOf(names.slice(0, MAX_LOCATED), limited),
  ).catch(() => []);
}

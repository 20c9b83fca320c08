// Removes a volume that a client names. A plugin deletes the data for all nodes, so the leader is asked first.
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { pluginOf } from '../../../shared/model/volumes/volume_options.ts';
import { volumeInUse } from '../../../worker/volume/errors.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { NodeBackend } from '../backend.ts';

/** Long enough for an election. */
const ANSWER_MS = 10_000;
const OF_ABSENT_PLUGIN = ['volume-driver-missing', 'plugin-away', 'plugin-timeout'];

/**
 * @param force if the plugin is away, only this node's record goes
 * @throws SkeinError `volume-not-found`, `volume-in-use`, `volume-use-unknown`, or a plugin's error
 */
export async function removeVolume(
  { node, volumes }: { readonly node: NodeBackend; readonly volumes: LocalVolumes },
  name: string,
  { force, signal }: { readonly force: boolean; readonly signal: AbortSignal },
): Promise<void> {
  if (pluginOf((await volumes.inspect(name)).driver) !== undefined) {
    const isMounted = await withTimeLimit({ clock: systemClock, limitMs: ANSWER_MS, signal }, (limited) =>
      node.isMounted(name, limited),
    ).catch(() => undefined);
    if (isMounted === undefined) {
      const message = `remove ${name}: other nodes may use this volume of a plugin: try again when a leader of skein 1.2.0 or later answers`;
      throw new SkeinError('unavailable', 'volume-use-unknown', message);
    }
    if (isMounted) {
      throw volumeInUse(name, ['a service mounts it, and its plugin may delete it for all nodes']);
    }
  }
  await volumes.remove(name).catch((error: unknown) => {
    const isAbsent = error instanceof SkeinError && OF_ABSENT_PLUGIN.includes(error.code);
    return force && isAbsent ? volumes.forget(name) : Promise.reject(error);
  });
}

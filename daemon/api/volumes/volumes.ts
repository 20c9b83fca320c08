// /volumes: the volumes of this node. /skein/node/volumes has the same calls, and a manager forwards those to `?node=`.
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import { LOCAL_DRIVER } from '../../../shared/model/volumes/volume_options.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import { isKept } from '../../../worker/volume/marks/kept.ts';
import { judgeNewVolume } from '../access/intents.ts';
import type { ClusterBackend } from '../backend.ts';
import { awaitReport, twinWarnings } from './empty_twins.ts';
import { refuseMirrorLabel } from './mirrors.ts';
import { readVolume, writeVolume } from './json/volume.ts';
import { pruneUnneeded } from './prune_volumes.ts';
import { removeVolume } from './remove_volume.ts';
import { body, callContext, parameter, Query } from '../request.ts';
import type { RouteTools } from '../route_group.ts';
import { isOlderApi } from '../version.ts';
import { listTest, pruneTest } from './volume_filter.ts';

/** As Docker names a volume that nobody gave a name. */
const NAME_BYTES = 32;

export interface VolumeBackend extends ClusterBackend {
  readonly volumes: LocalVolumes;
}

export function volumeRoutes(
  app: FastifyInstance,
  { volumes, node }: VolumeBackend,
  { random }: RouteTools,
): void {
  app.get('/volumes', async (request) => {
    const isShown = listTest(
      new Query(request).filters(),
      (volume) =>
        volumes.holdersOf(volume.name).length > 0 || isKept(volume) || volume.driver !== LOCAL_DRIVER,
    );
    await volumes.plugins.refresh();
    return { Volumes: (await volumes.list()).filter(isShown).map(writeVolume), Warnings: [] };
  });
  app.post('/volumes/create', async (request, reply) => {
    const asked = readVolume(body(request, 'VolumeCreateOptions'), () =>
      Buffer.from(random.bytes(NAME_BYTES)).toString('hex'),
    );
    refuseMirrorLabel(asked.name, asked.labels);
    await judgeNewVolume(node, reply, asked, () => volumes.find(asked.name));
    const made = await volumes.create(asked);
    const { signal } = callContext(reply);
    const unreported = await awaitReport(node, made, signal);
    // Docker's answer has no warnings, so only a client that asks gets them.
    const Warnings = new Query(request).boolean('warnings')
      ? [...unreported, ...(await twinWarnings(node, made, signal))]
      : [];
    return reply.code(201).send({ ...writeVolume(made), ...(Warnings.length > 0 && { Warnings }) });
  });
  app.post('/volumes/prune', async (request, reply) => {
    const takesAll = isOlderApi(request, '1.42');
    const isChosen = pruneTest(new Query(request).filters(), takesAll);
    const { names, reclaimedBytes, kept, unchecked } = await pruneUnneeded(
      { node, volumes },
      isChosen,
      callContext(reply).signal,
    );
    return {
      VolumesDeleted: names,
      SpaceReclaimed: reclaimedBytes,
      ...(kept.length > 0 && { VolumesKept: kept }),
      ...(unchecked.length > 0 && { VolumesUnchecked: unchecked }),
    };
  });
  app.get('/volumes/:name', async (request) => {
    const name = parameter(request, 'name');
    // Only a plugin may know it so far.
    const found = await volumes.inspect(name).catch(() => volumes.plugins.refresh());
    return writeVolume(found ?? (await volumes.inspect(name)));
  });

  app.put('/volumes/:name', (request) => {
    // Docker changes only cluster volumes, and skein has none.
    if (!node.status().controlAvailable) {
      throw new SkeinError(
        'unavailable',
        'not-a-manager',
        'volume update only valid for cluster volumes, but swarm is unavailable',
      );
    }
    new Query(request).version();
    throw new SkeinError('not-found', 'volume-not-found', `volume ${parameter(request, 'name')} not found`);
  });

  app.delete('/volumes/:name', async (request, reply) => {
    const force = new Query(request).boolean('force');
    try {
      await removeVolume({ node, volumes }, parameter(request, 'name'), {
        force,
        signal: callContext(reply).signal,
      });
    } catch (error) {
      const isGone = error instanceof SkeinError && error.code === 'volume-not-found';
      if (!(isGone && force)) {
        throw error;
      }
    }
    return reply.code(204).send();
  });
}

export function nodeVolumeRoutes(app: FastifyInstance, backend: VolumeBackend, tools: RouteTools): void {
  void app.register(async (below) => volumeRoutes(below, backend, tools), { prefix: '/skein/node' });
}

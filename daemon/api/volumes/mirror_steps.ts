// /skein/mirrors/steps: the leader's calls about the mirrored disks of this node. Only a manager's channel may make them.
import type { FastifyInstance } from 'fastify';
import { SkeinError } from '../../../shared/errors.ts';
import type { MirrorImage, MirrorSteps } from '../../../shared/protocol/mirrors.ts';
import { mirrorSteps, readOrders } from '../../../shared/wire/methods/mirror_steps.ts';
import type { EnsureOptions } from '../../../worker/image/api.ts';
import type { ClusterImages } from '../../../worker/image/cluster/cluster_images.ts';
import { parseRegistryAuth } from '../../../worker/image/registry_auth.ts';
import { badVolume } from '../../../worker/volume/errors.ts';
import { VOLUME_NAME } from '../../../worker/volume/volume_records.ts';
import { isFromManager } from '../client_name.ts';
import { body, callContext } from '../request.ts';

const CONVERSIONS = { measure: 'measure', insert: 'putIn', extract: 'takeOut' } as const;

export interface MirrorStepBackend {
  readonly mirrorSteps: () => Promise<MirrorSteps>;
  readonly clusterImages: ClusterImages;
}

export function mirrorStepRoutes(app: FastifyInstance, backend: MirrorStepBackend): void {
  app.post('/skein/mirrors/steps', async (request, reply) => {
    if (!isFromManager(request.raw)) {
      throw new SkeinError(
        'denied',
        'managers-only',
        'only the leader takes this step: use `skein volume mirror`',
      );
    }
    const [json, { signal }] = [body(request, 'Step'), callContext(reply)];
    const step = json.word('step', mirrorSteps.methods);
    if (step === 'fetch') {
      const image = mirrorSteps.readRequest(step, json);
      await backend.clusterImages.forAgent.ensure(image.name, ensureOptions(image, signal));
      return {};
    }
    const steps = await backend.mirrorSteps();
    if (step === 'sync') {
      return steps.sync(readOrders(json), signal);
    }
    const conversion = mirrorSteps.readRequest(step, json);
    if (!conversion.volumes.every(({ name }) => VOLUME_NAME.test(name))) {
      throw badVolume('a step needs the names of its volumes');
    }
    await steps[CONVERSIONS[step]](conversion, signal);
    return {};
  });
}

function ensureOptions(image: MirrorImage, signal: AbortSignal): EnsureOptions {
  const { pinnedId: id, likeness, architecture, registryAuth } = image;
  const auth = registryAuth === '' ? undefined : parseRegistryAuth(registryAuth);
  return {
    signal,
    ...(id !== '' && { pin: { id, likeness, architecture, nodeId: '', namedAt: 0 } }),
    ...(auth !== undefined && { auth }),
  };
}

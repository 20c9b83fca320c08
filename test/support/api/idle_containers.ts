// Plain containers that are made, found and removed, and that never run: for tests of the API's face.
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { seededRandom } from '../../../shared/random.ts';
import type { EmitContainerEvent } from '../../../worker/events/api.ts';
import { Containers } from '../../../worker/plain_container/containers.ts';
import type { ImageStore } from '../../../worker/image/api.ts';
import { readHostFacts } from '../../../worker/runtime/host/host_facts.ts';
import { checkContainer } from '../../../worker/runtime/container_check.ts';
import { ContainerRuntime } from '../../../worker/runtime/runtime.ts';
import { LocalVolumes } from '../../../worker/volume/local_volumes.ts';

const NO_APP_ARMOR = { profileFor: () => Promise.resolve(undefined) };

/** One that was never started, and has nothing. @param root a directory that goes with the test */
export async function idleRuntime(root: string, emit?: EmitContainerEvent): Promise<ContainerRuntime> {
  return new ContainerRuntime(
    {
      clock: systemClock,
      random: seededRandom(3),
      log: silentLogger,
      host: await readHostFacts(),
      programs: {
        name: 'runc',
        path: '/bin/false',
        conmon: '/bin/false',
        hideUnified: undefined,
        abilities: { recursiveReadOnly: true, compiledFilters: false },
      },
      appArmor: NO_APP_ARMOR,
      ...(emit !== undefined && { emit }),
    },
    { root, execRoot: root },
  );
}

/** @param root a directory that goes with the test */
export function idleContainers(
  images: ImageStore,
  runtime: ContainerRuntime,
  root: string,
  volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root }),
): Containers {
  const facts = readHostFacts();
  return new Containers(
    {
      clock: systemClock,
      random: seededRandom(3),
      log: silentLogger,
      runtime,
      images,
      volumes,
      network: () => Promise.reject(new Error('no network in this test')),
      addresses: {
        attach: () => Promise.reject(new Error('no cluster in this test')),
        release: () => Promise.resolve(),
        retain: () => Promise.resolve(),
        attached: () => [],
        onLost: () => () => undefined,
      },
      check: async (plan) =>
        checkContainer({ host: { ...(await facts), cpus: 2 }, appArmor: NO_APP_ARMOR }, plan),
    },
    { root },
  );
}

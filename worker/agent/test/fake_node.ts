// What a task manager needs besides the real runtime: an image store with one image, and a network plane that logs
// its calls and gives the host's network.
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { AgentImages, ImageConfig, ImageStore, LocalImage } from '../../image/api.ts';
import type { AttachRequest, NetworkPlane } from '../../network/api.ts';
import { EMPTY_IMAGE } from '../../runtime/test/busybox.ts';

const unused = (): never => {
  throw new Error('no test of the agent asks for this');
};

/** Has only `busybox:latest`, with the given layers. */
export function fakeImages(
  layers: readonly string[],
  log: string[],
  config: Partial<ImageConfig> = {},
): ImageStore & AgentImages {
  const image: LocalImage = {
    id: 'sha256:1',
    repoTags: ['busybox:latest'],
    repoDigests: [],
    architecture: 'amd64',
    os: 'linux',
    createdAt: 0,
    sizeBytes: 0,
    config: { ...EMPTY_IMAGE, ...config },
    diffIds: [],
  };
  return {
    find: (reference) => (reference === 'busybox:latest' || reference === image.id ? image : undefined),
    list: () => [image],
    ensure: async (reference) => {
      if (reference !== 'busybox:latest') {
        throw new SkeinError('not-found', 'image-not-found', `No such image: ${reference}`);
      }
      return image;
    },
    hold: async () => ({ lowerDirs: layers }),
    heldBy: () => image,
    release: async (holder) => {
      log.push(`release ${short(holder)}`);
    },
    retainHolders: async (holders) => {
      log.push(`retain ${[...holders].map(short).join(' ')}`.trim());
    },
    pull: unused,
    push: unused,
    search: unused,
    remoteTags: unused,
    resolve: unused,
    login: unused,
    load: unused,
    save: unused,
    import: unused,
    commit: unused,
    scratch: unused,
    cachedSteps: unused,
    tag: unused,
    remove: unused,
    prune: unused,
    volumesAtRegistry: unused,
    history: unused,
  };
}

/** @param shutMs how long the kernel takes to shut a task */
export function fakeNetwork(log: string[], shutMs = 0): NetworkPlane {
  return {
    start: async () => undefined,
    stop: async () => undefined,
    setIdentity: () => undefined,
    setView: () => undefined,
    removeView: () => undefined,
    retainViews: async () => undefined,
    onApplied: () => () => undefined,
    onEncryption: () => () => undefined,
    attach: async (request) => {
      log.push(`attach ${short(request.taskId)}`);
      return { netnsPath: '', resolvConf: '', hostsLines: [], ports: request.hostPorts };
    },
    connect: async (request) => {
      log.push(`connect ${short(request.taskId)}`);
      return { netnsPath: '', resolvConf: '', hostsLines: [], ports: [] };
    },
    disconnect: async (id, networkId) => {
      log.push(`disconnect ${short(id)} ${networkId}`);
    },
    share: (id) => {
      log.push(`share ${short(id)}`);
    },
    shut: async (id) => {
      log.push(`shut ${short(id)}`);
      await systemClock.sleep(shutMs);
    },
    farewell: async (id) => {
      log.push(`farewell ${short(id)}`);
    },
    detach: async (id) => {
      log.push(`detach ${short(id)}`);
    },
    addressesOn: () => new Map(),
    readopt: async (requests: readonly AttachRequest[]) => {
      log.push(`readopt ${requests.map((request) => short(request.taskId)).join(' ')}`.trim());
    },
  };
}

function short(id: string): string {
  return id.replace(/0+$/, '');
}

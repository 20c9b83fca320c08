// The builder as a grant without all rights gets it. Its builds share no cache with those of other stacks, read none of their
// images, and reach nothing of the host.
import { type AllowanceKind, isAllowed } from '../../../shared/access/allowances.ts';
import { needsAllowance, needsRole } from '../../../shared/access/errors.ts';
import { sharesStack } from '../../../shared/access/image_names.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { BuildFence, BuildRequest, NamedContext } from '../../../worker/build/api.ts';
import type { Builder } from '../../../worker/build/builder.ts';
import { networkNames } from '../../../worker/plain_container/api.ts';
import { ImageRights, type ImageRightsBackend } from './image_rights.ts';

export type BuildService = Pick<
  Builder,
  'agents' | 'runDirectory' | 'build' | 'readRemote' | 'usage' | 'prune'
>;

type Backend = ImageRightsBackend & { readonly builder: BuildService };

/** It reads the grant and the allowances anew for each build. */
export function fencedBuilder(backend: Backend, grantId: Id): BuildService {
  const { builder, accessBook } = backend;
  const rightsUntil = (signal: AbortSignal) => new ImageRights(backend, accessBook.byId(grantId), signal);
  const refuseCache = async (): Promise<never> => {
    throw needsRole(accessBook.byId(grantId).spec, 'admin', 'the cache of all builds');
  };
  return {
    agents: builder.agents,
    runDirectory: builder.runDirectory,
    usage: refuseCache,
    prune: refuseCache,
    async readRemote(source, path, signal) {
      fenceOf(backend, rightsUntil(signal)).checkDownload();
      return builder.readRemote(source, path, signal);
    },
    async build(request, tell, signal) {
      const rights = rightsUntil(signal);
      const fence = fenceOf(backend, rights);
      await checkRequest(request, rights, fence);
      // The client may name the image as soon as it hears the id.
      const noting: typeof tell = (event) => {
        if (event.kind === 'built') {
          rights.noteMade(event.imageId);
        }
        tell(event);
      };
      return builder.build(fenced(request, fence), noting, signal);
    },
  };
}

function fenceOf({ accessBook }: Backend, rights: ImageRights): BuildFence {
  const { spec } = rights.grant;
  const need = (what: string, kind: AllowanceKind, value: string): void => {
    const ofGrant = accessBook.allowances.filter(({ stack }) => sharesStack(spec, stack));
    if (!ofGrant.some((one) => isAllowed([one], { stack: one.stack, kind, value }))) {
      throw needsAllowance(spec, what, { stack: spec.stacks[0] ?? '', kind, value });
    }
  };
  return {
    space: JSON.stringify([...spec.stacks].sort()),
    checkBase: (name) => rights.checkUse(name),
    checkPull: (name, platform) => rights.checkPull(name, platform),
    checkNetwork(name) {
      if (name.startsWith('container:')) {
        throw needsRole(spec, 'admin', 'a build in the network of a container');
      }
      if (name !== 'bridge' && name !== 'none') {
        need(`the build runs on network ${name}`, 'network', name);
      }
    },
    checkDownload: () => need("the build has skeind load an address by the host's network", 'download', ''),
  };
}

async function checkRequest(request: BuildRequest, rights: ImageRights, fence: BuildFence): Promise<void> {
  const { container, context, contexts, outputs } = request;
  networkNames(container.networking).forEach(fence.checkNetwork);
  if (container.host?.cgroupParent !== undefined) {
    throw needsRole(rights.grant.spec, 'admin', 'a cgroup parent');
  }
  if ([context, ...contexts.values()].some(({ kind }) => kind === 'address')) {
    fence.checkDownload();
  }
  for (const name of outputs.flatMap((output) => (output.kind === 'image' ? output.names : []))) {
    await rights.checkNaming(name);
  }
}

/** A client chooses the keys of its folders. With another's key it could plant files in that one's next build. */
function fenced(request: BuildRequest, fence: BuildFence): BuildRequest {
  const apart = <Source extends NamedContext>(source: Source): Source =>
    source.kind === 'folder' ? { ...source, key: `${fence.space} ${source.key}` } : source;
  const { context, contexts, dockerfileFolder } = request;
  return {
    ...request,
    fence,
    context: apart(context),
    contexts: new Map([...contexts].map(([name, source]) => [name, apart(source)])),
    ...(dockerfileFolder !== undefined && { dockerfileFolder: apart(dockerfileFolder) }),
  };
}

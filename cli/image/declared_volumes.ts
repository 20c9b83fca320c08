// Finds the paths that an image declares with VOLUME: on this node, on the node that made it, or at its registry.
import { imageTargets } from '../../shared/api/stack_names.ts';
import { ApiError, type Client } from '../client/client.ts';
import { registryAuthFor } from '../client/registry_auth.ts';
import type { Context } from '../context.ts';
import { imagePath } from './reference.ts';

export interface Maker {
  readonly NodeID: string;
  readonly ImageID: string;
  readonly Manager: boolean;
}

interface LocalImage {
  readonly Config?: { readonly Volumes?: object | null };
}

/** The node that has made an image under this name. The asked manager comes first, then another manager. */
export async function makerOf(api: Client, name: string): Promise<Maker | undefined> {
  const makers = await api.get<readonly Maker[]>('/skein/images/makers', { query: { name } });
  return makers.find(({ Manager }) => Manager) ?? makers[0];
}

/** Undefined if nobody answers for the image. */
export async function imageVolumes(
  context: Context,
  reference: string,
  asksRegistry: boolean,
): Promise<readonly string[] | undefined> {
  const { api } = context;
  const ask = async (query: Readonly<Record<string, string | boolean>>, auth?: string) => {
    const call = { query, ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }) };
    return (await api.get<{ readonly Volumes: readonly string[] }>('/skein/images/volumes', call)).Volumes;
  };
  const here = async () => {
    const { Config } = await api.get<LocalImage>(`/images/${imagePath(reference)}/json`);
    return Object.keys(Config?.Volumes ?? {});
  };
  const atMaker = async () => {
    const maker = reference.includes('@') ? undefined : await makerOf(api, reference);
    return maker && ask({ node: maker.NodeID, name: maker.ImageID });
  };
  const atRegistry = async () =>
    asksRegistry
      ? ask({ name: reference, registry: true }, await registryAuthFor(reference, context))
      : undefined;
  for (const source of [here, atMaker, atRegistry]) {
    const paths = await source().catch((error: unknown) =>
      error instanceof ApiError ? undefined : Promise.reject(error),
    );
    if (paths !== undefined) {
      return imageTargets(paths);
    }
  }
  return undefined;
}

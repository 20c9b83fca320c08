// Prepares what `RUN --mount` asks for on this node. None of it gets into the layer.
import { chmod, chown, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import type { Mount } from '../../shared/model/container.ts';
import { resolveInRoot } from '../runtime/bundle/rootfs.ts';
import type { BuildRequest } from './api.ts';
import type { Access, BindMount, CacheMount, ClientMount, RunMount } from '../dockerfile/run.ts';
import { asPattern } from '../dockerfile/context_paths.ts';
import { filesFrom, type StepTools } from './step.ts';

/** What the cache knows of the files in a mount. Secrets and what steps wrote to caches do not count. */
export async function mountKey(mount: RunMount, tools: StepTools): Promise<string | undefined> {
  if (mount.type === 'bind' || (mount.type === 'cache' && mount.from !== undefined)) {
    return (await filesOf(mount, tools)).digestOf({ pattern: asPattern(mount.source) });
  }
  return undefined;
}

function filesOf({ from, source }: BindMount | CacheMount, tools: StepTools) {
  return filesFrom(from, [asPattern(source)], tools);
}

/** False for a secret or agent that the client has not given. @throws SkeinError `no-secret` if the step requires it */
export async function isGiven(mount: RunMount, { secret, hasAgent }: BuildRequest): Promise<boolean> {
  if (mount.type !== 'secret' && mount.type !== 'ssh') {
    return true;
  }
  const { type, id, isRequired } = mount;
  const isThere = type === 'ssh' ? await hasAgent(id) : (await secret(id)) !== undefined;
  if (!isThere && isRequired) {
    const flag = type === 'ssh' ? `--ssh ${id}` : `--secret id=${id}`;
    throw new SkeinError('invalid', 'no-secret', `${type} ${id}: not found: give it with ${flag}`);
  }
  return isThere;
}

export async function openMounts(asked: readonly RunMount[], tools: StepTools): Promise<readonly Mount[]> {
  const mounts: Mount[] = [];
  const caches = new Map<string, string>();
  const identified = await Promise.all(
    asked.filter((one) => one.type === 'cache').map((one) => withIdentity(one, tools)),
  );
  // All steps lock caches in the same order, so no two wait for each other.
  for (const mount of identified.sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const path = caches.get(mount.id) ?? (await openCache(mount, tools));
    caches.set(mount.id, path);
    mounts.push(bound(path, mount.target, mount.readOnly));
  }
  for (const mount of asked) {
    const { target } = mount;
    if (mount.type === 'tmpfs') {
      mounts.push({
        type: 'tmpfs',
        source: '',
        target,
        readOnly: mount.readOnly,
        tmpfs: { sizeBytes: mount.sizeBytes, mode: 0o1777 },
      });
    } else if (mount.type === 'bind') {
      mounts.push(bound(await openFiles(mount, tools), target, mount.readOnly));
    } else if (mount.type !== 'cache') {
      mounts.push(bound(await openClientMount(mount, tools), target, true));
    }
  }
  return mounts;
}

export function bound(source: string, target: string, readOnly: boolean): Mount {
  return { type: 'bind', source, target, readOnly };
}

/** What the step writes there is thrown away. */
async function openFiles(mount: BindMount, tools: StepTools): Promise<string> {
  const { from, source } = mount;
  const { isImage, files } = await filesOf(mount, tools);
  // Also for a read-only mount, because the runtime may make the points of other mounts in it.
  const root = isImage ? await files() : (await tools.space.mount([await files()])).root;
  const path = await resolveInRoot(root, source);
  if ((await stat(path).catch(() => undefined)) === undefined) {
    throw new SkeinError(
      'invalid',
      'mount-source-missing',
      `RUN --mount failed: ${from ?? 'the context'} has no ${source}`,
    );
  }
  return path;
}

/** Caches of one id differ by their first files, owner and mode. */
async function withIdentity(mount: CacheMount, tools: StepTools): Promise<CacheMount> {
  const { id, from, source, uid, gid, mode } = mount;
  const isPlain = from === undefined && hasUsualAccess(mount);
  return isPlain
    ? mount
    : { ...mount, id: JSON.stringify([id, await mountKey(mount, tools), source, uid, gid, mode]) };
}

async function openCache(mount: CacheMount, tools: StepTools): Promise<string> {
  const { caches, cache, request, space, workers, signal } = tools;
  const fill = async (directory: string): Promise<void> => {
    if (mount.from !== undefined) {
      const root = await (await filesOf(mount, tools)).files();
      const sources = [{ kind: 'files', root, pattern: asPattern(mount.source), unpacks: false }] as const;
      await workers.run({ kind: 'copy', root: directory, sources, to: '/' }, signal);
      const seed = await stat(await resolveInRoot(root, mount.source));
      if (seed.isDirectory() && hasUsualAccess(mount)) {
        return setAccess(directory, seed);
      }
    }
    return setAccess(directory, mount);
  };
  const id = request.fence === undefined ? mount.id : JSON.stringify([request.fence.space, mount.id]);
  const { path, close } = await caches.open(
    { ...mount, id, isFresh: cache.beginsFresh(mount.id) },
    fill,
    signal,
  );
  space.defer(close);
  return path;
}

function hasUsualAccess({ uid, gid, mode }: CacheMount): boolean {
  return uid === 0 && gid === 0 && mode === 0o755;
}

async function openClientMount(
  mount: ClientMount,
  { space, request, agents, tell }: StepTools,
): Promise<string> {
  const path = join(await space.directory('runDirectory'), mount.type);
  if (mount.type === 'ssh') {
    space.defer(await agents.listen(path, (ticket) => tell({ kind: 'agent', agent: mount.id, ticket })));
  } else {
    await writeFile(path, (await request.secret(mount.id)) ?? '', { mode: 0o600 });
  }
  await setAccess(path, mount);
  return path;
}

async function setAccess(path: string, { uid, gid, mode }: Access): Promise<void> {
  await chown(path, uid, gid);
  await chmod(path, mode);
}

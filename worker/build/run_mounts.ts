// Prepares what `RUN --mount` asks for on this node. None of it gets into the layer.
import { chmod, chown, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import type { Mount } from '../../shared/model/container.ts';
import { resolveInRoot } from '../runtime/bundle/rootfs.ts';
import type { BuildRequest } from './api.ts';
import type { Access, BindMount, CacheMount, ClientMount, RunMount } from '../dockerfile/run.ts';
import type { StepTools } from './step.ts';

/** What the cache knows of the files in a mount. Secrets and what steps wrote to caches do not count. */
export async function mountKey(
  mount: RunMount,
  { imageFrom, context }: StepTools,
): Promise<string | undefined> {
  if ('from' in mount && mount.from !== undefined) {
    return (await imageFrom(mount.from)).id;
  }
  return mount.type === 'bind' ? context.digestOf(mount.source.replace(/[*?[]/g, '\\$&')) : undefined;
}

/** False for a secret or agent that the client has not given. @throws SkeinError `no-secret` if the step requires it */
export function isGiven(mount: RunMount, { secrets, agents }: BuildRequest): boolean {
  if (mount.type !== 'secret' && mount.type !== 'ssh') {
    return true;
  }
  const { type, id, isRequired } = mount;
  const isThere = type === 'ssh' ? agents.includes(id) : secrets.has(id);
  if (!isThere && isRequired) {
    const flag = type === 'ssh' ? `--ssh ${id}` : `--secret id=${id}`;
    throw new SkeinError(
      'invalid',
      'no-secret',
      `${type} ${id}: not found: give it with skein build ${flag}`,
    );
  }
  return isThere;
}

export async function openMounts(asked: readonly RunMount[], tools: StepTools): Promise<readonly Mount[]> {
  const mounts: Mount[] = [];
  const caches = new Map<string, string>();
  // All steps lock caches in the same order, so no two wait for each other.
  for (const mount of asked.filter((one) => one.type === 'cache').sort((a, b) => (a.id < b.id ? -1 : 1))) {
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
        readOnly: false,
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
async function openFiles(
  { from, source, readOnly }: BindMount,
  { context, space, imageFrom }: StepTools,
): Promise<string> {
  let root = from === undefined ? await context.files() : await space.filesOf((await imageFrom(from)).id);
  if (from === undefined && !readOnly) {
    ({ root } = await space.mount([root]));
  }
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

async function openCache(
  mount: CacheMount,
  { caches, space, workers, imageFrom, signal }: StepTools,
): Promise<string> {
  const fill = async (directory: string): Promise<void> => {
    if (mount.from !== undefined) {
      const root = await space.filesOf((await imageFrom(mount.from)).id);
      const sources = [{ kind: 'files', root, pattern: mount.source, unpacks: false }] as const;
      await workers.run({ kind: 'copy', root: directory, sources, to: '/' }, signal);
    }
  };
  const { path, close } = await caches.open(mount, fill, signal);
  space.defer(close);
  await setAccess(path, mount);
  return path;
}

async function openClientMount(
  mount: ClientMount,
  { space, request, agents, tell }: StepTools,
): Promise<string> {
  const path = join(await space.directory('runDirectory'), mount.type);
  if (mount.type === 'ssh') {
    space.defer(await agents.listen(path, (ticket) => tell({ kind: 'agent', agent: mount.id, ticket })));
  } else {
    await writeFile(path, request.secrets.get(mount.id) ?? '', { mode: 0o600 });
  }
  await setAccess(path, mount);
  return path;
}

async function setAccess(path: string, { uid, gid, mode }: Access): Promise<void> {
  await chown(path, uid, gid);
  await chmod(path, mode);
}

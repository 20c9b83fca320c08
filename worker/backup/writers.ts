// Finds the containers that write to some folders, and pauses them for a piece of work.
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Clock } from '../../shared/clock.ts';
import type { ContainerInfo } from '../runtime/api.ts';
import type { HeldContainer } from '../runtime/living_containers.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { STALL_MS, unlessStalled } from './stall.ts';

export interface DataPath {
  /** Without symbolic links. */
  readonly path: string;
  /** A container that binds a folder around a volume is a tool for the host, and no writer of the volume. */
  readonly isVolume: boolean;
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

export async function writersAmong(
  containers: readonly ContainerInfo[],
  data: readonly DataPath[],
): Promise<readonly ContainerInfo[]> {
  const writers = new Set<ContainerInfo>();
  const isInside = (inner: readonly string[], [outer = '']: readonly string[]) => inner.includes(outer);
  const targets = await Promise.all(data.map(async (one) => ({ ...one, ids: await idsUpFrom(one.path) })));
  for (const container of containers) {
    for (const { source } of container.mounts.filter(({ readOnly }) => !readOnly)) {
      const own = await idsUpFrom(await realpath(source).catch(() => source));
      if (targets.some(({ ids, isVolume }) => isInside(own, ids) || (!isVolume && isInside(ids, own)))) {
        writers.add(container);
      }
    }
  }
  return [...writers];
}

/** Identifies the folder and each one around it. Paths would not do, because a volume with `o=bind` shows a folder elsewhere. */
async function idsUpFrom(path: string): Promise<readonly string[]> {
  const found = await stat(path, { bigint: true }).catch(() => undefined);
  const id = found === undefined ? path : `${found.dev}:${found.ino}`;
  return dirname(path) === path ? [id] : [id, ...(await idsUpFrom(dirname(path)))];
}

export function runningOf(runtime: Pick<ContainerRuntime, 'list'>): readonly ContainerInfo[] {
  return runtime.list().filter(({ phase }) => phase === 'running');
}

/** @returns false if a writer started, ended or resumed meanwhile. The work may then have seen files change. */
export async function withWritersPaused(
  runtime: Pick<ContainerRuntime, 'list' | 'get' | 'onExit' | 'living'>,
  data: readonly DataPath[],
  {
    clock,
    limitMs,
    signal,
  }: { readonly clock: Clock; readonly limitMs: number; readonly signal: AbortSignal },
  work: () => Promise<void>,
): Promise<boolean> {
  const held = new Map<string, HeldContainer>();
  const ended: ContainerInfo[] = [];
  const stopListening = runtime.onExit((id) => ended.push(...[runtime.get(id) ?? []].flat()));
  // A bind of a dead file server never answers, and that must not keep the pause up.
  const among = (containers: readonly ContainerInfo[]) =>
    unlessStalled({ clock, limitMs: STALL_MS, signal }, () => writersAmong(containers, data));
  try {
    for (const { id } of await among(runningOf(runtime))) {
      held.set(id, await runtime.living.hold(id, limitMs));
    }
    await work();
    const others = await among([...ended, ...runningOf(runtime).filter(({ id }) => !held.has(id))]);
    const unbroken = await Promise.all(Array.from(held.values(), (one) => one.isUnbroken()));
    return others.length === 0 && !unbroken.includes(false);
  } finally {
    stopListening();
    await allEnded(Array.from(held.values(), (one) => one.release()));
  }
}

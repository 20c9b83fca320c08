// Finds the containers that write to some folders, and pauses them for a piece of work.
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { allEnded } from '../../shared/async/all_ended.ts';
import type { Clock } from '../../shared/clock.ts';
import type { ContainerInfo } from '../runtime/api.ts';
import type { HeldContainer } from '../runtime/living_containers.ts';
import type { ContainerRuntime } from '../runtime/runtime.ts';
import { STALL_MS, unlessStalled } from './stall.ts';

/** A container keeps the folders that it has mounted, but a person may move the folders around them. */
const PLACES_KEPT_MS = 60_000;

export interface DataPath {
  /** Without symbolic links. */
  readonly path: string;
  /** A container that binds a folder around a volume is a tool for the host, and no writer of the volume. */
  readonly isVolume: boolean;
}

export function isWithin(path: string, folder: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}

/** For each mount that a container may write: the ids of its folder and of those around it. */
type Places = readonly (readonly string[])[];

/** Remembers where containers write. Else each part of a backup would look up all mounts of the node, three times. */
export class MountPlaces {
  private readonly clock: Clock;
  private readonly known = new Map<string, Places>();
  private begunAt = 0;

  constructor({ clock }: { readonly clock: Clock }) {
    this.clock = clock;
  }

  async of(container: ContainerInfo): Promise<Places> {
    if (this.clock.monotonic() - this.begunAt > PLACES_KEPT_MS) {
      this.known.clear();
      this.begunAt = this.clock.monotonic();
    }
    // Each start mounts anew.
    const run = `${container.id} ${container.startedAt}`;
    const places = this.known.get(run) ?? (await placesOf(container));
    this.known.set(run, places);
    return places;
  }
}

async function placesOf({ mounts }: ContainerInfo): Promise<Places> {
  const places: (readonly string[])[] = [];
  for (const { source } of mounts.filter(({ readOnly }) => !readOnly)) {
    places.push(await idsUpFrom(await realpath(source).catch(() => source)));
  }
  return places;
}

export async function writersAmong(
  containers: readonly ContainerInfo[],
  data: readonly DataPath[],
  places: Pick<MountPlaces, 'of'> = { of: placesOf },
): Promise<readonly ContainerInfo[]> {
  const writers = new Set<ContainerInfo>();
  const isInside = (inner: readonly string[], [outer = '']: readonly string[]) => inner.includes(outer);
  const targets = await Promise.all(data.map(async (one) => ({ ...one, ids: await idsUpFrom(one.path) })));
  for (const container of containers) {
    for (const own of await places.of(container)) {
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

/** @returns false if a writer started, ended or resumed meanwhile. The work may then have seen files change, or failed at one that vanished. */
export async function withWritersPaused(
  runtime: Pick<ContainerRuntime, 'list' | 'get' | 'onExit' | 'living'>,
  data: readonly DataPath[],
  {
    clock,
    limitMs,
    signal,
    places,
  }: {
    readonly clock: Clock;
    readonly limitMs: number;
    readonly signal: AbortSignal;
    readonly places: MountPlaces;
  },
  work: () => Promise<void>,
): Promise<boolean> {
  const held = new Map<string, HeldContainer>();
  const ended: ContainerInfo[] = [];
  const stopListening = runtime.onExit((id) => ended.push(...[runtime.get(id) ?? []].flat()));
  // A bind of a dead file server never answers, and that must not keep the pause up.
  const among = (containers: readonly ContainerInfo[]) =>
    unlessStalled({ clock, limitMs: STALL_MS, signal }, () => writersAmong(containers, data, places));
  try {
    for (const { id } of await among(runningOf(runtime))) {
      held.set(id, await runtime.living.hold(id, limitMs));
    }
    const [outcome] = await Promise.allSettled([work()]);
    if (outcome.status === 'rejected' && signal.aborted) {
      throw outcome.reason;
    }
    const others = await among([...ended, ...runningOf(runtime).filter(({ id }) => !held.has(id))]);
    const unbroken = await Promise.all(Array.from(held.values(), (one) => one.isUnbroken()));
    const isStill = others.length === 0 && !unbroken.includes(false);
    if (outcome.status === 'rejected' && isStill) {
      throw outcome.reason;
    }
    return isStill;
  } finally {
    stopListening();
    await allEnded(Array.from(held.values(), (one) => one.release()));
  }
}

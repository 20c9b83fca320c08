// Answers the questions of shared/access/reach from one state of the store. Pure.
import { stackOf, type Surroundings } from '../../shared/access/reach/reach.ts';
import type { Mount } from '../../shared/model/container.ts';
import { once } from '../../shared/once.ts';
import type { Intent } from '../../shared/protocol/access.ts';
import { tryResolve } from '../control/reference.ts';
import type { ReadView } from '../store/api.ts';
import { newestOf } from '../store/data_versions.ts';

type Planned = Pick<Intent, 'networks' | 'secrets' | 'configs'>;

/** @param planned objects that will be made. One that exists under the same name comes first */
export function surroundingsIn(view: ReadView, planned?: Planned): Surroundings {
  const stacks = once(
    () => new Set([...view.all('service'), ...view.all('network')].map(({ spec }) => stackOf(spec))),
  );
  const mounts = once(() => volumeMountsIn(view));
  return {
    network: (ref) =>
      tryResolve(view, 'network', ref)?.spec ?? planned?.networks.find(({ name }) => name === ref),
    data(kind, ref) {
      const found = view.get(kind, ref) ?? view.byName(kind, ref)[0];
      const original = found && (view.get(kind, found.versionOf?.id ?? found.id) ?? found);
      return original === undefined
        ? planned?.[`${kind}s`].find(({ name }) => name === ref)
        : newestOf(view, kind, original).spec;
    },
    service: (name) => view.byName('service', name)[0]?.spec,
    mounts: (name) =>
      typeof name === 'string'
        ? (mounts().get(name) ?? [])
        : [...mounts()].flatMap(([source, all]) => (name.test(source) ? all : [])),
    hasStack: (name) => stacks().has(name),
  };
}

/** By the name of the volume. */
function volumeMountsIn(view: ReadView): ReadonlyMap<string, readonly Mount[]> {
  const found = new Map<string, Mount[]>();
  for (const { spec } of view.all('service')) {
    for (const mount of spec.task.container.mounts.filter(({ type }) => type === 'volume')) {
      found.getOrInsert(mount.source, []).push(mount);
    }
  }
  return found;
}

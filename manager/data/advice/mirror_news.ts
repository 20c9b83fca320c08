// Tells of mirrors as news of the services that write them. It needs only the store, so every manager can answer. Pure.
import type { MirrorSummary } from '../../../shared/api/overview.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import { copyOn } from '../homes/records.ts';
import type { ReadView, StoreChange } from '../../store/api.ts';

export interface MirrorTurn {
  readonly service: Service;
  readonly before: Mirror;
  readonly after: Mirror;
}

export function servicesOfMirror(view: ReadView, { names, home }: Mirror): readonly Service[] {
  const writers = names.flatMap((name) => copyOn(view, name, home.nodeId)?.writers ?? []);
  return [...new Set(writers.map(({ service }) => service))].flatMap((name) => view.byName('service', name));
}

export function mirrorsOfService(view: ReadView, { id, spec }: Service): readonly MirrorSummary[] {
  const records = spec.task.container.mounts.length === 0 ? [] : [...view.all('mirror')];
  return records
    .filter((record) => record.state !== 'ended')
    .filter((record) => servicesOfMirror(view, record).some((service) => service.id === id))
    .map(({ names, home, mirror, state, behindSince }) => ({
      Names: names,
      Home: home.hostname,
      Mirror: mirror?.hostname ?? '',
      State: state,
      ...(behindSince !== undefined && { BehindSince: behindSince }),
    }));
}

/** A new home, or a mirror that becomes current or stops being so. The tries at a link between are no news. */
export function mirrorTurns(view: ReadView, change: StoreChange): readonly MirrorTurn[] {
  if (change.table !== 'mirror' || change.action !== 'update') {
    return [];
  }
  const { previous: before, object: after } = change;
  const isNews =
    before.home.nodeId !== after.home.nodeId || (before.state === 'current') !== (after.state === 'current');
  return isNews ? servicesOfMirror(view, after).map((service) => ({ service, before, after })) : [];
}

/** Continues the name of the service. */
export function turnWords({ before, after }: MirrorTurn): {
  readonly text: string;
  readonly isFault: boolean;
} {
  const names = after.names.join(', ');
  if (before.home.nodeId !== after.home.nodeId) {
    const route = `from ${before.home.hostname} to the mirror of ${names} on ${after.home.hostname}`;
    return after.state === 'current'
      ? { text: `moved ${route}`, isFault: false }
      : { text: `failed over ${route}`, isFault: true };
  }
  switch (after.state) {
    case 'current':
      return { text: `has a current mirror of ${names} on ${after.mirror?.hostname}`, isFault: false };
    case 'ended':
      return { text: `has no mirror of ${names} any more`, isFault: false };
    default:
      return { text: `has no current mirror of ${names}`, isFault: true };
  }
}

// A change of a mirror stops services while their files are copied. So a service is not ready before that is over. Pure.
import type { Service } from '../../shared/model/service.ts';
import { unmetLabels } from '../data/advice/advice_mirrors.ts';
import type { HomeSources } from '../data/homes/whereabouts.ts';
import { labelledGroups } from '../data/mirrors/labels.ts';
import { mirrorOf, openChangeOf } from '../data/homes/mirror_records.ts';
import type { Standing } from './standing.ts';

/** It does not wait for the copy to the second node, which may take hours and stops nothing. */
export function withMirrors(sources: HomeSources, service: Service, standing: Standing): Standing {
  const { view } = sources;
  const groups = standing.state === 'done' ? labelledGroups(view, service) : [];
  const [unmet] = groups.length === 0 ? [] : unmetLabels(sources, service);
  if (unmet !== undefined) {
    return { ...standing, text: `${standing.text}, but volume ${unmet.name} ${unmet.text}` };
  }
  const disks = groups.flatMap(({ home, cargo }) =>
    cargo.names.map((name) => ({ name, record: mirrorOf(view, name, home.nodeId) })),
  );
  const awaited = disks.find(
    ({ record }) =>
      record === undefined || (openChangeOf(view, record.id)?.mirror.phase ?? 'syncing') !== 'syncing',
  );
  if (awaited !== undefined) {
    return { state: 'busy', text: `waiting until volume ${awaited.name} is on its mirrored disk` };
  }
  const behind = disks.find(({ record }) => record?.state !== 'current');
  return behind === undefined
    ? standing
    : { ...standing, text: `${standing.text}, but the mirror of ${behind.name} is not current yet` };
}

// Decides which node saves which data and images in a backup. Pure.
import { imagesOf } from '../../../shared/container/shipped_images.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import type { ImagePin, KeptImage } from '../../../shared/model/image.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import { markText, unsavedText } from '../../../shared/model/volumes/backup.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { Ancestor, BackupJob } from '../../../shared/protocol/backup.ts';
import { isNodeAway } from '../homes/absent_nodes.ts';
import { isConverting } from '../homes/mirror_records.ts';
import { isUnused, localHomes, methodOf } from '../backup_status/backups.ts';
import { lastCount } from '../homes/counts.ts';
import { expectedAt, lineageOf } from '../homes/marks.ts';
import { unsettledMoves } from '../../operations/move_records.ts';
import { type CopyRecord, usersOn } from '../homes/records.ts';
import { hostText } from '../words/waits.ts';
import { type Site, siteOf } from '../homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import { isBeingRestored } from './turns.ts';
import { unusedWay } from '../advice/advice.ts';
import { groupHomes, type HomeGroup } from './groups.ts';

export interface ImageCopy {
  readonly nodeId: Id;
  readonly image: KeptImage;
}

export function dataJobs(view: ReadView): readonly BackupJob[] {
  return groupHomes(view, localHomes(view)).flatMap((group) => jobsOf(view, group));
}

/**
 * The images that services have pinned, and those that got a name on a manager. A worker's names are left out, because a
 * restore loads all images on a manager, whose names the whole cluster trusts.
 */
export function imageJobs(view: ReadView, copies: readonly ImageCopy[]): readonly BackupJob[] {
  const services = [...view.all('service')];
  const pinned = new Set(
    services.flatMap(({ spec, previousSpec }) =>
      [spec, previousSpec ?? spec].flatMap(pinsOf).map(({ id }) => id),
    ),
  );
  const jobs = new Map<string, BackupJob>();
  const likenesses = new Set<string>();
  for (const { nodeId, image } of copies) {
    const place = placeOf(view, siteOf(view, nodeId));
    const trusted = view.get('node', nodeId)?.role === 'manager' ? image.names : [];
    const made = trusted.filter(({ origin }) => origin === 'made').map(({ name }) => name);
    const names = [image.id, ...made.sort()];
    const isBetter = names.length > (jobs.get(image.id)?.names.length ?? 0);
    if (place.obstacle === '' && isBetter && (made.length > 0 || pinned.has(image.id))) {
      jobs.set(image.id, { kind: 'image', names, data: [], ...place });
      likenesses.add(image.likeness);
    }
  }
  for (const { spec, pin } of services.flatMap(({ spec }) => pinsOf(spec).map((pin) => ({ spec, pin })))) {
    if (!jobs.has(pin.id) && !likenesses.has(pin.likeness)) {
      const obstacle = `${spec.name} needs it, but no node that is up and has this release keeps it`;
      jobs.set(pin.id, { kind: 'image', names: [pin.id], data: [], ...siteOf(view, pin.nodeId), obstacle });
    }
  }
  return [...jobs.values()];
}

/** Why the node cannot run restic for the leader. Empty if it can. */
export function obstacleOn(view: ReadView, site: Site): string {
  const { nodeId, hostname } = site;
  const node = view.get('node', nodeId);
  if (node === undefined || isNodeAway(view, nodeId)) {
    return `${hostText(view, site)} is ${node === undefined ? 'not in the cluster' : 'down'}`;
  }
  return hasFeature(node, 'backups') ? '' : `${hostname} runs an earlier release: upgrade it`;
}

function pinsOf({ task }: ServiceSpec): readonly ImagePin[] {
  return imagesOf(task.container).flatMap(({ imagePin }) => imagePin ?? []);
}

function placeOf(view: ReadView, site: Site) {
  return { nodeId: site.nodeId, hostname: site.hostname, obstacle: obstacleOn(view, site) };
}

function jobsOf(view: ReadView, group: HomeGroup): readonly BackupJob[] {
  const place = placeOf(view, group[0].copy);
  const jobs = new Map<string, BackupJob>();
  for (const home of group) {
    const { name } = home.spec;
    const method = methodOf(view, home);
    if (method.kind === 'excluded') {
      continue;
    }
    // A service that does not run cannot dump, so its files are saved.
    const [dump] =
      method.kind === 'dump'
        ? usersOn(view, name, place.nodeId)
            .filter(({ serviceId, status }) => serviceId === method.serviceId && status.state === 'running')
            .map(({ id }) => ({ taskId: id, command: method.command }))
        : [];
    const obstacle = place.obstacle || obstacleOf(view, home);
    const key = JSON.stringify([dump, obstacle]);
    const expected = expectedAt(name, home.copy);
    const data = [
      ...(jobs.get(key)?.data ?? []),
      { name, ...(expected && { expected }), without: method.kind === 'files' ? method.without : [] },
    ].sort((a, b) => (a.name < b.name ? -1 : 1));
    const advice = [...(jobs.get(key)?.advice ?? []), ...adviceFor(view, home)];
    const continues = [...(jobs.get(key)?.continues ?? []), ...ancestorsOf(view, home)];
    jobs.set(key, {
      kind: dump === undefined ? 'files' : 'dump',
      names: data.map((one) => one.name),
      data,
      ...place,
      obstacle,
      ...(dump && { dump }),
      ...(place.obstacle === '' && busyText(view, home) !== '' && { isBusy: true }),
      ...(advice.length > 0 && { advice }),
      ...(continues.length > 0 && { continues }),
    });
  }
  return [...jobs.values()];
}

function ancestorsOf(view: ReadView, { spec: { name }, copy }: CopyRecord): readonly Ancestor[] {
  return lineageOf(copy)
    .slice(1)
    .map((mark) => ({ name, mark: markText(mark), count: lastCount(view, name, mark) }));
}

/** Data that is not the one last written must never become the last good backup of its generation. */
function obstacleOf(view: ReadView, home: CopyRecord): string {
  return busyText(view, home) || (home.copy.trouble === undefined ? '' : unsavedText(home.copy.trouble));
}

function busyText(view: ReadView, home: CopyRecord): string {
  if (isMoving(view, home)) {
    return 'it is being moved';
  }
  if (isConverting(view, home.spec.name)) {
    return 'it is being moved to or from its mirror';
  }
  return isBeingRestored(view, home.spec.name) ? 'it is being restored' : '';
}

/** Data that no service uses would fail every backup, and nothing else tells of it. */
function adviceFor(view: ReadView, home: CopyRecord): readonly string[] {
  const { name } = home.spec;
  return isUnused(view, home)
    ? [`No service uses ${dataText(name)}. If nobody needs it, ${unusedWay(view, name, home.copy).text}`]
    : [];
}

/** The node refuses to save a volume until it has learned that the move is over. A move that waits has not reached it. */
function isMoving(view: ReadView, { spec, copy }: CopyRecord): boolean {
  return unsettledMoves(view).some(
    ({ state, untidy, move }) =>
      state !== 'waiting' && move.names.includes(spec.name) && untidy.includes(copy.nodeId),
  );
}

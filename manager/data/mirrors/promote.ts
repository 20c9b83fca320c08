// A person's decision to go on with one copy, although the leader cannot prove that it is complete. The other copy is set
// aside, because it may have writes that exist nowhere else.
import type { Id } from '../../../shared/model/meta.ts';
import type { Mirror } from '../../../shared/model/volumes/mirror.ts';
import type { DiskReport } from '../../../shared/protocol/mirrors.ts';
import { cargoOf, constraintProblem, isHome } from '../move_plan/move_plan.ts';
import type { HomeWriter } from '../homes/marks.ts';
import { type HomeSources, type Site, siteOf } from '../homes/whereabouts.ts';
import { hasEveryWrite } from './decide.ts';
import { handOver } from './hand_over.ts';
import { asReported } from './learn.ts';
import { endsOf, putMirror, reportOf } from '../homes/mirror_records.ts';

export interface Promotion {
  readonly record: Mirror;
  readonly site: Site;
  readonly report: DiskReport;
  readonly isComplete: boolean;
}

/** @returns the promotion, or why there is none */
export function choosePromotion(
  { view, places }: HomeSources,
  record: Mirror,
  nodeId: Id | undefined,
): Promotion | string {
  const isEnd = (id: Id) => record.state === 'unknown' || endsOf(record).some((end) => end.nodeId === id);
  const holders = places.mirrors
    .holdersOf(record.id)
    .filter((holder) => isEnd(holder.nodeId) && holder.nodeId === (nodeId ?? holder.nodeId));
  // A disk that has failed may work again.
  const states = ['whole', 'sound', ...(nodeId === undefined ? [] : ['failed'])];
  const usable = holders.filter(({ report }) => states.includes(report.disk));
  const [holder, other] = usable;
  if (holder === undefined) {
    return holders.length === 0
      ? 'no node that has a copy answers: bring one back, or restore a backup'
      : 'the copy that answers is not whole: bring back the other node, or restore a backup. If a disk has failed and works again, name its node with --node';
  }
  const site = siteOf(view, holder.nodeId);
  if (other !== undefined) {
    return `both ${site.hostname} and ${siteOf(view, other.nodeId).hostname} answer: wait for them, or choose one with --node`;
  }
  const cargo = cargoOf(view, record.names, record.home.nodeId);
  const isAway = site.nodeId !== record.home.nodeId;
  const twin = record.names.find(
    (name) => isAway && isHome(view, name, site.nodeId) && isHome(view, name, record.home.nodeId),
  );
  if (twin !== undefined) {
    return `${site.hostname} is the home of another volume ${twin}: see \`skein volume ls --cluster\``;
  }
  const isComplete = hasEveryWrite(record, reportOf(places.mirrors, record, site));
  return (
    (isAway ? constraintProblem(view, cargo.tasks, site) : undefined) ?? {
      record,
      site,
      report: holder.report,
      isComplete,
    }
  );
}

export function promotionQuestion({ record, site, isComplete }: Promotion): readonly string[] {
  const { names, home, behindSince } = record;
  const start = `This goes on with the copy of ${names.join(', ')} on ${site.hostname}.`;
  const aside = 'The other node sets its copy aside when it returns.';
  if (isComplete) {
    return [`${start} It has every acknowledged write. ${aside}`];
  }
  if (record.state !== 'unknown' && site.nodeId === home.nodeId) {
    return [`${start} It lacks writes only if its disk has failed. ${aside}`];
  }
  const since = behindSince === undefined ? 'an unknown time' : new Date(behindSince).toISOString();
  return [
    `${start} ALL WRITES SINCE ${since} MAY BE MISSING. Make sure that the other host is off. ${aside}`,
  ];
}

/** @returns sentences */
export function promote(on: HomeWriter, { record, site, report, isComplete }: Promotion): readonly string[] {
  const { tx } = on;
  const others = endsOf(record).filter(({ nodeId }) => nodeId !== site.nodeId);
  const moved = site.nodeId === record.home.nodeId ? record : handOver(on, record, site, isComplete);
  const next = asReported(on, moved, { nodeId: site.nodeId, report }, undefined, 'alone');
  const { behindSince: _, ...alone } = next;
  putMirror(tx, {
    ...alone,
    wasCurrent: false,
    former: [...record.former, ...others].map((end) => ({ ...end, keepsFiles: true })),
  });
  return [`${site.hostname} is now the home of ${next.names.join(', ')}. skein chooses a new mirror.`];
}

// Checks a request to begin or end a mute, and gives the mutes that stand after it. Pure.
import { stackOf } from '../../../shared/access/reach/reach.ts';
import { STACK_PATTERN } from '../../../shared/api/access.ts';
import { nameOf } from '../../../shared/doctor/cluster_checks.ts';
import { DAY_MS } from '../../../shared/doctor/finding.ts';
import {
  isSameSubject,
  type Mute,
  NEVER_ENDS,
  type Subject,
  subjectText,
  WHOLE_CLUSTER,
} from '../../../shared/model/alert.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { MuteRequest } from '../../../shared/protocol/alerts.ts';
import type { Warden } from '../../access/warden.ts';
import { notFound } from '../../control/errors.ts';
import { resolve } from '../../control/reference.ts';
import type { ReadView } from '../../store/api.ts';
import { badMute } from './errors.ts';
import { MAX_MUTE_DAYS, standingMutes } from './past_times.ts';
import { hasChannels, watchOf } from './records.ts';

const MAX_MUTES = 100;
/** The role `deploy` leaves room for the mutes of an admin. */
const MAX_MUTES_FOR_GRANTS = 80;

export interface MuteScene {
  readonly view: ReadView;
  /** Undefined for a caller with all rights. */
  readonly warden: Warden | undefined;
  readonly now: number;
}

/** @throws SkeinError `bad-mute`, `not-found`, `needs-role`, `outside-stacks` */
export function mutesAfter(
  { subject: asked, forMs }: MuteRequest,
  { view, warden, now }: MuteScene,
): readonly Mute[] {
  const isForGood = forMs === NEVER_ENDS && asked.kind === 'stack';
  if (forMs < 0 || (forMs > MAX_MUTE_DAYS * DAY_MS && !isForGood)) {
    throw badMute(`a mute lasts at most ${MAX_MUTE_DAYS} days. Only one of stacks may last forever`);
  }
  if (warden !== undefined) {
    requireOwn(asked, view, warden);
  }
  if (!hasChannels(view)) {
    throw badMute('there is no channel, so nothing is sent: see `skein alert add --help`');
  }
  const standing = standingMutes(watchOf(view), now);
  // The subject of a mute may be gone by now.
  const subject = standing.some((one) => isSameSubject(one.subject, asked)) ? asked : named(view, asked);
  if (forMs === 0 && isSameSubject(subject, WHOLE_CLUSTER)) {
    // Planned work has ended. The previews must not ring from now on.
    return standing.filter(({ until }) => until === NEVER_ENDS);
  }
  const others = standing.filter((one) => !isSameSubject(one.subject, subject));
  if (forMs === 0) {
    if (others.length === standing.length) {
      throw badMute(`${subjectText(subject)} has no mute of its own: see \`skein alert ls\``);
    }
    return others;
  }
  const most = warden === undefined ? MAX_MUTES : MAX_MUTES_FOR_GRANTS;
  if (others.length >= most) {
    throw badMute(`a cluster has at most ${most} mutes: end some with \`skein alert unmute\``);
  }
  return [...others, { subject, until: isForGood ? NEVER_ENDS : now + forMs }];
}

/** A pattern is the grant's own if one of its patterns covers it: `shop*` covers `shop-*`, and `shop` does not. */
function requireOwn({ kind, name }: Subject, view: ReadView, warden: Warden): void {
  if (kind === 'stack') {
    warden.requireStack('this mute', name);
  } else if (kind === 'service') {
    warden.requireStack(`service ${name}`, stackOf(resolve(view, 'service', name).spec));
  } else {
    warden.requireAdmin('a mute without --stack or --service');
  }
}

/** With the name that findings have. A mistyped one would mute nothing. */
function named(view: ReadView, { kind, name }: Subject): Subject {
  switch (kind) {
    case 'cluster':
      if (name !== '') {
        throw badMute('a mute with a name needs a kind: node, stack or service');
      }
      return WHOLE_CLUSTER;
    case 'node':
      return { kind, name: nameOf(resolve(view, 'node', name)) };
    case 'service':
      return { kind, name: resolve(view, 'service', name).spec.name };
    case 'stack': {
      // The stacks of a pattern may not exist yet.
      if (name.endsWith('*') && STACK_PATTERN.test(name)) {
        return { kind, name };
      }
      const objects = [...view.all('service'), ...view.all('config')];
      if (!objects.some(({ spec }) => spec.labels[STACK_LABEL] === name)) {
        throw notFound('stack', name);
      }
      return { kind, name };
    }
    default:
      throw badMute('a mute is for the cluster, a node, a stack or a service');
  }
}

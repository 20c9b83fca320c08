// Judges new constraints of a service against the homes of its data. Only those that a person types into `service update` may
// give up a home. Any other change that excludes one is refused, unless it follows folders that were copied. Pure.
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { ReadView } from '../../store/api.ts';
import { exclusionWays, waysText } from '../../data/advice/advice.ts';
import type { AdviceSources } from '../../data/advice/advice_case.ts';
import { homeClaims } from '../../data/homes/claims.ts';
import { homesOf } from '../../data/homes/heirs.ts';
import { managersKnowMarks } from '../../data/homes/marks.ts';
import { activeMoveOf } from '../../operations/move_records.ts';
import { bindingCopies, writerOf } from '../../data/homes/records.ts';
import { listed } from '../../data/words/waits.ts';
import { nextTask, nextTasks } from '../../data/homes/next_task.ts';
import { allows, constraintsOf } from '../../data/homes/whereabouts.ts';
import { unmetOn } from '../../data/words/advice_commands.ts';
import { precondition } from '../errors.ts';
import { nodeOfCopies } from './copied_folders.ts';

/** @returns the changed service, which remembers the typed constraints that may send it away from its data */
export function withTypedConstraints(
  view: ReadView,
  stored: Service | undefined,
  changed: Service,
  isTyped: boolean,
): Service {
  const { typedConstraints: earlier = [], ...service } = changed;
  const before = stored?.spec.task.placement?.constraints ?? [];
  const typedConstraints = (service.spec.task.placement?.constraints ?? []).filter((one) =>
    before.includes(one) ? earlier.includes(one) : isTyped && maySendAway(view, service, one),
  );
  return typedConstraints.length > 0 && managersKnowMarks(view) ? { ...service, typedConstraints } : service;
}

/**
 * @param stored absent for a new service
 * @param isTyped a person has typed it, so its new constraints may give up a home. Its new mounts may not
 * @returns whether its new constraints may send it away from its home
 * @throws SkeinError if the change excludes a home that was allowed before. The message says what to do
 */
export function checkHomes(
  sources: AdviceSources,
  stored: Service | undefined,
  changed: Service,
  isTyped = false,
): boolean {
  const { view } = sources;
  const isMeant = (one: string) => isTyped && !stored?.spec.task.placement?.constraints.includes(one);
  const isConstrained = (changed.spec.task.placement?.constraints.length ?? 0) > 0;
  let followsCopies = false;
  for (const task of isConstrained ? nextTasks(view, changed) : []) {
    const excluded = homeClaims(view, task, changed.spec).flatMap((claim) => {
      const known = constraintsFor(view, stored, task.slot, claim.name);
      const added = constraintsOf(task).filter((one) => !known.includes(one) && !isMeant(one));
      const target = activeMoveOf(view, claim.name)?.move.to;
      const movesAlong = target !== undefined && allows(view, added, target);
      return homesOf(view, task, claim, changed.spec)
        .filter((home) => !movesAlong && !allows(view, added, home))
        .map((home) => ({ name: claim.name, home }));
    });
    const home = excluded[0]?.home;
    if (home === undefined) {
      continue;
    }
    const names = excluded.filter((one) => one.home.nodeId === home.nodeId).map(({ name }) => name);
    // Only a constraint that the service does not have yet can send it away.
    const hasNewConstraint = unmetOn(view, task, home).some(
      (one) => !stored?.spec.task.placement?.constraints.includes(one),
    );
    const hasOneHome = names.length === excluded.length;
    if (hasNewConstraint && hasOneHome && nodeOfCopies(sources, task, home, names) !== undefined) {
      followsCopies = true;
      continue;
    }
    const ways = exclusionWays(sources, task, home, names);
    const isRollback = stored !== undefined && same(stored.previousSpec, changed.spec);
    const updatesFirst = (ways[0]?.commands.length ?? 0) > 1;
    const afterwards =
      isRollback && updatesFirst
        ? `. After an update, a plain rollback no longer leads to this spec: find its number with \`skein service history ${changed.spec.name}\`, and give it to --to`
        : '';
    throw precondition(
      `the constraints exclude ${home.hostname}, the home of ${listed(names.map(dataText))}. First ${waysText(ways)}${afterwards}`,
    );
  }
  return isTyped || followsCopies;
}

/** False if the service has no data, or if the constraint allows all its homes. A later label of a node then moves nothing. */
function maySendAway(view: ReadView, service: Service, constraint: string): boolean {
  return nextTasks(view, service).some((task) =>
    homeClaims(view, task, service.spec).some(({ name }) => {
      const own = bindingCopies(view, name).filter((copy) => writerOf(copy, task.serviceName) !== undefined);
      return own.length === 0 || own.some((copy) => !allows(view, [constraint], copy));
    }),
  );
}

/** Those under which the stored service uses the data. */
function constraintsFor(
  view: ReadView,
  stored: Service | undefined,
  slot: number,
  name: string,
): readonly string[] {
  const task = stored && nextTask(view, stored, slot);
  return task && homeClaims(view, task).some((claim) => claim.name === name) ? constraintsOf(task) : [];
}

// Judges new constraints of a service against the homes of its data. Only those that a person types into `service update` may
// give up a home. Any other change that excludes one is refused. Pure.
import { same } from '../../../shared/model/same.ts';
import type { Service } from '../../../shared/model/service.ts';
import { dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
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

/** @returns the changed service, which remembers the typed constraints that may send it away from its data */
export function withTypedConstraints(
  view: ReadView,
  stored: Service,
  changed: Service,
  isTyped: boolean,
): Service {
  const { typedConstraints: earlier = [], ...service } = changed;
  const before = stored.spec.task.placement?.constraints ?? [];
  const typedConstraints = (service.spec.task.placement?.constraints ?? []).filter((one) =>
    before.includes(one) ? earlier.includes(one) : isTyped && maySendAway(view, service, one),
  );
  return typedConstraints.length > 0 && managersKnowMarks(view) ? { ...service, typedConstraints } : service;
}

/**
 * Why a change is refused, and what to do. Undefined if it excludes no home that was allowed before.
 * @param stored absent for a new service
 * @param isTyped a person has typed it, so its new constraints may give up a home. Its new mounts may not
 */
export function exclusionProblem(
  sources: AdviceSources,
  stored: Service | undefined,
  changed: Service,
  isTyped: boolean,
): string | undefined {
  const { view } = sources;
  const isMeant = (one: string) => isTyped && !stored?.spec.task.placement?.constraints.includes(one);
  const isConstrained = (changed.spec.task.placement?.constraints.length ?? 0) > 0;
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
    if (home !== undefined) {
      const names = excluded.filter((one) => one.home.nodeId === home.nodeId).map(({ name }) => name);
      const ways = exclusionWays(sources, task, home, names);
      const limit = ways.some(({ kind }) => kind === 'move')
        ? ''
        : `, and \`skein volume move\` takes no ${names.some(isFolder) ? 'bound folder' : 'volume from there now'}`;
      const isRollback = stored !== undefined && same(stored.previousSpec, changed.spec);
      const updatesFirst = (ways[0]?.commands.length ?? 0) > 1;
      const afterwards =
        isRollback && updatesFirst
          ? `. After an update, a plain rollback no longer leads to this spec: find its number with \`skein service history ${changed.spec.name}\`, and give it to --to`
          : '';
      return `the constraints exclude ${home.hostname}, the home of ${listed(names.map(dataText))}${limit}. First ${waysText(ways)}${afterwards}`;
    }
  }
  return undefined;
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

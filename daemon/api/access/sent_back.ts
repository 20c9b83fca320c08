// Refuses a spec that a role has read with hidden parts. Stored, it would replace those parts. Pure.
import { HIDDEN, HIDDEN_LABEL } from '../../../shared/api/access.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { Labels } from '../../../shared/model/meta.ts';

/** @param words parts of the spec that an answer masks @throws SkeinError `hidden-parts` */
export function refuseHidden(labels: Labels, words: readonly string[] = []): void {
  if (HIDDEN_LABEL in labels || words.includes(HIDDEN)) {
    const stack = labels[STACK_LABEL];
    const roles = stack === undefined ? 'admin' : `deploy for stack ${stack}`;
    throw new SkeinError(
      'denied',
      'hidden-parts',
      `this spec was read with a role that hides parts of it, so it cannot be stored: the change needs the role ${roles}`,
    );
  }
}

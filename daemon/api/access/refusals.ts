// The two checks that scopes and routes make of a caller. Both let a client with all rights pass.
import { needsRole, outsideStacks } from '../../../shared/access/errors.ts';
import { coversStack } from '../../../shared/model/access.ts';
import type { Caller } from './caller.ts';

/** @throws SkeinError `outside-stacks` */
export function requireStack(caller: Caller | undefined, what: string, stack: string): void {
  if (caller !== undefined && !coversStack(caller.grant.spec, stack)) {
    throw outsideStacks(caller.grant.spec, what, stack);
  }
}

/** @throws SkeinError `needs-role` */
export function requireAdmin(caller: Caller | undefined, what: string): void {
  if (caller !== undefined) {
    throw needsRole(caller.grant.spec, 'admin', what);
  }
}

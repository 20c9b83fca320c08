// The refusals of roles. Each names what is missing, and what an admin types to give it.
import type { Role } from '../api/access.ts';
import { SkeinError } from '../errors.ts';
import type { Allowance, GrantSpec } from '../model/access.ts';

/** The codes with which a grant is refused. The audit keeps their messages, so these must hold no secret. */
export const REFUSALS: readonly string[] = [
  'grant-ended',
  'hidden-parts',
  'needs-allowance',
  'needs-role',
  'outside-stacks',
  'roles-need-upgrade',
  'too-many-connections',
];

/** @param name empty if it is not known any more */
export function grantEnded(name: string): SkeinError {
  const grant = name === '' ? 'the grant' : `grant ${name}`;
  return new SkeinError(
    'denied',
    'grant-ended',
    `${grant} has ended or was removed: ask an admin for a new one`,
  );
}

export function grantsUnknown(): SkeinError {
  return new SkeinError(
    'unavailable',
    'grants-unknown',
    'this node knows no grants now, because it is no manager, is locked, or has just started: use another manager, or try again',
  );
}

export function tooManyConnections(name: string, most: number): SkeinError {
  return new SkeinError(
    'exhausted',
    'too-many-connections',
    `grant ${name} has ${most} connections to this manager, which is the most: end some of its commands`,
  );
}

/** @param what such as "removing a node" */
export function needsRole({ name, role }: GrantSpec, least: Role, what: string): SkeinError {
  return new SkeinError('denied', 'needs-role', `${what} needs the role ${least}, and ${name} has ${role}`);
}

/**
 * @param what such as "service db_main"
 * @param stack empty for what belongs to no stack
 */
export function outsideStacks({ name, stacks }: GrantSpec, what: string, stack: string): SkeinError {
  const owner = stack === '' ? 'no stack' : `stack ${stack}`;
  return new SkeinError(
    'denied',
    'outside-stacks',
    `${what} belongs to ${owner}, and ${name} has only ${stacks.join(', ')}`,
  );
}

/** @param what such as "service shop_web binds /srv/shop" */
export function needsAllowance({ name }: GrantSpec, what: string, allowance: Allowance): SkeinError {
  return new SkeinError(
    'denied',
    'needs-allowance',
    `${what}, which ${name} may not use. An admin can allow it: ${allowCommand(allowance)}`,
  );
}

export function allowCommand({ stack, kind, value }: Allowance): string {
  return `skein access allow ${shellWord(stack)} ${shellWord(value === '' ? kind : `${kind}=${value}`)}`;
}

/** An admin pastes the command, and a user with fewer rights has chosen the text. */
function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

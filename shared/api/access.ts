// The words of roles and grants that the daemon, the command and the web page share.

/** Each role may do all that the ones before it may. */
export const ROLES = ['view', 'deploy', 'admin'] as const;
export type Role = (typeof ROLES)[number];

/** A client with all rights names a grant in this header, and then has only the rights of that grant. */
export const AS_HEADER = 'skein-as';

/** The account on each manager to which the keys of grants log in. */
export const SSH_ACCOUNT = 'skein';

export const GRANT_NAME = /^[a-zA-Z0-9][\w.-]{0,63}$/;
export const GRANT_NAME_RULE =
  'the name of a grant has at most 64 letters, digits, dots, hyphens and underscores, and begins with a letter or digit';
export const STACK_PATTERN = /^(?:\*|[a-zA-Z0-9][\w-]{0,62}\*?)$/;

/** Stands in an answer for a value that the client's role may not see. */
export const HIDDEN = '<hidden>';
/** Stands for the labels that the role may not see. A spec with hidden parts always has it. */
export const HIDDEN_LABEL = 'skein.hidden';

export function isAtLeast(role: Role, least: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(least);
}

/** @param pattern a stack's name, or its beginning with `*` at the end */
export function matchesStack(pattern: string, stack: string): boolean {
  return stack !== '' && (pattern.endsWith('*') ? stack.startsWith(pattern.slice(0, -1)) : stack === pattern);
}

/** The answer of `GET /skein/access/self`. */
export interface OwnAccessJson {
  /** Empty for root and the group `docker`. */
  readonly Name: string;
  readonly Role: Role;
  /** Patterns. `*` for a client without limits. */
  readonly Stacks: readonly string[];
}

export interface GrantJson extends OwnAccessJson {
  readonly SshKeys: readonly string[];
  readonly CreatedAt: string;
  readonly CreatedBy: string;
  readonly EndsAt?: string;
}

/** The answer of `DELETE /skein/access/grants/NAME`. */
export interface WarningsJson {
  readonly Warnings: readonly string[];
}

/** The answer of `POST /skein/access/grants`. */
export interface AddedGrantJson extends WarningsJson, Pick<GrantJson, 'Name' | 'Role' | 'EndsAt'> {
  /** Their addresses, as a URL has them. */
  readonly Managers: readonly string[];
}

export interface AllowanceJson {
  readonly Stack: string;
  readonly Kind: string;
  readonly Value: string;
}

/** The answer of `GET /skein/access`. */
export interface AccessList {
  readonly Grants: readonly GrantJson[];
  readonly Allowances: readonly AllowanceJson[];
}

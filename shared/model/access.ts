// What the store keeps about who may do what: grants, and what an admin has allowed a stack beyond the role `deploy`.
import { matchesStack, type Role } from '../api/access.ts';
import type { Id, Meta } from './meta.ts';

export interface GrantSpec {
  readonly name: string;
  readonly role: Role;
  /** Patterns of names. An admin has `*`. */
  readonly stacks: readonly string[];
  /** Each is a type and a public key in base64, with a space between them. */
  readonly sshKeys: readonly string[];
  /** 0: never. */
  readonly endsAt: number;
  readonly createdBy: string;
}

/** One thing outside its stack that the role `deploy` may use for the matching stacks. */
export interface Allowance {
  /** A pattern of names. */
  readonly stack: string;
  /** A later release may know more kinds. An unknown one allows nothing. */
  readonly kind: string;
  /** Empty for a kind without values. */
  readonly value: string;
}

/** A grant that is removed and made again has another id. */
export type Grant = {
  readonly id: Id;
  readonly meta: Meta;
  readonly kind: 'grant';
  readonly spec: GrantSpec;
};

export type Access =
  Grant | { readonly id: Id; readonly meta: Meta; readonly kind: 'allowance'; readonly allowance: Allowance };

export function grantsAmong(records: Iterable<Access>): readonly Grant[] {
  return [...records].filter((record) => record.kind === 'grant');
}

export function allowancesAmong(records: Iterable<Access>): readonly Allowance[] {
  return [...records].filter((record) => record.kind === 'allowance').map(({ allowance }) => allowance);
}

export function hasEnded({ endsAt }: GrantSpec, now: number): boolean {
  return endsAt !== 0 && endsAt <= now;
}

/** @param stack empty for what belongs to no stack. Only an admin has that */
export function coversStack({ role, stacks }: GrantSpec, stack: string): boolean {
  return role === 'admin' || stacks.some((pattern) => matchesStack(pattern, stack));
}

/** True if the grant may change the stack, and so sees it whole. */
export function ownsStack(grant: GrantSpec, stack: string): boolean {
  return grant.role !== 'view' && coversStack(grant, stack);
}

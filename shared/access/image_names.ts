// Decides whose the name of an image is. A deploy calls its images `STACK-SERVICE`, so a stack owns the names that begin so.
// An admin gives it further ones by the allowance `image`. Pure.
import { carrierName } from '../api/shipped_files.ts';
import { familiarName, type Reference, repositoryOf } from '../image_reference.ts';
import { type Allowance, coversStack, type GrantSpec } from '../model/access.ts';

export type NameOwner =
  | { readonly kind: 'own' }
  /** Another's, which an admin lets this grant use. */
  | { readonly kind: 'lent' }
  /** Every grant may use it, and none may give it to an image. */
  | { readonly kind: 'shared' }
  /** The stack may be a pattern, or empty if it is gone. */
  | { readonly kind: 'foreign'; readonly stack: string };

export interface NameFacts {
  readonly grant: GrantSpec;
  readonly allowances: readonly Allowance[];
  /** The stacks that have services. Needed only for a name that `looksOwned`. */
  readonly stacks: readonly string[];
  /** Those of them with a service that has this name. */
  readonly users: readonly string[];
}

const BUILT_TAG = /^build-[0-9a-f]{12}$/;
const CARRIERS = carrierName('').slice(0, -1);

export function repositoryName(name: Reference): string {
  return familiarName(repositoryOf(name));
}

/** Whether a stack may own it without an allowance. */
export function looksOwned(name: Reference): boolean {
  return stemOf(name).includes('-');
}

export function ownerOfName(name: Reference, facts: NameFacts): NameOwner {
  const owner = holderOf(name, facts);
  const lends = ({ kind, value, stack }: Allowance) =>
    kind === 'image-ro' && isMatch(value, repositoryName(name)) && sharesStack(facts.grant, stack);
  return owner.kind !== 'own' && facts.allowances.some(lends) ? { kind: 'lent' } : owner;
}

function holderOf(name: Reference, { grant, allowances, stacks, users }: NameFacts): NameOwner {
  const repository = repositoryName(name);
  const given = allowances.filter(({ kind, value }) => kind === 'image' && isMatch(value, repository));
  if (given.some(({ stack }) => sharesStack(grant, stack))) {
    return { kind: 'own' };
  }
  if (given[0] !== undefined) {
    return { kind: 'foreign', stack: given[0].stack };
  }
  const stem = stemOf(name);
  const covered = [...grant.stacks, ...stacks.filter((stack) => coversStack(grant, stack))];
  const own = longestClaim(covered, stem);
  const isForeign = (stack: string) => !coversStack(grant, stack);
  // A grant for `shop-*` must not get the image shop-api-server of stack shop by making a stack shop-api.
  const used = longestClaim(users.filter(isForeign), stem);
  const foreign = used ?? longestClaim(stacks.filter(isForeign), stem);
  // The first build of a preview `shop-x` comes before its stack exists, and its name begins as those of `shop` do.
  const ownLength = own === undefined ? 0 : own.length + Number(own.pattern.endsWith('*'));
  if (foreign !== undefined && (used !== undefined || foreign.length >= ownLength)) {
    return { kind: 'foreign', stack: foreign.pattern };
  }
  if (own !== undefined) {
    return { kind: 'own' };
  }
  return BUILT_TAG.test(name.tag) || repository === CARRIERS
    ? { kind: 'foreign', stack: '' }
    : { kind: 'shared' };
}

/** Whether both are names of one thing: of one repository, or of one archive of shipped files. */
export function isSameThing(one: Reference, other: Reference): boolean {
  const repository = repositoryName(one);
  return repository === repositoryName(other) && (repository !== CARRIERS || one.tag === other.tag);
}

/** Whether some stack matches both the grant and the pattern. */
export function sharesStack({ stacks }: GrantSpec, pattern: string): boolean {
  return stacks.some((own) => isMatch(own, pattern) || isMatch(pattern, own));
}

function isMatch(pattern: string, text: string): boolean {
  return pattern.endsWith('*') ? text.startsWith(pattern.slice(0, -1)) : text === pattern;
}

/** The part that begins with a stack's name. Empty for the name of a registry or of one of its users. */
function stemOf(name: Reference): string {
  const repository = repositoryName(name);
  return repository === CARRIERS ? dashed(name.tag) : repository.includes('/') ? '' : dashed(repository);
}

function dashed(text: string): string {
  return text.toLowerCase().replace(/[^a-z0-9]+/g, '-');
}

/** A dash must follow the stack's name. Otherwise stack `redis` could replace the image `redis` for all. */
function longestClaim(patterns: readonly string[], stem: string) {
  const claims = patterns.map((pattern) => {
    const isOpen = pattern.endsWith('*');
    const beginning = dashed(isOpen ? pattern.slice(0, -1) : `${pattern}-`);
    const holds = stem.startsWith(beginning) && stem.includes('-', beginning.length - Number(!isOpen));
    return { pattern, length: beginning.length, holds };
  });
  return claims
    .filter(({ holds }) => holds)
    .sort((one, other) => other.length - one.length)
    .at(0);
}

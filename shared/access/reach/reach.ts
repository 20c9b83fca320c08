// The words of the tables that say what a spec reaches outside its stack. A table has a rule for each field of a type, so a
// new field does not compile until somebody has judged it. Pure.
import { STACK_LABEL } from '../../model/dependency.ts';
import { type Annotations, labelValue, type Labels } from '../../model/meta.ts';
import type { Mount } from '../../model/container.ts';
import type { NetworkSpec } from '../../model/networks/network.ts';
import type { DataKind } from '../../model/secret.ts';
import type { ServiceSpec } from '../../model/service.ts';
import type { AllowanceKind } from '../allowances.ts';

export interface Reach {
  /** Follows the name of the object, such as "binds /srv/shop". */
  readonly text: string;
  /** Absent: no allowance opens it. */
  readonly kind?: AllowanceKind;
  readonly value?: string;
}

/** What the caller knows of the cluster. An object that it does not know is judged by its name. */
export interface Surroundings {
  /** @param ref an id or a name */
  network(ref: string): NetworkSpec | undefined;
  data(kind: DataKind, ref: string): Annotations | undefined;
  service(name: string): ServiceSpec | undefined;
  /** How the cluster's services mount the volumes whose names match. */
  mounts(name: string | RegExp): readonly Mount[];
  hasStack(name: string): boolean;
}

export interface Scope {
  /** Of the object that is judged. */
  readonly name: string;
  readonly stack: string;
  readonly surroundings: Surroundings;
  /** True for the stacks of the grant. */
  isOwn(stack: string): boolean;
}

export type Rule<Value> = (value: Value, scope: Scope) => readonly Reach[];
export type FieldRules<Spec> = { readonly [Field in keyof Spec]-?: Rule<NonNullable<Spec[Field]>> };

/** It acts only inside the container, or on the stack's own objects. */
export const harmless: Rule<unknown> = () => [];
/** The rule of the enclosing object reads it. */
export const judgedAbove: Rule<unknown> = () => [];

export function byFields<Spec extends object>(rules: FieldRules<Spec>): Rule<Spec> {
  const table: object = rules;
  const byName = new Map<string, Rule<unknown>>(Object.entries(table));
  return (spec, scope) =>
    Object.entries(spec)
      .filter(([, value]) => value !== undefined)
      .flatMap(([field, value]) => byName.get(field)?.(value, scope) ?? [{ text: `has the field ${field}` }]);
}

export function each<Item>(rule: Rule<Item>): Rule<readonly Item[]> {
  return (items, scope) => items.flatMap((item) => rule(item, scope));
}

/** A label of skein that is not listed is closed. @param rules a key that ends with a dot stands for all that begin with it */
export function byLabels(rules: Readonly<Record<string, Rule<string>>>): Rule<Labels> {
  const exact = new Map(Object.entries(rules));
  const prefixes = [...exact].filter(([key]) => key.endsWith('.'));
  return (labels, scope) =>
    Object.entries(labels).flatMap(([key, value]) => {
      const rule = exact.get(key) ?? prefixes.find(([prefix]) => key.startsWith(prefix))?.[1];
      return rule?.(value, scope) ?? (key.startsWith('skein.') ? [{ text: `has the label ${key}` }] : []);
    });
}

export function allHarmless(...keys: readonly string[]): Readonly<Record<string, Rule<string>>> {
  return Object.fromEntries(keys.map((key) => [key, harmless]));
}

/** For the stack's label on a container or a volume. */
export const namesOwnStack: Rule<string> = (stack, scope) =>
  scope.isOwn(stack) && !stack.includes('{{') ? [] : [{ text: `has the label ${STACK_LABEL}=${stack}` }];

/** Empty for what belongs to no stack. */
export function stackOf({ labels }: Pick<Annotations, 'labels'>): string {
  return labelValue(labels, STACK_LABEL);
}

/** `shop` and `shop_x` for the name `shop_x_data`. */
export function possibleStacks(name: string): readonly string[] {
  return Array.from(name.matchAll(/_/g), ({ index }) => name.slice(0, index));
}

/** `shop_x_data` is a name of the stack `shop_x` if that exists, else of `shop`. */
export function isOwnName(name: string, { stack, surroundings, isOwn }: Scope): boolean {
  const prefixes = possibleStacks(name);
  const owner = prefixes.findLast((prefix) => prefix === stack || surroundings.hasStack(prefix));
  // A stack that is gone may have left its volumes, and the grant could make it again.
  return owner === undefined ? prefixes.some(isOwn) : isOwn(owner);
}

/** @param found the object of this name, if it is known */
export function objectReach(
  kind: 'network' | 'service' | DataKind,
  name: string,
  found: Annotations | undefined,
  scope: Scope,
): readonly Reach[] {
  const isOwn = found === undefined ? isOwnName(name, scope) : scope.isOwn(stackOf(found));
  const value = found?.name ?? name;
  return isOwn ? [] : [{ text: `uses the ${kind} ${value}`, kind, value }];
}

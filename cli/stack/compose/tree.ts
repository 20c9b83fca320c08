// The values of compose files as a tree in which each value knows where it was written. It keeps that through long forms,
// `extends` and merging.
import { ComposeError, type Place } from './errors.ts';
import type { Tally } from './tally.ts';
import type { Variables } from './text/interpolate.ts';

export type Scalar = string | number | boolean | null;
export type KeyPath = readonly (string | number)[];
export type MergeTag = '!reset' | '!override';

/** What the values of a file are read with. An included file has its own. */
export interface Scope {
  /** Relative paths start here. */
  readonly directory: string;
  /** The same, except in a file that `extends` names. */
  readonly projectDirectory: string;
  readonly variables: Variables;
  /** True for --skip-interpolation. */
  readonly keepsVariables: boolean;
  readonly tally: Tally;
}

export interface Origin extends Place {
  readonly scope: Scope;
  /** A number as the file spells it, or a text that had variables. Messages show this in place of their values. */
  readonly written: string | undefined;
}

export interface Tree {
  readonly value: Scalar | Tree[] | Map<string, Tree>;
  readonly origin: Origin;
  readonly tag?: MergeTag | undefined;
  /** The value is a path that was relative. */
  readonly wasRelative?: boolean;
}

/** What a short form stands for. Keys without a value are left out. */
export type Literal = Scalar | Literal[] | { readonly [key: string]: Literal | undefined };

export function refuse(tree: Tree, message: string): never {
  throw new ComposeError(tree.origin, message);
}

export function warn({ origin }: Tree, message: string): void {
  origin.scope.tally.warn(origin, message);
}

export function treeOf(literal: Literal, origin: Origin): Tree {
  if (literal === null || typeof literal !== 'object') {
    return { value: literal, origin };
  }
  if (Array.isArray(literal)) {
    return { value: literal.map((item) => treeOf(item, origin)), origin };
  }
  const entries = Object.entries(literal).flatMap(([key, item]) =>
    item === undefined ? [] : [[key, treeOf(item, origin)] as const],
  );
  return { value: new Map(entries), origin };
}

export function itemsOf(tree: Tree | undefined): readonly Tree[] {
  return Array.isArray(tree?.value) ? tree.value : [];
}

/** Without the keys that are reset. */
export function entriesOf(tree: Tree | undefined): (readonly [string, Tree])[] {
  return tree?.value instanceof Map ? [...tree.value].filter(([, child]) => child.tag !== '!reset') : [];
}

function childOf(tree: Tree | undefined, key: string | number): Tree | undefined {
  const child = tree?.value instanceof Map ? tree.value.get(String(key)) : itemsOf(tree)[Number(key)];
  return child?.tag === '!reset' ? undefined : child;
}

export function find(tree: Tree | undefined, ...path: KeyPath): Tree | undefined {
  return path.reduce(childOf, tree);
}

/** The value at the path, or else the nearest one that contains it. */
export function nearest(tree: Tree, path: KeyPath): Tree {
  return find(tree, ...path) ?? nearest(tree, path.slice(0, -1));
}

export function textAt(tree: Tree | undefined, ...path: KeyPath): string | undefined {
  const value = find(tree, ...path)?.value;
  return value === undefined || typeof value === 'object' ? undefined : String(value);
}

/** A copy of a mapping with these keys set, or removed if they have no value. */
export function withEntries(tree: Tree, changes: Iterable<readonly [string, Tree | undefined]>): Tree {
  const value = new Map(tree.value instanceof Map ? tree.value : []);
  for (const [key, child] of changes) {
    if (child === undefined) {
      value.delete(key);
    } else {
      value.set(key, child);
    }
  }
  return { ...tree, value };
}

export function withEntry(tree: Tree, key: string, child: Tree | undefined): Tree {
  return withEntries(tree, [[key, child]]);
}

export function plain(tree: Tree): Literal {
  const { value } = tree;
  if (value instanceof Map) {
    return Object.fromEntries(entriesOf(tree).map(([key, child]) => [key, plain(child)]));
  }
  return Array.isArray(value) ? value.map(plain) : value;
}

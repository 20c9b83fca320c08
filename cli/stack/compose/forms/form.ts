// A form says all about one kind of value: what a file may write, its long form, how two files merge it, and its defaults.
// This file makes forms of mappings and lists from the forms of their parts.
import { CONTEXT_KEY, DATA_KEY } from '../project.ts';
import {
  entriesOf,
  find,
  itemsOf,
  type Literal,
  plain,
  refuse,
  type Tree,
  treeOf,
  withEntries,
} from '../tree.ts';

export type JsonType = 'string' | 'number' | 'boolean' | 'null' | 'array' | 'object';

export interface Schema {
  readonly type: readonly JsonType[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly patternProperties?: Readonly<Record<string, true>>;
  readonly additionalProperties?: Schema | false;
  readonly propertyNames?: { readonly pattern: string };
  readonly items?: Schema;
}

export interface Form {
  /** For one file. It requires no key, because another file may have it. */
  readonly schema: Schema;
  /** The long form of a value that fits the schema. */
  read(tree: Tree): Tree;
  merge(earlier: Tree, later: Tree): Tree;
  /** The merged value with its defaults. */
  finish(tree: Tree): Literal;
  /** True if the finished value means the same as no value. */
  isEmpty(value: Literal): boolean;
}

export function merge(form: Form, earlier: Tree | undefined, later: Tree): Tree {
  const isReplaced = earlier === undefined || earlier.tag === '!reset' || later.tag !== undefined;
  return isReplaced ? later : form.merge(earlier, later);
}

export function withTypes(schema: Schema, ...types: readonly JsonType[]): Schema {
  return { ...schema, type: [...new Set([...types, ...schema.type])] };
}

/** A value that a later file replaces. */
export function single(type: readonly JsonType[], read = (tree: Tree) => tree): Form {
  return {
    schema: { type },
    read,
    merge: (_earlier, later) => later,
    finish: plain,
    isEmpty: (value) => !value,
  };
}

/** For values whose false, 0 or emptiness means something. */
export function kept(form: Form): Form {
  return { ...form, isEmpty: () => false };
}

export function replaced(form: Form): Form {
  return { ...form, merge: (_earlier, later) => later };
}

/** Takes a further step after reading. */
export function refined(form: Form, refine: (tree: Tree) => Tree): Form {
  return { ...form, read: (tree) => refine(form.read(tree)) };
}

/** Also takes a text that stands for the long form. */
export function withShort(form: Form, longOf: (text: string, tree: Tree) => Literal): Form {
  return {
    ...form,
    schema: withTypes(form.schema, 'string'),
    read: (tree) =>
      form.read(typeof tree.value === 'string' ? treeOf(longOf(tree.value, tree), tree.origin) : tree),
  };
}

export function hasVariables({ value, origin }: Tree): boolean {
  return origin.scope.keepsVariables && typeof value === 'string' && value.includes('$');
}

/** For a form that parses text, which it cannot do while --skip-interpolation leaves variables in it. */
export function parsed(form: Form): Form {
  return { ...form, read: (tree) => (hasVariables(tree) ? tree : form.read(tree)) };
}

/** Null stays null, and changes nothing in a merge. */
export function orNull(form: Form): Form {
  return {
    ...form,
    schema: withTypes(form.schema, 'null'),
    read: (tree) => (tree.value === null ? tree : form.read(tree)),
    merge: (earlier, later) => (later.value === null ? earlier : form.merge(earlier, later)),
    finish: (tree) => (tree.value === null ? null : form.finish(tree)),
  };
}

function readChild(form: Form, child: Tree): Tree {
  return child.tag === undefined ? form.read(child) : { ...form.read(child), tag: child.tag };
}

function mergeEntries(earlier: Tree, later: Tree, formOf: (key: string) => Form): Tree {
  const entries = later.value instanceof Map ? [...later.value] : [];
  return withEntries(
    { value: earlier.value, origin: earlier.origin },
    entries.map(([key, child]) => [key, merge(formOf(key), find(earlier, key), child)]),
  );
}

/** The value of an `x-` key. */
const EXTENSION: Form = {
  ...kept(single(['null'])),
  merge(earlier, later) {
    if (Array.isArray(earlier.value) && Array.isArray(later.value)) {
      return { ...later, value: [...earlier.value, ...later.value] };
    }
    const areMappings = earlier.value instanceof Map && later.value instanceof Map;
    return areMappings ? mergeEntries(earlier, later, () => EXTENSION) : later;
  },
};

interface RecordOptions {
  readonly required?: readonly string[];
  readonly defaults?: (tree: Tree) => Readonly<Record<string, Literal>>;
  readonly keepsExtensions?: boolean;
}

/** A mapping with known keys. A key without a value counts as absent, unless its form takes null. */
export function record(fields: Readonly<Record<string, Form>>, options: RecordOptions = {}): Form {
  const formOf = (key: string) => fields[key] ?? EXTENSION;
  const counts = (key: string, { value, tag }: Tree) =>
    key.startsWith('x-')
      ? options.keepsExtensions
      : value !== null || tag !== undefined || formOf(key).schema.type.includes('null');
  const readField = (key: string, child: Tree): Tree =>
    child.value === null && child.tag !== undefined
      ? { ...child, tag: '!reset' }
      : readChild(formOf(key), child);
  const properties = Object.entries(fields).map(([key, { schema }]) => [key, withTypes(schema, 'null')]);
  return {
    schema: {
      type: ['object'],
      properties: Object.fromEntries(properties),
      patternProperties: { '^x-': true },
      additionalProperties: false,
    },
    read(tree) {
      const misplaced = options.keepsExtensions ? undefined : find(tree, DATA_KEY);
      if (misplaced !== undefined) {
        refuse(misplaced, `belongs at the top of the file, as a list of paths: ${DATA_KEY}: [./uploads]`);
      }
      const context = options.keepsExtensions ? undefined : find(tree, CONTEXT_KEY);
      if (context !== undefined) {
        refuse(context, 'belongs at the top of the file, because a stack runs on one cluster');
      }
      return withEntries(
        tree,
        entriesOf(tree).map(([key, child]) => [key, counts(key, child) ? readField(key, child) : undefined]),
      );
    },
    merge: (earlier, later) => mergeEntries(earlier, later, formOf),
    finish(tree) {
      const result: Record<string, Literal> = {};
      for (const [key, child] of entriesOf(tree)) {
        const value = formOf(key).finish(child);
        if (!formOf(key).isEmpty(value)) {
          result[key] = value;
        }
      }
      const missing = options.required?.find((key) => result[key] === undefined);
      if (missing !== undefined) {
        refuse(tree, `needs a value for "${missing}"`);
      }
      return { ...options.defaults?.(tree), ...result };
    },
    isEmpty: () => false,
  };
}

const hasNoParts = (value: Literal) => Object.keys(value ?? {}).length === 0;

/** A mapping whose keys the user chooses. */
export function mapOf(form: Form): Form {
  return {
    schema: { type: ['object'], additionalProperties: form.schema },
    read: (tree) =>
      withEntries(
        tree,
        entriesOf(tree).map(([key, child]) => [key, readChild(form, child)]),
      ),
    merge: (earlier, later) => mergeEntries(earlier, later, () => form),
    finish: (tree) => Object.fromEntries(entriesOf(tree).map(([key, child]) => [key, form.finish(child)])),
    isEmpty: hasNoParts,
  };
}

/** Also takes a list of texts, each of which stands for one key of the mapping. */
export function orList(form: Form, entryOf: (text: string, item: Tree) => readonly [string, Literal]): Form {
  const entry = (item: Tree) => {
    const [key, value] = entryOf(String(item.value), item);
    return [key, treeOf(value, item.origin)] as const;
  };
  return {
    ...form,
    schema: { ...withTypes(form.schema, 'array'), items: { type: ['string'] } },
    read(tree) {
      // An item that is only a variable may be empty.
      const items = itemsOf(tree).filter(({ value }) => value !== '');
      // A variable in a key is never replaced. So with --skip-interpolation such a list stays a list.
      if (items.some((item) => hasVariables(item) && entry(item)[0].includes('$'))) {
        return tree;
      }
      return form.read(Array.isArray(tree.value) ? withEntries(tree, items.map(entry)) : tree);
    },
    merge: (earlier, later) =>
      Array.isArray(earlier.value) || Array.isArray(later.value)
        ? refuse(later, 'cannot be merged while a name has a variable. Leave out --skip-interpolation')
        : form.merge(earlier, later),
  };
}

/** A list to which a later file appends. An item takes the place of an earlier one with the same identity. */
export function listOf(form: Form, identityOf?: (item: Tree) => string | undefined): Form {
  const unique = (items: Tree[]) => [
    ...new Map(items.map((item) => [identityOf?.(item) ?? JSON.stringify(plain(item)), item])).values(),
  ];
  return {
    schema: { type: ['array'], items: form.schema },
    read(tree) {
      const items = itemsOf(tree).map((item) => form.read(item));
      return { ...tree, value: identityOf === undefined ? items : unique(items) };
    },
    merge: (earlier, later) => ({ ...later, value: unique([...itemsOf(earlier), ...itemsOf(later)]) }),
    finish: (tree) => itemsOf(tree).map((item) => form.finish(item)),
    isEmpty: hasNoParts,
  };
}

/** Also takes one text in place of a list. */
export function orOne(list: Form): Form {
  return withShort(list, (text) => (text === '' ? [] : [text]));
}

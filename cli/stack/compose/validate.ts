// Checks the keys and types of one document against the schema of the forms, and words the first mistake.
import { Ajv, type ErrorObject } from 'ajv';
import { once } from '../../../shared/once.ts';
import { suggestion } from './errors.ts';
import { FILE } from './forms/file.ts';
import { type JsonType, type Schema, withTypes } from './forms/form.ts';
import { SERVICE } from './forms/service.ts';
import { entriesOf, find, nearest, plain, refuse, textAt, type Tree } from './tree.ts';

/** Compiling takes longer than validating, so ajv neither checks the schema nor optimizes. */
const ajv = once(
  () =>
    new Ajv({
      meta: false,
      validateSchema: false,
      allowUnionTypes: true,
      verbose: true,
      messages: false,
      code: { optimize: false },
    }),
);

const TYPE_NAMES: Readonly<Record<JsonType, string>> = {
  string: 'text',
  number: 'a number',
  boolean: 'a boolean',
  array: 'a list',
  object: 'a mapping',
  null: 'empty',
};

/** The schema of a mapping that checks only the names of its keys. */
function outline(schema: Schema): object {
  return {
    ...schema,
    properties: Object.fromEntries(Object.keys(schema.properties ?? {}).map((key) => [key, true])),
  };
}

const FILE_OUTLINE = outline(FILE.schema);
const SECTIONS = {
  ...FILE.schema.properties,
  services: {
    ...FILE.schema.properties?.['services'],
    additionalProperties: outline(withTypes(SERVICE.schema, 'null')),
  },
};

/** Checks key by key, so that ajv compiles only the small part of the schema that a file uses. */
export function validate(document: Tree): void {
  check(document, FILE_OUTLINE);
  checkValues(document, SECTIONS);
  for (const [, service] of entriesOf(find(document, 'services'))) {
    checkValues(service, SERVICE.schema.properties);
  }
}

function checkValues(mapping: Tree, schemas: Readonly<Record<string, object>> = {}): void {
  for (const [key, child] of entriesOf(mapping)) {
    const schema = schemas[key];
    if (schema !== undefined) {
      check(child, schema);
    }
  }
}

function check(tree: Tree, schema: object): void {
  const fits = ajv().compile(schema);
  const error = fits(plain(tree)) ? undefined : fits.errors?.[0];
  if (error !== undefined) {
    explain(error, tree);
  }
}

function explain(error: ErrorObject, checked: Tree): never {
  const path = error.instancePath
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  const tree = nearest(checked, path);
  const schema = error.parentSchema as Schema;
  if (error.propertyName !== undefined) {
    refuse(nearest(tree, [error.propertyName]), 'a name may only have letters, digits, ".", "_" and "-"');
  }
  if (error.keyword === 'additionalProperties') {
    const key = String(error.params['additionalProperty']);
    const child = nearest(tree, [key]);
    refuse(child, `unknown key${keyHint(key, child, schema)}`);
  }
  const expected = schema.type.filter((type) => type !== 'null').map((type) => TYPE_NAMES[type]);
  const found = typeOf(tree);
  refuse(tree, `must be ${expected.join(' or ')}, not ${TYPE_NAMES[found]}${typeHint(found, schema)}`);
}

function keyHint(key: string, value: Tree, { properties = {} }: Schema): string {
  if (textAt(value, 'image') || find(value, 'build')) {
    return '. A service belongs directly under "services:"';
  }
  const near = suggestion(key, Object.keys(properties));
  const children = Object.entries(properties).map(([name, schema]) => [schema, `"${name}:"`] as const);
  const places = [
    ...children,
    [SERVICE.schema, 'a service'],
    [SERVICE.schema.properties?.['deploy'], '"deploy:"'],
  ] as const;
  const [, place] = places.find(([schema]) => Object.hasOwn(schema?.properties ?? {}, key)) ?? [];
  return near || (place ? `. It belongs directly under ${place}` : '. Keys of your own must begin with "x-"');
}

function typeHint(found: JsonType, { type }: Schema): string {
  if (type.includes('array') && !type.includes('string')) {
    return '. Begin each item with "- "';
  }
  return type.includes('string') && found !== 'array' && found !== 'null' ? '. Put it in quotes' : '';
}

function typeOf({ value }: Tree): JsonType {
  if (value === null) {
    return 'null';
  }
  return Array.isArray(value) ? 'array' : (typeof value as JsonType);
}

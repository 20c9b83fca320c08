// Random request bodies after Docker's own API description: every field that it lists, with values of the right type, and now
// and then of a wrong one.
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly allOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
}

const { definitions }: { readonly definitions: Readonly<Record<string, Schema>> } = JSON.parse(
  readFileSync(new URL('../../compat/schemas/v1.50.json', import.meta.url), 'utf8'),
);

/** Texts that some field takes, and texts that none does. */
const text = fc.constantFrom(
  '',
  'a',
  '/a',
  'host',
  'private',
  'none',
  'bridge',
  'container:x',
  'local',
  'runc',
  'default',
  '0',
  '0-1',
  '80/tcp',
  '/dev/null',
  '/dev/loop0',
  '/tmp:/t',
  'c 1:3 rwm',
  'rwm',
  'size=1m',
  'nofile',
  'no',
  'always',
  '{{.ID}}',
  'a b',
  '../..',
  '\0',
  'é\n',
  '-1',
  'x'.repeat(300),
);
const number = fc.constantFrom(0, 0, 1, -1, 100, 512, 6_291_456, 1e9, 2 ** 31, 2 ** 53, -5, 0.5);
/** Deep enough for every field of a container. */
const DEPTH_MAX = 6;

/** The schema with its references and parts put together. */
function resolved(schema: Schema): Schema {
  if (schema.$ref !== undefined) {
    return resolved(definitions[schema.$ref.replace('#/definitions/', '')] ?? {});
  }
  const parts = [schema, ...(schema.allOf ?? []).map(resolved)];
  const properties: NonNullable<Schema['properties']> = Object.assign(
    {},
    ...parts.map((part) => part.properties),
  );
  return Object.assign({}, ...parts, { properties });
}

function fieldValue(schema: Schema, depth: number): fc.Arbitrary<unknown> {
  const { type, enum: values, properties = {}, additionalProperties, items } = resolved(schema);
  const kind = typeof type === 'string' ? type : type?.find((one) => one !== 'null');
  if (values !== undefined) {
    return fc.oneof({ weight: 6, arbitrary: fc.constantFrom(...values) }, text);
  }
  if (kind === 'boolean') {
    return fc.boolean();
  }
  if (kind === 'integer' || kind === 'number') {
    return number;
  }
  if (kind === 'array') {
    return depth > DEPTH_MAX
      ? fc.constant([])
      : fc.array(fieldValue(items ?? {}, depth + 1), { maxLength: 2 });
  }
  if (Object.keys(properties).length > 0 && depth <= DEPTH_MAX) {
    return someFields(properties, depth);
  }
  return typeof additionalProperties === 'object' && depth <= DEPTH_MAX
    ? fc.dictionary(text, fieldValue(additionalProperties, depth + 1), { maxKeys: 2 })
    : text;
}

function someFields(properties: Readonly<Record<string, Schema>>, depth: number): fc.Arbitrary<object> {
  const field = fc
    .constantFrom(...Object.entries(properties))
    .chain(([name, schema]) =>
      fc
        .oneof(
          { weight: 15, arbitrary: fieldValue(schema, depth + 1) },
          { weight: 1, arbitrary: fc.jsonValue({ maxDepth: 2 }) },
        )
        .map((value) => [name, value] as const),
    );
  return fc.array(field, { maxLength: 3 }).map((entries) => Object.fromEntries(entries));
}

/** The path of each value that an object of this definition can have. Lists add nothing to a path, and maps end it. */
export function fieldsOf(definition: string): readonly string[] {
  const below = (schema: Schema): readonly string[] => {
    const { items, properties = {} } = resolved(schema);
    const paths = Object.entries(properties).flatMap(([name, one]) =>
      below(one).map((rest) => `.${name}${rest}`),
    );
    return items === undefined ? (paths.length === 0 ? [''] : paths) : below(items);
  };
  return below({ $ref: `#/definitions/${definition}` }).map((path) => path.slice(1));
}

/** A few fields at a time, so that many bodies are right. */
export function bodiesOf(definition: string): fc.Arbitrary<object> {
  return someFields(resolved({ $ref: `#/definitions/${definition}` }).properties ?? {}, 0);
}

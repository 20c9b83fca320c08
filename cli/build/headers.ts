// What a build sends in headers, because queries get into logs: secrets, and credentials for the registries of its images.
import { readFileSync } from 'node:fs';
import { registryAuthFor } from '../client/registry_auth.ts';
import type { Context } from '../context.ts';
import { CliError, messageOf, UsageError } from '../errors.ts';
import { toMap } from '../opts/pairs.ts';
import { serverOfImage } from '../registry/credentials.ts';

/** Encoded. The daemon reads 16 KiB of headers. */
const SECRETS_MAX_BYTES = 12 * 1024;

type Headers = Readonly<Record<string, string>>;

export async function credentialsHeader(
  dockerfile: string,
  args: Readonly<Record<string, string>>,
  context: Context,
): Promise<Headers> {
  const found: Record<string, unknown> = {};
  for (const [server, image] of new Map(
    imagesIn(dockerfile, args).map((name) => [serverOfImage(name), name]),
  )) {
    const header = await registryAuthFor(image, context);
    if (header !== undefined) {
      found[server] = JSON.parse(Buffer.from(header, 'base64url').toString());
    }
  }
  return { 'x-registry-config': encoded(found) };
}

/** The names behind FROM and `from=`, also those of stages. The daemon gets no credentials for other registries. */
export function imagesIn(dockerfile: string, args: Readonly<Record<string, string>>): readonly string[] {
  const values = new Map(Object.entries(args));
  const expand = (text: string): string =>
    text
      .replace(/["']/g, '')
      .replace(
        /\$\{(\w+)(?::?-([^}]*))?\}|\$(\w+)/g,
        (_all, braced, otherwise, plain) => values.get(braced ?? plain) || (otherwise ?? ''),
      );
  for (const [, name = '', value = ''] of dockerfile.matchAll(/^[ \t]*ARG\s+(\w+)=(\S+)/gim)) {
    values.set(name, values.get(name) ?? expand(value));
  }
  return [...dockerfile.matchAll(/(?:^[ \t]*FROM\s+(?:--\S+\s+)*|[-,=]from=)([^\s,]+)/gim)].map(
    ([, name = '']) => expand(name),
  );
}

export function secretsHeader(lines: readonly string[], env: Context['env']): Headers {
  const header = encoded(Object.fromEntries(lines.map((line) => readSecret(line, env))));
  if (header.length > SECRETS_MAX_BYTES) {
    throw new CliError('the secrets of a build have 6 KiB at most, all together');
  }
  return lines.length === 0 ? {} : { 'x-build-secrets': header };
}

/** An id alone names a variable if there is one, and otherwise a file. */
function readSecret(line: string, env: Context['env']): readonly [id: string, base64: string] {
  const { id = '', type, source, src = source, env: named, ...unknown } = toMap(line.split(','));
  if (id === '' || Object.keys(unknown).length > 0) {
    throw new UsageError('invalid --secret: write id=NAME,src=FILE or id=NAME,env=VARIABLE');
  }
  const isVariable = type === 'env' || (type === undefined && src === undefined && env[id] !== undefined);
  const variable = named ?? (isVariable ? (src ?? id) : undefined);
  try {
    return [
      id,
      (variable === undefined ? readFileSync(src ?? id) : Buffer.from(env[variable] ?? '')).toString(
        'base64',
      ),
    ];
  } catch (error) {
    throw new CliError(`cannot read the secret ${id}: ${messageOf(error)}`);
  }
}

function encoded(value: unknown): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

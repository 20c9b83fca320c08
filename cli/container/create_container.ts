// Creates a container for `skein create` and `skein run`: reads the files that its flags name, and pulls a missing image.
import { access, writeFile } from 'node:fs/promises';
import { hasCode } from '../client/client.ts';
import { registryAuthFor } from '../client/registry_auth.ts';
import type { Context } from '../context.ts';
import { CliError, EXIT_USAGE, messageOf, UsageError } from '../errors.ts';
import type { Call } from '../flags/parse.ts';
import { showMessages } from '../image/messages.ts';
import { splitReference } from '../image/reference.ts';
import { readEnvironmentFile } from '../opts/pairs.ts';
import { readTextFile } from '../opts/text_file.ts';
import { createBody, type Streams } from './options/create_body.ts';
import type { CREATE_FLAGS } from './options/create_flags.ts';

const PULL = ['always', 'missing', 'never'];

/** @returns the container's id. @throws CliError with docker's exit code for containers that were not created */
export async function createContainer(
  context: Context,
  { flags, args, changed }: Pick<Call<typeof CREATE_FLAGS>, 'flags' | 'args' | 'changed'>,
  streams: Streams,
): Promise<string> {
  const { api, env, stdout, stderr } = context;
  const [image = '', ...command] = args;
  const { cidfile, pull = 'missing', platform } = flags;
  if (!PULL.includes(pull)) {
    throw new UsageError(`invalid pull option: '${pull}': must be one of ${PULL.join(', ')}`);
  }
  await requireFree(cidfile);
  const [envLines, labelLines, securityOptions] = await Promise.all([
    Promise.all(flags['env-file'].map(readEnvironmentFile)),
    Promise.all(flags['label-file'].map(readLabels)),
    Promise.all(flags['security-opt'].map(withProfile)),
  ]);
  const { rows, columns } = stdout;
  const body = createBody(flags, {
    image,
    command,
    env,
    streams,
    changed,
    securityOptions,
    envLines: envLines.flat(),
    labelLines: labelLines.flat(),
    consoleSize: flags.tty && rows !== undefined && columns !== undefined ? [rows, columns] : undefined,
  });
  const create = () =>
    api.post<{ readonly Id: string; readonly Warnings?: readonly string[] | null }>('/containers/create', {
      query: { name: flags.name, platform },
      body,
    });
  const fetchImage = () => pullImage(context, image, { platform, isQuiet: flags.quiet });
  if (pull === 'always') {
    await fetchImage();
  }
  const created = await create().catch(async (error: unknown) => {
    if (pull !== 'missing' || !hasCode(error, 'image-not-found', (text) => text.includes('No such image'))) {
      throw error;
    }
    stderr.write(`Unable to find image '${withTag(image)}' locally\n`);
    await fetchImage();
    return create();
  });
  for (const warning of created.Warnings ?? []) {
    stderr.write(`WARNING: ${warning}\n`);
  }
  if (cidfile !== undefined) {
    await writeFile(cidfile, created.Id);
  }
  return created.Id;
}

async function requireFree(cidfile: string | undefined): Promise<void> {
  const isTaken =
    cidfile !== undefined &&
    (await access(cidfile).then(
      () => true,
      () => false,
    ));
  if (isTaken) {
    const hint = `make sure the other container isn't running or delete ${cidfile}`;
    throw new CliError(`container ID file found, ${hint}`, { exitCode: EXIT_USAGE });
  }
}

async function readLabels(path: string): Promise<readonly string[]> {
  const lines = (await readTextFile(path, 'label file')).split('\n').map((line) => line.trimStart());
  return lines.filter((line) => line !== '' && !line.startsWith('#'));
}

/** The daemon cannot read the client's files, so it gets the profile itself. */
async function withProfile(option: string): Promise<string> {
  const [, path = ''] = /^seccomp[=:](.*)$/s.exec(option) ?? [];
  if (path === '' || ['unconfined', 'builtin'].includes(path) || path.startsWith('{')) {
    return option;
  }
  const text = await readTextFile(path, 'seccomp profile');
  try {
    return `seccomp=${JSON.stringify(JSON.parse(text))}`;
  } catch (error) {
    throw new CliError(`compacting json for seccomp profile (${path}) failed: ${messageOf(error)}`);
  }
}

async function pullImage(
  { api, env, stderr }: Context,
  image: string,
  { platform, isQuiet }: { readonly platform: string | undefined; readonly isQuiet: boolean },
): Promise<void> {
  const { repository, tag } = splitReference(image);
  const auth = await registryAuthFor(image, { env, stderr });
  const answer = await api.stream('POST', '/images/create', {
    query: { fromImage: repository, tag: tag === '' ? 'latest' : tag, platform },
    ...(auth !== undefined && { headers: { 'x-registry-auth': auth } }),
    endless: true,
  });
  await showMessages(answer, stderr, isQuiet);
}

function withTag(image: string): string {
  return splitReference(image).tag === '' ? `${image}:latest` : image;
}

// skein cp: files between a container and this machine.
import { lstatSync, realpathSync } from 'node:fs';
import { dirname, posix, resolve } from 'node:path';
import { type Command, defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { CliError, messageOf } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { humanSize } from '../../shared/formats/units.ts';
import { receiveArchive } from '../image/archive.ts';
import { baseOf, copyPlace, splitArgument } from './copy/copy_place.ts';
import type { OnSkipped } from './copy/file_system.ts';
import { isLocalDirectory, localFileSystem, unpackLocal, uploadOf } from './copy/local_files.ts';

const STAT_HEADER = 'x-docker-container-path-stat';
/** Bits of Go's os.FileMode. */
const DIRECTORY = 2 ** 31;
const LINK = 2 ** 27;

interface PathStat {
  readonly mode: number;
  readonly linkTarget: string;
}

interface Copy {
  readonly container: string;
  readonly from: string;
  readonly to: string;
  readonly followsLink: boolean;
  /** The container's user gets the files. */
  readonly toUser: boolean;
  readonly isQuiet: boolean;
}

export const command: Command = defineCommand({
  usage: 'container cp [OPTIONS] [CONTAINER:]SRC_PATH|- [CONTAINER:]DEST_PATH|-',
  summary: 'Copy files/folders between a container and the local filesystem',
  aliases: ['container cp', 'cp'],
  examples: [
    ['cp web:/etc/nginx .', 'copy a directory out'],
    ['cp site/. web:/www', 'copy what a directory has into another one'],
    ['cp web:/var/log - | tar t', 'get an archive'],
  ],
  flags: {
    archive: toggle('Archive mode (copy all uid/gid information)', 'a'),
    'follow-link': toggle('Always follow symbol link in SRC_PATH', 'L'),
    quiet: toggle(
      'Suppress progress output during copy. Progress output is automatically suppressed if no terminal is attached',
      'q',
    ),
  },
  args: { min: 2, max: 2 },
  async run(context, { flags, args: [source = '', destination = ''] }) {
    if (source === '' || destination === '') {
      throw new CliError(`${source === '' ? 'source' : 'destination'} can not be empty`);
    }
    const [from, to] = [splitArgument(source), splitArgument(destination)];
    const copy = {
      from: from.path,
      to: to.path,
      followsLink: flags['follow-link'],
      toUser: flags.archive,
      isQuiet: flags.quiet || context.stdout.isTTY !== true,
    };
    if (from.container !== undefined && to.container !== undefined) {
      throw new CliError('copying between containers is not supported');
    }
    if (from.container !== undefined) {
      await copyOut(context, { ...copy, container: from.container });
    } else if (to.container !== undefined) {
      await copyIn(context, { ...copy, container: to.container });
    } else {
      throw new CliError('must specify at least one container source');
    }
    return 0;
  },
});

async function copyOut({ api, stdout, stderr }: Context, copy: Copy): Promise<void> {
  const { container, to } = copy;
  const link = copy.followsLink ? await look(api, container, copy.from) : undefined;
  const from = link !== undefined && isKind(link, LINK) ? link.linkTarget : copy.from;
  const query = { path: from };
  const archive = await api.stream('GET', archivePath(container), { query, endless: true });
  if (to === '-') {
    await receiveArchive(archive, undefined, stdout);
    return;
  }
  const path = `${resolve(to)}${/\/\.?$/.exec(to)?.[0] ?? ''}`;
  const isDirectory = isLocalDirectory(path);
  if (isDirectory === undefined && isLocalDirectory(dirname(resolve(to))) !== true) {
    archive.destroy();
    throw new CliError(`invalid output path: directory "${dirname(resolve(to))}" does not exist`);
  }
  const stat = readStat(archive.headers[STAT_HEADER]);
  // With -L the copy has the name of the link.
  const source = { base: baseOf(copy.from), isDirectory: stat !== undefined && isKind(stat, DIRECTORY) };
  const place = { ...copyPlace(source, { path, isDirectory }), base: baseOf(from) };
  const size = await unpackLocal(await localFileSystem(), archive, place, warnOfSkipped(stderr));
  tell(stderr, copy, size, path);
}

async function copyIn({ api, stdin, stderr }: Context, copy: Copy): Promise<void> {
  const { container, to } = copy;
  let path = to;
  let stat = await look(api, container, to);
  if (stat !== undefined && isKind(stat, LINK)) {
    path = stat.linkTarget;
    stat = await look(api, container, path);
  }
  const isDirectory = stat && isKind(stat, DIRECTORY);
  if (copy.from === '-') {
    if (isDirectory !== true) {
      throw new CliError(`destination "${container}:${to}" must be a directory`);
    }
    await send(api, copy, path, stdin);
    return;
  }
  const from = localSource(copy.from, copy.followsLink);
  const source = { base: baseOf(resolvedName(copy.from)), isDirectory: from.isDirectory };
  const place = copyPlace(source, { path, isDirectory });
  let size = 0;
  const archive = (await localFileSystem()).pack(from.path, place.name, warnOfSkipped(stderr));
  const upload = uploadOf(archive, (bytes) => {
    size += bytes;
  });
  await send(api, copy, place.directory, upload);
  tell(stderr, copy, size, `${container}:${path}`);
}

async function send(
  api: Context['api'],
  { container, toUser }: Copy,
  path: string,
  upload: NodeJS.ReadableStream,
): Promise<void> {
  const query = { path, noOverwriteDirNonDir: 'true', ...(toUser && { copyUIDGID: 'true' }) };
  const answer = await api.stream('PUT', archivePath(container), { query, upload, endless: true });
  answer.resume();
}

/** A link is copied as a link, unless the path goes on behind it. */
function localSource(
  text: string,
  followsLink: boolean,
): { readonly path: string; readonly isDirectory: boolean } {
  const end = /(?:^|\/)(\.?)$/.exec(text);
  try {
    const absolute = followsLink || end !== null ? realpathSync(text) : resolve(text);
    const path = end?.[1] === '.' ? `${absolute}/.` : absolute;
    return { path, isDirectory: lstatSync(absolute).isDirectory() };
  } catch (error) {
    throw new CliError(`lstat ${resolve(text)}: ${messageOf(error)}`, { cause: error });
  }
}

function resolvedName(text: string): string {
  return /(?:^|\/)\.$/.test(text) ? text : resolve(text);
}

async function look(api: Context['api'], container: string, path: string): Promise<PathStat | undefined> {
  try {
    const answer = await api.stream('HEAD', archivePath(container), { query: { path } });
    answer.resume();
    return readStat(answer.headers[STAT_HEADER]);
  } catch {
    // The copy itself says what is wrong. A missing file is no error for a destination.
    return undefined;
  }
}

function readStat(header: string | readonly string[] | undefined): PathStat | undefined {
  return typeof header === 'string' ? JSON.parse(Buffer.from(header, 'base64').toString()) : undefined;
}

function isKind({ mode }: PathStat, bit: number): boolean {
  return Math.floor(mode / bit) % 2 === 1;
}

function archivePath(container: string): string {
  return posix.join('/containers', encodeURIComponent(container), 'archive');
}

function warnOfSkipped(stderr: Context['stderr']): OnSkipped {
  return (name) => stderr.write(`Warning: ${name} was left out, because it is no file, folder or link\n`);
}

function tell(stderr: Context['stderr'], { isQuiet }: Copy, size: number, place: string): void {
  if (!isQuiet) {
    stderr.write(`Successfully copied ${humanSize(size)} to ${place}\n`);
  }
}

// COPY, ADD and WORKDIR: the steps that write files without a container.
import { posix } from 'node:path';
import { SkeinError } from '../../shared/errors.ts';
import { isGitAddress, withoutPasswords } from '../../shared/file_tree/git_checkout.ts';
import { hasWildcard } from '../../shared/formats/glob.ts';
import { type Copy, isUrl } from '../dockerfile/copy.ts';
import { download, fetchRepository } from './download.ts';
import type { ImageConfig } from '../image/api.ts';
import type { ContextFiles } from './context/context.ts';
import type { Copied, CopyJob, CopySource, Selection } from './files/job.ts';
import { filesFrom, type Performed, type Step, type StepTools } from './step.ts';

interface FoundSource extends Selection {
  /** Undefined for a pattern that names nothing. */
  readonly digest: string | undefined;
  readonly root: () => Promise<string>;
  readonly unpacks: boolean;
}

export function directoryStep({ workingDir, user }: ImageConfig, tools: StepTools): Step {
  return {
    key: workingDir,
    perform: () => write({ sources: [], to: workingDir, owner: user || undefined }, tools),
  };
}

/** @throws SkeinError `copy-source-missing`, `download-failed`, `git-failed`, `bad-checksum` */
export async function copyStep(copy: Copy, tools: StepTools): Promise<Step> {
  const { keyword, to, owner, mode, texts, excluded } = copy;
  const isRemote = (source: string): boolean => keyword === 'ADD' && (isUrl(source) || isGitAddress(source));
  const patterns = copy.sources.filter((source) => !isRemote(source));
  const files = patterns.length === 0 ? undefined : await filesFrom(copy.from, patterns, tools);
  const found: FoundSource[] = [];
  for (const source of copy.sources) {
    found.push(
      files === undefined || isRemote(source)
        ? await fetchSource(source, copy, tools)
        : findSource(source, copy, files),
    );
  }
  if (texts.length === 0 && found.every(({ digest }) => digest === undefined)) {
    tools.print(` ---> [Warning] No file of the context matches ${copy.sources.join(' ')}\n`);
  }
  return {
    key: [copy, found.map(({ digest }) => digest)],
    async perform() {
      const sources: CopySource[] = [];
      for (const source of found) {
        sources.push({ kind: 'files', ...source, excluded, root: await source.root() });
      }
      sources.push(...texts.map((text) => ({ kind: 'text', ...text }) as const));
      // A stage that was built again often has the same files. Then the steps after this one need not run.
      const needsDigest = files?.isImage === true;
      const { layer, digest } = await write({ sources, to, owner, mode, needsDigest }, tools);
      return { layer, ...(needsDigest && { key: [copy, digest] }) };
    },
  };
}

async function write(
  job: Omit<CopyJob, 'kind' | 'root'>,
  { space, workers, imageId, print, signal }: StepTools,
): Promise<Performed & { readonly digest: string }> {
  const lowerDirs = await space.layersOf(imageId);
  const { root, upper } = await space.mount(lowerDirs);
  const copied: Copied = JSON.parse(
    await workers.run({ kind: 'copy', root, isForLayer: true, ...job }, signal),
  );
  for (const warning of copied.warnings) {
    print(` ---> [Warning] ${warning}\n`);
  }
  return { digest: copied.digest, layer: copied.layer ?? { kind: 'layer', upper, lowerDirs } };
}

/** `--parents` keeps the folders after `/./`, or all. */
function withParents(source: string): Selection {
  const pivot = source.indexOf('/./');
  const only = posix.resolve('/', source.slice(pivot + 1)).slice(1);
  return { pattern: source.slice(0, pivot + 1), ...(only !== '' && { only }) };
}

function findSource(source: string, copy: Copy, { digestOf, files }: ContextFiles): FoundSource {
  const { keyword, checksum, excluded, keepsParents, from } = copy;
  if (checksum !== undefined) {
    throw badChecksum(`--checksum is for addresses, and ${source} is none`);
  }
  const selection = keepsParents ? withParents(source) : { pattern: source };
  const digest = digestOf({ ...selection, excluded });
  if (digest === undefined && !hasWildcard(source)) {
    throw new SkeinError(
      'invalid',
      'copy-source-missing',
      `${keyword} failed: file not found in build context or excluded by .dockerignore: stat ${source}: file does not exist`,
    );
  }
  return { ...selection, digest, root: files, unpacks: copy.unpacks ?? from === undefined };
}

async function fetchSource(
  source: string,
  { checksum, keepsGitFolder, unpacks }: Copy,
  { clock, request, sources, space, signal }: StepTools,
): Promise<FoundSource> {
  request.fence?.checkDownload();
  if (isGitAddress(source)) {
    const { folder, commit } = await fetchRepository(source, await space.directory(), {
      keepsGitFolder,
      signal,
    });
    if (checksum !== undefined && !commit.startsWith(checksum)) {
      throw badChecksum(`${source} is at the commit ${commit}, not ${checksum}`);
    }
    sources.note(source, commit);
    return { digest: commit, root: async () => folder, pattern: '/', unpacks: false };
  }
  const root = await space.directory();
  const { digest } = await download(clock, source, root, signal);
  if (checksum !== undefined && digest !== checksum) {
    throw badChecksum(`${source} has the digest ${digest}, not ${checksum}`);
  }
  sources.note(source, digest);
  return { digest, root: async () => root, pattern: '*', unpacks: unpacks ?? false };
}

function badChecksum(problem: string): SkeinError {
  return new SkeinError('invalid', 'bad-checksum', withoutPasswords(`ADD failed: ${problem}`));
}

// COPY, ADD and WORKDIR: the steps that write files without a container.
import { SkeinError } from '../../shared/errors.ts';
import { isGitAddress, withoutPasswords } from '../../shared/file_tree/git_checkout.ts';
import { hasWildcard } from '../../shared/formats/glob.ts';
import { type Copy, isUrl } from '../dockerfile/copy.ts';
import { download, fetchRepository } from './download.ts';
import type { CopyJob, CopySource } from './files/job.ts';
import type { Performed, Step, StepTools } from './step.ts';

interface FoundSource {
  /** Undefined for a pattern that names nothing. */
  readonly digest: string | undefined;
  /** Absent: the context, or the image of `--from`. */
  readonly root?: string;
  readonly pattern: string;
  readonly unpacks: boolean;
}

export function directoryStep(path: string, tools: StepTools): Step {
  return { key: path, perform: () => write({ sources: [], to: `${path}/` }, tools) };
}

/** @throws SkeinError `copy-source-missing`, `download-failed`, `git-failed`, `bad-checksum` */
export async function copyStep(copy: Copy, tools: StepTools): Promise<Step> {
  const { to, owner, mode, texts } = copy;
  const image = copy.from === undefined ? undefined : await tools.imageFrom(copy.from);
  const found: FoundSource[] = [];
  for (const pattern of copy.sources) {
    found.push(
      image === undefined
        ? await findSource(pattern, copy, tools)
        : { digest: image.id, pattern, unpacks: false },
    );
  }
  if (texts.length === 0 && found.every(({ digest }) => digest === undefined)) {
    tools.say(` ---> [Warning] No file of the context matches ${copy.sources.join(' ')}\n`);
  }
  return {
    key: [copy, found.map(({ digest }) => digest)],
    async perform() {
      const root = image === undefined ? await tools.context.files() : await tools.space.filesOf(image.id);
      const sources: CopySource[] = [
        ...found.map((source) => ({ kind: 'files', root, ...source }) as const),
        ...texts.map((text) => ({ kind: 'text', ...text }) as const),
      ];
      const { layer, digest } = await write({ sources, to, owner, mode }, tools);
      // A stage that was built again often has the same files. Then the steps after this one need not run.
      return { layer, ...(image !== undefined && { key: [copy, digest] }) };
    },
  };
}

async function write(
  job: Omit<CopyJob, 'kind' | 'root'>,
  { space, workers, imageId, signal }: StepTools,
): Promise<Performed & { readonly digest: string }> {
  const lowerDirs = await space.layersOf(imageId);
  const { root, upper } = await space.mount(lowerDirs);
  const digest = await workers.run({ kind: 'copy', root, ...job }, signal);
  return { digest, layer: { kind: 'layer', upper, lowerDirs, mountPoints: [] } };
}

async function findSource(
  source: string,
  copy: Copy,
  { clock, context, space, signal }: StepTools,
): Promise<FoundSource> {
  const { keyword, checksum, keepsGitFolder, unpacks } = copy;
  if (keyword === 'ADD' && isGitAddress(source)) {
    const { folder, commit } = await fetchRepository(source, await space.directory(), {
      keepsGitFolder,
      signal,
    });
    if (checksum !== undefined && !commit.startsWith(checksum)) {
      throw badChecksum(`${source} is at the commit ${commit}, not ${checksum}`);
    }
    return { digest: commit, root: folder, pattern: '/', unpacks: false };
  }
  if (isUrl(source)) {
    const root = await space.directory();
    const { digest } = await download(clock, source, root, signal);
    if (checksum !== undefined && digest !== checksum) {
      throw badChecksum(`${source} has the digest ${digest}, not ${checksum}`);
    }
    return { digest, root, pattern: '*', unpacks: unpacks ?? false };
  }
  if (checksum !== undefined) {
    throw badChecksum(`--checksum is for addresses, and ${source} is none`);
  }
  const digest = context.digestOf(source);
  if (digest === undefined && !hasWildcard(source)) {
    throw new SkeinError(
      'invalid',
      'copy-source-missing',
      `${keyword} failed: file not found in build context or excluded by .dockerignore: stat ${source}: file does not exist`,
    );
  }
  return { digest, pattern: source, unpacks: unpacks ?? true };
}

function badChecksum(problem: string): SkeinError {
  return new SkeinError('invalid', 'bad-checksum', withoutPasswords(`ADD failed: ${problem}`));
}

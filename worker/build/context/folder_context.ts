// A context that is a folder of the client. The build asks for the paths that its steps read, and for no others.
import type { IgnoreRules } from '../../../shared/file_tree/ignore_rules.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { askedPath } from '../../dockerfile/context_paths.ts';
import type { ClientFolder, ListedFile } from '../api.ts';
import type { BuildTools } from '../build_tools.ts';
import { bytePath } from '../files/source_paths.ts';
import type { Progress } from '../progress.ts';
import type { StepSpace } from '../step_space.ts';
import type { Context, ContextFiles } from './context.ts';
import { FileIndex } from './file_index.ts';
import { updateCopy } from './folder_copy.ts';
import { checkTextSize, decodeText, readRules } from './text_file.ts';

export interface ContextDependencies extends BuildTools {
  /** Lasts as long as the build. */
  readonly space: StepSpace;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

interface FolderOptions {
  readonly folder: ClientFolder;
  readonly ignored: IgnoreRules;
  /** Of a transfer, in the progress. */
  readonly title: string;
}

export class FolderContext implements Context {
  private readonly dependencies: ContextDependencies;
  private readonly options: FolderOptions;
  private readonly loads: { readonly paths: ReadonlySet<string>; readonly files: Promise<ContextFiles> }[] =
    [];

  constructor(dependencies: ContextDependencies, options: FolderOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  select(patterns: readonly string[]): Promise<ContextFiles> {
    const asked = patterns.map(askedPath);
    const earlier = this.loads.find(({ paths }) => paths.has('') || asked.every((path) => paths.has(path)));
    if (earlier !== undefined) {
      return earlier.files;
    }
    const paths = new Set(asked);
    const files = this.load(paths.has('') ? [] : [...paths].sort());
    this.loads.push({ paths, files });
    return files;
  }

  private load(paths: readonly string[]): Promise<ContextFiles> {
    const { folders, space, progress, signal } = this.dependencies;
    const { folder, ignored, title } = this.options;
    return progress.during(title, async (step) => {
      const id = JSON.stringify([folder.key, paths, ignored.patterns()]);
      const copy = await folders.open({ id, sharing: 'private' }, async () => undefined, signal);
      space.defer(copy.close);
      const onProgress = (bytes: number): void => step.count('transferring context:', bytes);
      return folder.transfer({ paths, ignored, signal, onProgress }, (transfer) =>
        updateCopy(this.dependencies, copy.path, transfer),
      );
    });
  }
}

/** A Dockerfile or an ignore file. Undefined if the folder has none. @throws SkeinError `bad-dockerfile` */
export function readClientText(
  folder: ClientFolder,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const paths = [name.replace(/[*?[]/g, '[$&]')];
  return folder.transfer({ paths, ignored: readRules(), signal }, async (transfer) => {
    // The file, and the links that lead to it.
    const files: ListedFile[] = [];
    await transfer.list((file) => files.push(file));
    checkTextSize(
      files.reduce((sum, { entry }) => sum + entry.size, 0),
      name,
    );
    const index = new FileIndex(() => true);
    const reader = new TarReader(index);
    for await (const chunk of transfer.archive(files)) {
      reader.write(chunk);
    }
    const data = index.find(bytePath(name))?.data;
    return data && decodeText(Buffer.concat(data), name);
  });
}

// Opens the contexts of one build: the main one with the Dockerfile, and the named ones when a step first reads them.
import { familiarName, parseNameIfValid } from '../../../shared/image_reference.ts';
import type { BuildRequest, ClientFolder, ContextSource } from '../api.ts';
import { ArchiveContext } from './archive_context.ts';
import type { Context } from './context.ts';
import { type ContextDependencies, FolderContext, readClientText } from './folder_context.ts';
import { remoteContext } from './remote.ts';
import { IGNORE_FILE, noDockerfile, readRules } from './text_file.ts';

export class Contexts {
  private readonly dependencies: ContextDependencies;
  private readonly request: BuildRequest;
  private readonly opened = new Map<ContextSource, Promise<Context>>();

  constructor(dependencies: ContextDependencies, request: BuildRequest) {
    this.dependencies = dependencies;
    this.request = request;
  }

  /** @returns the main context, and the text of the Dockerfile */
  async main(): Promise<readonly [Context, string]> {
    const { context, dockerfile, dockerfileFolder } = this.request;
    if (context.kind !== 'folder') {
      const archive = await this.archive(context, dockerfile);
      return [
        archive,
        await (dockerfileFolder === undefined ? archive.dockerfile() : this.dockerfileIn(dockerfileFolder)),
      ];
    }
    const home = dockerfileFolder ?? context;
    const [text, own, common] = await Promise.all([
      this.dockerfileIn(home),
      this.text(home, dockerfile + IGNORE_FILE),
      this.text(context, IGNORE_FILE),
    ]);
    return [this.folder(context, own ?? common, '[internal] load build context'), text];
  }

  /** The files that a name in FROM or `--from` stands for. Undefined for a stage or an image. */
  filesOf(name: string): Promise<Context> | undefined {
    const source = this.named(name);
    if (source === undefined || source.kind === 'image') {
      return undefined;
    }
    const context =
      this.opened.get(source) ??
      (source.kind === 'folder'
        ? this.text(source, IGNORE_FILE).then((ignored) =>
            this.folder(source, ignored, `[context ${name}] load from client`),
          )
        : this.archive(source, 'context'));
    this.opened.set(source, context);
    return context;
  }

  /** The image that the name of an image stands for. */
  imageOf(name: string): string {
    const source = this.named(name);
    return source?.kind === 'image' ? source.name : name;
  }

  private named(name: string) {
    const { contexts } = this.request;
    const reference = parseNameIfValid(name);
    return contexts.get(name) ?? (reference && contexts.get(familiarName(reference).replace(/:latest$/, '')));
  }

  private text(folder: ClientFolder, name: string): Promise<string | undefined> {
    return readClientText(folder, name, this.dependencies.signal);
  }

  private dockerfileIn(folder: ClientFolder): Promise<string> {
    const { dockerfile } = this.request;
    return this.dependencies.progress.during(
      `[internal] load build definition from ${dockerfile}`,
      async () => {
        const text =
          (await this.text(folder, dockerfile)) ??
          (dockerfile === 'Dockerfile' ? await this.text(folder, 'dockerfile') : undefined);
        if (text === undefined) {
          throw noDockerfile(dockerfile);
        }
        return text;
      },
    );
  }

  private folder(folder: ClientFolder, ignored: string | undefined, title: string): Context {
    return new FolderContext(this.dependencies, { folder, title, ignored: readRules(ignored) });
  }

  private async archive(
    source: Exclude<ContextSource, ClientFolder>,
    dockerfile: string,
  ): Promise<ArchiveContext> {
    const { space, progress, signal } = this.dependencies;
    const place = { directory: await space.directory(), dockerfile, signal };
    const context = new ArchiveContext(this.dependencies, place);
    if (source.kind === 'archive') {
      // Without progress, because an answer must not begin before its upload has ended.
      await context.receive(source.archive);
    } else {
      const keepsGitFolder = /^(?:1|true)$/i.test(
        this.request.buildArgs.get('BUILDKIT_CONTEXT_KEEP_GIT_DIR') ?? '',
      );
      await progress.during('[internal] load remote build context', () =>
        context.receive(remoteContext(this.dependencies, source.address, { ...place, keepsGitFolder })),
      );
    }
    return context;
  }
}

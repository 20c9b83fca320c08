// Makes one tree of several files. Each document gets its long form, then its `include`, then its `extends`. Then it is merged
// over the documents before it.
import { dirname } from 'node:path';
import { ComposeError, suggestion } from './errors.ts';
import { expand } from './expand.ts';
import type { Files, WantedFile } from './files.ts';
import { FILE } from './forms/file.ts';
import { merge } from './forms/form.ts';
import { SERVICE } from './forms/service.ts';
import { CONTEXT_KEY, DATA_KEY } from './project.ts';
import { checkDepth } from './tally.ts';
import {
  entriesOf,
  find,
  itemsOf,
  type Origin,
  refuse,
  type Scope,
  textAt,
  type Tree,
  withEntries,
  withEntry,
  warn,
} from './tree.ts';
import { validate } from './validate.ts';

/**
 * @param including the files whose `include` led here
 * @returns undefined if all files are empty
 */
export function combine(
  files: Files,
  wanted: readonly WantedFile[],
  scope: Scope,
  including: readonly string[] = [],
): Tree | undefined {
  const documents = wanted.flatMap((file) => {
    const chain = [...including, file.path];
    if (including.includes(file.path)) {
      const names = chain.map((path) => files.nameOf(path));
      throw new ComposeError(file.place, `files include each other in a circle: ${names.join(' -> ')}`);
    }
    return documentsOf(files, file, scope).map((document) => {
      const included = itemsOf(find(document, 'include')).flatMap(
        (item) => include(files, item, chain) ?? [],
      );
      const own = withEntry(document, 'include', undefined);
      const { value } = merge(FILE, mergeIncluded(included), own);
      return new Inheritance(files).resolve({ ...own, value });
    });
  });
  return mergeInOrder(documents);
}

function documentsOf(files: Files, file: WantedFile, scope: Scope): Tree[] {
  return files.documents(file).map((yaml) => {
    const document = expand(yaml, files.nameOf(file.path), scope);
    validate(document);
    return FILE.read(document);
  });
}

function mergeInOrder(documents: readonly Tree[]): Tree | undefined {
  return documents.reduce<Tree | undefined>((earlier, later) => {
    // Each merge copies the lists of what came before.
    const copied = entriesOf(earlier).reduce((sum, [, section]) => sum + entriesOf(section).length, 0);
    later.origin.scope.tally.count(later.origin, copied);
    return merge(FILE, earlier, later);
  }, undefined);
}

/** Merges by halves, because a project may have a file for each service. */
function mergeIncluded(projects: readonly Tree[]): Tree | undefined {
  if (projects.length <= 1) {
    return projects[0];
  }
  const half = Math.floor(projects.length / 2);
  return mergeInOrder(
    [projects.slice(0, half), projects.slice(half)].flatMap((part) => mergeIncluded(part) ?? []),
  );
}

export function wantedFile({ value, origin }: Tree): WantedFile {
  return { path: String(value), place: origin };
}

function include(files: Files, item: Tree, chain: readonly string[]): Tree | undefined {
  checkDepth(item.origin, chain.length);
  const { scope } = item.origin;
  const wanted = itemsOf(find(item, 'path')).map(wantedFile);
  const first = wanted[0] ?? refuse(item, 'needs a value for "path"');
  const directory = textAt(item, 'project_directory') || dirname(first.path);
  const envFiles = itemsOf(find(item, 'env_file')).map(wantedFile);
  const variables = files.variables(
    envFiles.length > 0 ? envFiles : files.dotEnv(directory),
    scope.variables,
  );
  const project = combine(
    files,
    wanted,
    { ...scope, directory, projectDirectory: directory, variables },
    chain,
  );
  const dataPaths = find(project, DATA_KEY);
  if (dataPaths !== undefined) {
    warn(dataPaths, 'ignored in an included file: list these paths in the file that includes it');
  }
  const context = find(project, CONTEXT_KEY);
  if (context !== undefined) {
    warn(context, 'ignored in an included file: name the context in the file that includes it');
  }
  const sections = entriesOf(project).filter(([key]) => key !== 'name' && !key.startsWith('x-'));
  return project && borrowed({ ...project, value: new Map(sections) }, item.origin);
}

/** A copy for another place. Its tags have done their work, and must not act on the values there. */
function borrowed(tree: Tree, at: Origin): Tree {
  let { value } = tree;
  at.scope.tally.count(at, 1, typeof value === 'string' ? value.length : 0);
  if (value instanceof Map) {
    value = new Map(entriesOf(tree).map(([key, child]) => [key, borrowed(child, at)]));
  } else if (Array.isArray(value)) {
    value = value.map((item) => borrowed(item, at));
  }
  return { ...tree, value, tag: undefined };
}

/** Resolves `extends` for the services of one document. */
class Inheritance {
  private readonly files: Files;
  private readonly otherFiles = new Map<string, Tree | undefined>();
  private readonly resolved = new Map<Tree, Tree>();

  constructor(files: Files) {
    this.files = files;
  }

  resolve(document: Tree): Tree {
    const services = find(document, 'services');
    const entries = entriesOf(services).map(
      ([name, service]) => [name, this.extended(service, services, [])] as const,
    );
    return services === undefined
      ? document
      : withEntry(document, 'services', withEntries(services, entries));
  }

  private extended(service: Tree, neighbours: Tree | undefined, heirs: readonly Tree[]): Tree {
    const link = find(service, 'extends');
    if (link === undefined || this.resolved.has(service)) {
      return this.resolved.get(service) ?? service;
    }
    const chain = [...heirs, service];
    if (heirs.includes(service)) {
      refuse(
        link,
        `services extend each other in a circle: ${chain.map(({ origin }) => origin.key).join(' -> ')}`,
      );
    }
    checkDepth(link.origin, chain.length);
    const name = find(link, 'service') ?? refuse(link, 'needs a value for "service"');
    const file = find(link, 'file');
    const services = file === undefined ? neighbours : this.servicesOf(file);
    const base = find(services, String(name.value));
    if (base === undefined) {
      const hint = suggestion(
        String(name.value),
        entriesOf(services).map(([other]) => other),
      );
      refuse(
        name,
        `${file ? 'that' : 'this'} file has no service "${name.origin.written ?? name.value}"${hint}`,
      );
    }
    const inherited = borrowed(this.extended(base, services, chain), link.origin);
    const result = {
      ...service,
      value: SERVICE.merge(inherited, withEntry(service, 'extends', undefined)).value,
    };
    this.resolved.set(service, result);
    return result;
  }

  private servicesOf(file: Tree): Tree | undefined {
    const wanted = wantedFile(file);
    if (!this.otherFiles.has(wanted.path)) {
      const scope = { ...file.origin.scope, directory: dirname(wanted.path) };
      this.otherFiles.set(
        wanted.path,
        find(mergeInOrder(documentsOf(this.files, wanted, scope)), 'services'),
      );
    }
    return this.otherFiles.get(wanted.path);
  }
}

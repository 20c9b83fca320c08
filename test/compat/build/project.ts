// The files that the example Dockerfiles are built with, and how an image is compared with what an example expects.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';
import type { TarEntry } from '../../../shared/formats/tar/entry.ts';
import { TarReader } from '../../../shared/formats/tar/reader.ts';
import { run } from '../../cluster/support/command.ts';
import { projectRoot } from '../../cluster/support/lab.ts';
import type { Docker } from '../../support/api/docker_client.ts';

export interface Example {
  readonly name: string;
  readonly text: string;
  readonly args?: readonly string[];
  /** Besides those of the project. */
  readonly files?: Readonly<Record<string, string>>;
  /** All that differs from the base image, as `describeFile` writes it. */
  readonly tree: Tree;
  /** All that differs from the base image. Undefined: the field is gone. */
  readonly config?: Readonly<Record<string, unknown>>;
  readonly isFromScratch?: boolean;
}

export type Tree = Readonly<Record<string, string>>;

const BASE_CONFIG = { Cmd: ['sh'], Env: ['PATH=/bin'] };
/** dockerd adds these to each container. */
const OF_RUNTIME =
  /^(?:\.dockerenv|(?:dev|proc|sys)(?:\/.*)?|etc(?:\/(?:hosts|hostname|mtab|resolv\.conf))?)$/;

export function writeFiles(folder: string, files: Readonly<Record<string, string | Buffer>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

export function scratchFolder(): string {
  process.umask(0o022);
  return mkdtempSync(join(tmpdir(), 'skt-build-'));
}

/** A new folder with the project's files. */
export function makeProject(parent: string, files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(parent, 'project-'));
  writeFiles(folder, {
    'src/a.txt': 'a\n',
    'src/deep/b.txt': 'b\n',
    'src/run.sh': 'ran\n',
    'plain.gz': gzipSync('x'),
  });
  chmodSync(join(folder, 'src/run.sh'), 0o755);
  mkdirSync(join(folder, 'empty'));
  symlinkSync('src/a.txt', join(folder, 'link'));
  execFileSync('tar', ['--owner=7', '--group=8', '-czf', 'packed.tar.gz', '-C', 'src', 'deep'], {
    cwd: folder,
  });
  writeFiles(folder, files);
  return folder;
}

/** Imports `box:1`. @returns its files */
export async function importBase(docker: Docker, folder: string): Promise<Tree> {
  const archive = join(folder, 'box.tar');
  await run(`${projectRoot}deploy/web-image.sh`, [archive]);
  await docker.ok(['import', '--change', 'CMD ["sh"]', '--change', 'ENV PATH=/bin', archive, 'box:1']);
  return await treeOf(docker, 'box:1');
}

export async function expectImage(
  docker: Docker,
  image: string,
  base: Tree,
  example: Example,
): Promise<void> {
  const { tree, config } = await describeImage(docker, image, example.isFromScratch === true ? {} : base);
  expect(tree).toEqual(example.tree);
  expect(config).toEqual({ ...BASE_CONFIG, ...example.config });
}

/** Its config, and the files in which it differs from the base. */
export async function describeImage(docker: Docker, image: string, base: Tree) {
  const [tree, inspected] = await Promise.all([
    treeOf(docker, image),
    docker.ok(['image', 'inspect', image]),
  ]);
  const changed = Object.keys({ ...base, ...tree }).filter((path) => base[path] !== tree[path]);
  const [{ Config, Author }] = JSON.parse(inspected);
  return {
    tree: Object.fromEntries(changed.map((path) => [path, tree[path] ?? 'deleted'])),
    // dockerd names the image before the last step there. ArgsEscaped counts only on Windows.
    config: withoutEmpty({ ...Config, Author, Image: '', ArgsEscaped: false }),
  };
}

function withoutEmpty(fields: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const set = Object.entries(fields).filter(
    ([, value]) => !/^(?:null|false|0|""|\[\]|\{\})$/.test(JSON.stringify(value)),
  );
  return Object.fromEntries(
    set.map(([name, value]) => [name, name === 'Healthcheck' ? withoutEmpty(Object(value)) : value]),
  );
}

async function treeOf(docker: Docker, image: string): Promise<Tree> {
  const container = await docker.ok(['create', '--workdir', '/', image, 'none']);
  const { bytes } = await docker.run(['export', container]);
  await docker.ok(['rm', '-v', container]);
  const files: { readonly entry: TarEntry; readonly data: Buffer[] }[] = [];
  const reader = new TarReader({
    entry: (entry) => files.push({ entry, data: [] }),
    data: (part) => files.at(-1)?.data.push(part),
    end: () => undefined,
  });
  reader.write(bytes);
  reader.finish();
  return Object.fromEntries(
    files
      .map(
        ({ entry, data }) =>
          [String(entry.name).replace(/\/$/, ''), describeFile(entry, Buffer.concat(data))] as const,
      )
      .filter(([path]) => !OF_RUNTIME.test(path)),
  );
}

/** The usual mode and owner are left out. */
function describeFile({ type, mode, uid, gid, linkName }: TarEntry, data: Buffer): string {
  const usual = type === 'directory' ? 0o755 : type === 'symbolic-link' ? 0o777 : 0o644;
  return [
    (type !== 'file' ? `${type} ${linkName}` : data.includes(0) ? 'binary' : String(data)).trimEnd(),
    ...(mode === usual ? [] : [`mode ${mode.toString(8)}`]),
    ...(uid + gid === 0 ? [] : [`owner ${uid}:${gid}`]),
  ].join(', ');
}

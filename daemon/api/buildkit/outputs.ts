// `--output`: where the result of a build goes. It becomes an image of this node, or a folder or archive of the client.
import { createReadStream } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { bytesOf, textOf } from '../../../shared/file_tree/names.ts';
import { deviceNumbers } from '../../../shared/file_tree/tree_packer.ts';
import { parseName } from '../../../shared/image_reference.ts';
import { CLIENT_METHODS, type Received } from '../../../shared/wire/buildkit.ts';
import type { BuildOutput, ResultFiles } from '../../../worker/build/api.ts';
import { notImplemented } from '../errors.ts';
import { clientFailed } from './errors.ts';
import { writeGoMode } from './file_modes.ts';
import { nextPacket, type Packets } from './read_folder.ts';
import type { Session } from './session.ts';

/** buildx pushes by a call of its own. */
const SERVED_OPTIONS = ['name', 'push', 'load', 'dest', 'unpack'];

export function unusedOutputOptions({ options }: Received<'Exporter'>): readonly string[] {
  return Object.keys(options).filter((name) => !SERVED_OPTIONS.includes(name));
}

/** @param index its place among the build's outputs, by which the client knows it */
export function readOutput(
  { type, options }: Received<'Exporter'>,
  index: number,
  session: Session | undefined,
): BuildOutput {
  if (type === 'moby' || type === 'image') {
    const names = (options['name'] ?? '').split(',').filter((name) => name !== '');
    names.forEach(parseName);
    return { kind: 'image', names };
  }
  if (type !== 'local' && type !== 'tar') {
    throw notImplemented(`the output type ${type}: use local or tar, or docker save`);
  }
  if (session === undefined) {
    throw clientFailed(`the output type ${type} needs a session`);
  }
  const headers = { 'buildkit-attachable-exporter-id': [String(index)] };
  const asFolder = async (files: ResultFiles): Promise<void> => {
    const stream = await session.open(CLIENT_METHODS.writeFolder, headers, files.signal);
    await sendFolder(stream, files).finally(() => stream.close());
  };
  const asArchive = async ({ archive, onProgress, signal }: ResultFiles): Promise<void> => {
    const stream = await session.open(CLIENT_METHODS.writeFile, headers, signal);
    let bytes = 0;
    try {
      for await (const data of archive()) {
        await stream.send({ data });
        bytes += data.length;
        onProgress(bytes);
      }
      await stream.finish();
    } finally {
      stream.close();
    }
  };
  return type === 'local'
    ? { kind: 'files', title: 'exporting to client directory', send: asFolder }
    : { kind: 'files', title: 'exporting to client tarball', send: asArchive };
}

/** The client asks for data while the list still comes. */
async function sendFolder(stream: Packets, { root, onProgress }: ResultFiles): Promise<void> {
  const offered = new Map<number, Buffer>();
  async function answer(): Promise<void> {
    let bytes = 0;
    for (;;) {
      const { type, id } = await nextPacket(stream, 'REQUEST', 'FINISH');
      if (type === 'FINISH') {
        return;
      }
      const path = offered.get(id);
      if (path === undefined) {
        throw clientFailed('it asked for a file that was not offered');
      }
      offered.delete(id);
      for await (const data of createReadStream(path)) {
        await stream.send({ type: 'DATA', id, data });
        bytes += data.length;
        onProgress(bytes);
      }
      await stream.send({ type: 'DATA', id });
    }
  }
  await Promise.all([sendList(stream, textOf(Buffer.from(root)), offered), answer()]);
  stream.post({ type: 'FINISH' });
  await stream.finish();
}

/** Follows no link. @param offered gets the plain files by their place in the list */
async function sendList(stream: Packets, root: string, offered: Map<number, Buffer>): Promise<void> {
  const firstNames = new Map<string, Buffer>();
  let id = 0;
  async function walk(prefix: string): Promise<void> {
    for (const name of (await readdir(bytesOf(`${root}/${prefix}`), 'latin1')).sort()) {
      const [path, place] = [bytesOf(prefix + name), bytesOf(`${root}/${prefix}${name}`)];
      const status = await lstat(place, { bigint: true });
      const inode = `${status.dev} ${status.ino}`;
      const link = status.isSymbolicLink() ? await readlink(place, 'buffer') : firstNames.get(inode);
      if (status.isFile() && link === undefined) {
        offered.set(id, place);
        firstNames.set(inode, path);
      }
      const file = {
        path,
        mode: writeGoMode(Number(status.mode)),
        size: offered.has(id) ? Number(status.size) : 0,
        modifiedNs: String(status.mtimeNs),
        ...deviceNumbers(status.rdev),
        ...(link !== undefined && { link }),
      };
      id += 1;
      await stream.send({ type: 'STAT', file });
      if (status.isDirectory()) {
        await walk(`${prefix}${name}/`);
      }
    }
  }
  await walk('');
  await stream.send({ type: 'STAT' });
}

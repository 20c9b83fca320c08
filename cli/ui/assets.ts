// The files of the page, as `npm run build` bundled them. They are read once, so no request names a path on the disk.
import { readdir, readFile } from 'node:fs/promises';
import { extname } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { CliError, messageOf } from '../errors.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css',
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
};

export interface Asset {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzipped: Buffer;
}

export async function readAssets(folder: URL): Promise<ReadonlyMap<string, Asset>> {
  const read = async (name: string): Promise<[string, Asset]> => {
    const plain = await readFile(new URL(name, folder));
    const type = `${TYPES[extname(name)] ?? 'text/plain'}; charset=utf-8`;
    return [name, { type, plain, gzipped: await promisify(gzip)(plain) }];
  };
  try {
    return new Map(await Promise.all((await readdir(folder)).map(read)));
  } catch (cause) {
    throw new CliError(
      `the web page is missing: run 'npm run build', or install skein again (${messageOf(cause)})`,
      { cause },
    );
  }
}

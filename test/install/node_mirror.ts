// A folder with the layout of https://nodejs.org/dist, so that tests of the packages stay on this machine.
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../cluster/support/command.ts';

const PACK_LIMIT_MS = 120_000;

export interface NodeMirror {
  readonly env: { readonly NODEJS_ORG_MIRROR: string };
  readonly archive: string;
}

/** Offers the bytes as the program `node` of that release line. @param processor as Node.js names it */
export async function nodeMirror(
  folder: string,
  major: string,
  program: Uint8Array | string,
  processor: string = process.arch,
): Promise<NodeMirror> {
  const line = join(folder, `latest-v${major}.x`);
  const name = `node-v${major}.1.0-linux-${processor}`;
  mkdirSync(join(line, name, 'bin'), { recursive: true });
  writeFileSync(join(line, name, 'bin/node'), program);
  chmodSync(join(line, name, 'bin/node'), 0o755);
  writeFileSync(join(line, name, 'LICENSE'), 'the licence of Node.js\n');
  const pack = 'cd "$1" && tar -c "$2" | gzip -1 >"$2.tar.gz" && sha256sum *.tar.gz >SHASUMS256.txt';
  await run('sh', ['-c', pack, 'sh', line, name], { timeoutMs: PACK_LIMIT_MS });
  return { env: { NODEJS_ORG_MIRROR: `file://${folder}` }, archive: join(line, `${name}.tar.gz`) };
}

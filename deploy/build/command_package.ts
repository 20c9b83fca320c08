// Lays out the npm package of the command alone, from dist. It has no dependency, no install script and no native code.
//   node command_package.js FOLDER
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Plugin } from 'esbuild';
import { buildScript, DIST } from './script_bundle.ts';

const PROJECT = join(DIST, '..');
const COPIED = [
  'LICENSE',
  'bin/skein',
  'bin/package.json',
  'bin/node_version.js',
  'bin/cached_script.js',
  'dist/ui',
];

const portable: Plugin = {
  name: 'portable',
  setup({ onResolve }) {
    onResolve({ filter: /\/linux_files\.js$/ }, ({ resolveDir }) => ({
      path: join(resolveDir, 'portable_files.js'),
    }));
    onResolve({ filter: /^koffi$/ }, ({ importer }) => ({
      errors: [{ text: `the command reaches ${importer}, which works only on Linux` }],
    }));
  },
};

/** The licences of the libraries in the bundle. */
function licences(inputs: readonly string[]): string {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  const textOf = (folder: string) => {
    const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    if (file === undefined) {
      throw new Error(`${folder} has no licence`);
    }
    return `==> ${folder.split('node_modules/').at(-1)} <==\n${readFileSync(join(folder, file), 'utf8')}`;
  };
  return [...new Set(folders)].sort().map(textOf).join('\n');
}

const folder = resolve(process.argv[2] ?? 'skein-cli');
for (const path of COPIED) {
  cpSync(join(PROJECT, path), join(folder, path), { recursive: true });
}
const inputs = await buildScript('cli', {
  outfile: join(folder, 'dist/cli/bundle.js'),
  // ws works without these two helpers.
  external: ['bufferutil', 'utf-8-validate'],
  minifyWhitespace: true,
  lineLimit: 200,
  plugins: [portable],
});
writeFileSync(join(folder, 'licenses.txt'), licences(inputs));
const { version, license, engines } = JSON.parse(readFileSync(join(PROJECT, 'package.json'), 'utf8'));
const manifest = {
  name: 'skein-cli',
  version,
  description: 'The skein command, without the daemon',
  license,
  private: true,
  engines,
  os: ['darwin', 'linux'],
  bin: { skein: 'bin/skein' },
};
writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, undefined, 2)}\n`);

// The last step of the build: replaces the entry file of each process in dist by one file with all that it imports. Node
// then loads skeind in a third of the time, because it does not look for a thousand modules.
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';

const DIST = join(import.meta.dirname, '..', '..');
const ENTRIES = [
  'daemon/main.js',
  'manager/main.js',
  'worker/build/files/file_process.js',
  'worker/container_files/file_process.js',
  'worker/image/unpack_worker.js',
];
/** koffi finds its binary beside itself. Few nodes ever load yaml. */
const UNBUNDLED = ['koffi', 'yaml'];
/** Libraries in CommonJS ask for Node's own modules by `require`. */
const REQUIRE = `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`;

/** Each of skein's modules still finds files from its own folder. */
function ownFolders(entry: string): Plugin {
  return {
    name: 'own-folders',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.js$/ }, async ({ path }) => {
        if (!path.startsWith(`${DIST}/`)) {
          return undefined;
        }
        const way = JSON.stringify(`/${relative(dirname(entry), dirname(path))}`);
        const text = await readFile(path, 'utf8');
        return { contents: text.replaceAll('import.meta.dirname', `(import.meta.dirname + ${way})`) };
      }),
  };
}

for (const entry of ENTRIES.map((name) => join(DIST, name))) {
  await build({
    ...{ entryPoints: [entry], outfile: entry, allowOverwrite: true, bundle: true },
    ...{ platform: 'node', format: 'esm', external: UNBUNDLED, logLevel: 'error' },
    banner: { js: REQUIRE },
    plugins: [ownFolders(entry)],
  });
}

// The command becomes one function, for bin/cached_script.js. It then needs neither Node's loader of ES modules nor a parse.
const main = join(DIST, 'cli/main.js');
const command = join(DIST, 'cli/bundle.js');
await build({
  ...{ entryPoints: [main], outfile: command, bundle: true },
  ...{ platform: 'node', format: 'cjs', external: UNBUNDLED, logLevel: 'error' },
  banner: { js: "(function (require, __dirname) { 'use strict';" },
  footer: { js: '})' },
  define: { 'import.meta.dirname': '__dirname' },
  // A script cannot use `import()`.
  supported: { 'dynamic-import': false },
  minifyWhitespace: true,
  lineLimit: 200,
  plugins: [ownFolders(main)],
});
// bin/cached_script.js needs pure ASCII. esbuild leaves other letters in regular expressions and in comments.
const escaped = (letter: string) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
await writeFile(command, (await readFile(command, 'utf8')).replace(/[\u0080-\uffff]/g, escaped));

// A step of the build: makes one file of each process in dist, with all that it imports.
// Node then loads skeind in a third of the time, because it does not look for a thousand modules.
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';

const DIST = join(import.meta.dirname, '..', '..');
const ENTRIES = [
  'worker/build/files/file_process.js',
  'worker/container_files/file_process.js',
  'worker/image/unpack_worker.js',
];
/** koffi finds its binary beside itself. Few nodes ever load yaml, acme-client or nodemailer. jsonc-parser's modules cannot be bundled. */
const UNBUNDLED = ['koffi', 'yaml', 'acme-client', 'nodemailer', 'jsonc-parser'];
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

/** Makes one function of a program, for bin/cached_script.js. It then needs neither Node's loader of ES modules nor a parse. */
async function buildScript(folder: string, options: BuildOptions = {}): Promise<void> {
  const main = join(DIST, folder, 'main.js');
  const outfile = join(DIST, folder, 'bundle.js');
  await build({
    entryPoints: [main],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    external: UNBUNDLED,
    logLevel: 'error',
    banner: { js: "(function (require, __dirname) { 'use strict';" },
    footer: { js: '})' },
    define: { 'import.meta.dirname': '__dirname' },
    // A script cannot use `import()`.
    supported: { 'dynamic-import': false },
    plugins: [ownFolders(main)],
    ...options,
  });
  // bin/cached_script.js needs pure ASCII. esbuild leaves other letters in regular expressions and in comments.
  const escaped = (letter: string) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
  await writeFile(outfile, (await readFile(outfile, 'utf8')).replace(/[\u0080-\uffff]/g, escaped));
}

// Only commands that read compose files load ajv.
await buildScript('cli', { external: [...UNBUNDLED, 'ajv'], minifyWhitespace: true, lineLimit: 200 });
await buildScript('daemon');
await buildScript('manager');
// skeind starts this file, and so does a skeind of an earlier release that still runs.
await writeFile(
  join(DIST, 'manager/main.js'),
  `${REQUIRE}\nrequire('../../bin/cached_script.js').start('manager');\n`,
);
for (const entry of ENTRIES.map((name) => join(DIST, name))) {
  await build({
    entryPoints: [entry],
    outfile: entry,
    allowOverwrite: true,
    bundle: true,
    platform: 'node',
    format: 'esm',
    external: UNBUNDLED,
    logLevel: 'error',
    banner: { js: REQUIRE },
    plugins: [ownFolders(entry)],
  });
}

// Makes one file of a program in dist, in the form that bin/cached_script.js runs.
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';

export const DIST = join(import.meta.dirname, '..', '..');
/** koffi finds its binary beside itself. Few nodes ever load yaml, acme-client or nodemailer. jsonc-parser's modules cannot be bundled. */
export const UNBUNDLED = ['koffi', 'yaml', 'acme-client', 'nodemailer', 'jsonc-parser'];

/** Names stay, so that stack traces can be read. */
export const COMPACT = { minifyWhitespace: true, lineLimit: 200 };

/** Each of skein's modules still finds files from its own folder. */
export function ownFolders(entry: string): Plugin {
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

/** string-width prepares its rules of Unicode as it loads, which takes longer than a whole command. Most need only ASCII. */
const widthAtFirstUse: Plugin = {
  name: 'width-at-first-use',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^string-width$/, namespace: 'file' }, ({ path }) => ({
      path,
      namespace: 'first-use',
    }));
    onLoad({ filter: /./, namespace: 'first-use' }, () => ({
      contents: `export default (text) => require('string-width').default(text);`,
      resolveDir: DIST,
    }));
  },
};

/**
 * Makes one function of a program. It then needs neither Node's loader of ES modules nor a parse.
 * @returns the paths of the modules in it
 */
export async function buildScript(folder: string, options: BuildOptions = {}): Promise<readonly string[]> {
  const main = join(DIST, folder, 'main.js');
  const outfile = options.outfile ?? join(DIST, folder, 'bundle.js');
  const { metafile } = await build({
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
    // A script cannot use `import()`. V8 would expand the sets of emojis in a literal even if it never runs.
    supported: { 'dynamic-import': false, 'regexp-set-notation': false },
    ...options,
    plugins: [...(options.plugins ?? []), widthAtFirstUse, ownFolders(main)],
    metafile: true,
  });
  // bin/cached_script.js needs pure ASCII. esbuild leaves other letters in regular expressions and in comments.
  const escaped = (letter: string) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`;
  await writeFile(outfile, (await readFile(outfile, 'utf8')).replace(/[\u0080-\uffff]/g, escaped));
  return Object.keys(metafile.inputs);
}

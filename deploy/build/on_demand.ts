// Keeps large libraries of rare features out of the daemons' bundles, because Node.js holds a bundle's whole text in memory.
// Each library becomes a file of its own. The bundle loads that file when it first reads one of the library's exports.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { COMPACT, DIST } from './script_bundle.ts';

const require = createRequire(import.meta.url);

/** Patterns of users, certificates, websockets, schedules, the fluentd driver and BuildKit's messages. */
const ON_DEMAND = ['re2js', '@peculiar/x509', 'ws', 'croner', '@msgpack/msgpack', '@grpc/proto-loader'];

/** The library's file, from dist. */
function fileOf(library: string): string {
  return `shared/libraries/${library.replace(/^@/, '').replace('/', '-')}.cjs`;
}

export async function buildLibraries(): Promise<void> {
  for (const library of ON_DEMAND) {
    await build({
      stdin: { contents: `export * from '${library}';`, resolveDir: DIST },
      outfile: join(DIST, fileOf(library)),
      bundle: true,
      platform: 'node',
      format: 'cjs',
      logLevel: 'error',
      ...COMPACT,
    });
  }
}

/** For a bundle in a folder right below dist. Call `buildLibraries` first. */
export function onDemand(): Plugin {
  return {
    name: 'on-demand',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^[@\w]/ }, ({ path }) =>
        ON_DEMAND.includes(path) ? { path, namespace: 'on-demand' } : undefined,
      );
      onResolve({ filter: /./, namespace: 'on-demand' }, ({ path }) => ({ path, external: true }));
      onLoad({ filter: /./, namespace: 'on-demand' }, ({ path }) => ({ contents: gettersOf(path) }));
    },
  };
}

function gettersOf(library: string): string {
  // @peculiar/x509 does not load without it.
  require('reflect-metadata');
  const names = Object.keys(require(join(DIST, fileOf(library))));
  const getters = names.map((name) => `get ${name}() { return load().${name}; }`);
  return `let library;
    const load = () => (library ??= require('../${fileOf(library)}'));
    module.exports = { ${getters.join(', ')} };`;
}

// A step of the build: makes one file of each process in dist, with all that it imports.
// Node then loads skeind in a third of the time, because it does not look for a thousand modules.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { buildLibraries, onDemand } from './on_demand.ts';
import { buildScript, COMPACT, DIST, ownFolders, UNBUNDLED } from './script_bundle.ts';

const ENTRIES = [
  'worker/build/files/file_process.js',
  'worker/container_files/file_process.js',
  'worker/image/unpack_worker.js',
];
/** fastify needs them for routes with schemas, and for `inject`. */
const UNUSED_BY_FASTIFY = [
  '@fastify/ajv-compiler',
  '@fastify/fast-json-stringify-compiler',
  'light-my-request',
];
/** Libraries in CommonJS ask for Node's own modules by `require`. */
const REQUIRE = `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`;

// Only commands that read compose files load ajv.
await buildScript('cli', { external: [...UNBUNDLED, 'ajv'], ...COMPACT });
await buildLibraries();
for (const folder of ['daemon', 'manager']) {
  await buildScript(folder, {
    external: [...UNBUNDLED, ...UNUSED_BY_FASTIFY],
    plugins: [onDemand()],
    ...COMPACT,
  });
}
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

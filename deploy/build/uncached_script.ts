// Loads a bundle as bin/cached_script.js does, but without the compiled code of an earlier build.
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { Script } from 'node:vm';

interface Loaded {
  readonly script: Script;
  run(): void;
}

interface CachedScript {
  compiledFile(file: string): string;
  load(file: string): Loaded;
}

/**
 * @param home has skein's bin and dist
 * @param folder of the program, in dist
 */
export function loadAnew(home: string, folder: string): Loaded & { readonly compiledFile: string } {
  const cached: CachedScript = createRequire(import.meta.url)(resolve(home, 'bin/cached_script.js'));
  const bundle = resolve(home, 'dist', folder, 'bundle.js');
  const compiledFile = cached.compiledFile(bundle);
  rmSync(compiledFile, { force: true });
  return { ...cached.load(bundle), compiledFile };
}

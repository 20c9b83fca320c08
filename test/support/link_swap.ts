// Plays a container that replaces a folder of its volume by a link, at a moment that the test chooses. The link leads to
// another folder of the test.
import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';

/** Makes a folder with one file, named `marker`. @returns the folder */
export function folderWithMarker(folder: string, text: string): string {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'marker'), text);
  return folder;
}

export function swapForLink(path: string, outside: string): void {
  renameSync(path, `${path}.old`);
  symlinkSync(outside, path);
}

/** The same for a shell. */
export function swapCommand(path: string, outside: string): string {
  return `[ -L '${path}' ] || { mv '${path}' '${path}.old'; ln -s '${outside}' '${path}'; }`;
}

/** Until the test ends, this script runs in place of a program. It has the real one in `$real`. */
export function wrapProgram(directory: string, name: string, script: string): void {
  const real = execFileSync('sh', ['-c', `command -v ${name} || true`], { encoding: 'utf8' }).trim();
  const folder = join(directory, `wrapped-${name}`);
  mkdirSync(folder);
  writeFileSync(join(folder, name), `#!/bin/sh\nreal='${real}'\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

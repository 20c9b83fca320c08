// Loads a project from texts. It lies in /shop, and no file of the machine can be reached from it.
import { relative } from 'node:path';
import { type LoadedProject, type LoadOptions, loadProject } from '../../cli/stack/compose/load.ts';

export type Texts = Readonly<Record<string, string | Buffer>>;

export function inMemory(texts: Texts | string): LoadOptions {
  const files = new Map(Object.entries(typeof texts === 'string' ? { 'compose.yaml': texts } : texts));
  const read = (path: string) => {
    const content = files.get(relative('/shop', path));
    if (content === undefined) {
      throw new Error('no such file');
    }
    return Buffer.from(content);
  };
  return { cwd: '/shop', env: {}, disk: { read, hasFile: (path) => files.has(relative('/shop', path)) } };
}

export function load(texts: Texts | string, options: Partial<LoadOptions> = {}): Promise<LoadedProject> {
  return loadProject({ ...inMemory(texts), ...options });
}

/** A file with the service `web`. The given lines begin at line 4. */
export function web(...lines: readonly string[]): string {
  return `services:\n  web:\n    image: web\n${lines.map((line) => `    ${line}\n`).join('')}`;
}

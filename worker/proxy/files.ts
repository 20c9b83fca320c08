// The proxy's directory. Only root may enter it, because it has the private keys.
import { chmod, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { configFiles, FILE, type Layout } from './config.ts';
import type { Wanted, WantedCertificate } from './wanted.ts';

export class ProxyFiles {
  private readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  async create(namespacePath: string): Promise<void> {
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    await mkdir(join(this.directory, FILE.jail), { recursive: true });
    await chmod(join(this.directory, FILE.jail), 0o111);
    await this.write(FILE.sandbox, namespacePath);
  }

  /** Empty if there are no files. */
  namespacePath(): Promise<string> {
    return readFile(join(this.directory, FILE.sandbox), 'utf8').catch(() => '');
  }

  addCertificate({ file, pem }: WantedCertificate): Promise<void> {
    return this.write(file, pem);
  }

  /** Also deletes the certificates that the layout lacks. */
  async save(wanted: Wanted, layout: Layout): Promise<void> {
    for (const [name, text] of configFiles(wanted, layout)) {
      await this.write(name, text);
    }
    for (const name of await readdir(this.directory)) {
      if (name.endsWith('.pem') && !layout.certificates.has(name)) {
        await rm(join(this.directory, name));
      }
    }
  }

  remove(): Promise<void> {
    return rm(this.directory, { recursive: true, force: true });
  }

  private async write(name: string, text: string): Promise<void> {
    const unfinished = join(this.directory, 'unfinished');
    await writeFile(unfinished, text, { mode: 0o600 });
    await rename(unfinished, join(this.directory, name));
  }
}

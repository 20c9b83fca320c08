// The proxy's directory. Only root may enter it, because it has the private keys.
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { configFiles, type Layout } from './config.ts';
import { fallbackCertificate } from './fallback_certificate.ts';
import { FILE } from './names.ts';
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

  /** Empty if there are no files, or outdated ones. */
  async namespacePath(): Promise<string> {
    return this.has(FILE.routes)
      ? await readFile(join(this.directory, FILE.sandbox), 'utf8').catch(() => '')
      : '';
  }

  /** Until the next `save`, HAProxy can neither start nor reload from the files. They might lack a new guard. */
  outdate(): Promise<void> {
    return rm(join(this.directory, FILE.routes), { force: true });
  }

  addCertificate({ file, pem }: WantedCertificate): Promise<void> {
    return this.write(file, pem);
  }

  /** For another layout. Half of its files with half of the old ones would lead routes to the wrong backends. */
  async replace(wanted: Wanted, layout: Layout): Promise<void> {
    await this.outdate();
    await this.save(wanted, layout);
  }

  /** Also deletes the certificates and pages that are out of use. */
  async save(wanted: Wanted, layout: Layout): Promise<void> {
    if (!this.has(FILE.fallbackCertificate)) {
      await this.write(FILE.fallbackCertificate, fallbackCertificate());
    }
    const files = configFiles(wanted, layout);
    for (const [name, text] of files) {
      await this.write(name, text);
    }
    for (const name of await readdir(this.directory)) {
      if (/[.](pem|html)$/.test(name) && !layout.certificates.has(name) && !files.has(name)) {
        await rm(join(this.directory, name));
      }
    }
  }

  remove(): Promise<void> {
    return rm(this.directory, { recursive: true, force: true });
  }

  private has(name: string): boolean {
    return existsSync(join(this.directory, name));
  }

  private async write(name: string, text: string): Promise<void> {
    const unfinished = join(this.directory, 'unfinished');
    await writeFile(unfinished, text, { mode: 0o600 });
    await rename(unfinished, join(this.directory, name));
  }
}

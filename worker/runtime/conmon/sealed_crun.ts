// crun must not run from a file that a container could overwrite through /proc (CVE-2019-5736). So each call of crun starts
// itself a second time from a protected copy, unless its file is sealed already. This keeps one sealed copy for all calls.
import { mkdir, rename, rm, stat, symlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { type SealedCopy, sealedCopy } from '../../kernel/process/sealed_copy.ts';

export interface SealedCrunDependencies {
  readonly log: Logger;
  /** Rejects if the program at this path does not run. */
  readonly trial: (path: string) => Promise<void>;
}

export class SealedCrun {
  private readonly dependencies: SealedCrunDependencies;
  private readonly installed: string;
  private readonly link: string;
  /** The copy before the present one stays open, because a call may have read the link just before it changed. */
  private copies: readonly SealedCopy[] = [];
  private copied = '';
  private isUsable = false;

  /** @param options.link where the link to the copy is made. Processes get their name from it. */
  constructor(
    dependencies: SealedCrunDependencies,
    options: { readonly installed: string; readonly link: string },
  ) {
    this.dependencies = dependencies;
    this.installed = options.installed;
    this.link = options.link;
  }

  /** Without a copy this is the installed program, which protects itself. */
  get path(): string {
    return this.isUsable ? this.link : this.installed;
  }

  /** Copies the installed program if it is new. Calls must not overlap. Never rejects. */
  async follow(): Promise<void> {
    const file = await stat(this.installed).catch(() => undefined);
    const version = file === undefined ? '' : `${file.dev} ${file.ino} ${file.ctimeMs}`;
    if (version === this.copied) {
      return;
    }
    this.copied = version;
    this.isUsable = false;
    try {
      await this.copy();
      this.isUsable = true;
    } catch (error) {
      // For example, the kernel is too old, or the sysctl vm.memfd_noexec forbids such programs.
      this.dependencies.log.debug({ error: errorMessage(error) }, 'crun runs without a sealed copy');
    }
  }

  close(): void {
    this.isUsable = false;
    this.copied = '';
    this.keep([]);
  }

  private async copy(): Promise<void> {
    const copy = await sealedCopy(this.installed, 'crun');
    this.keep([copy, ...this.copies.slice(0, 1)]);
    await this.dependencies.trial(copy.path);
    const next = `${this.link}.new`;
    await mkdir(dirname(next), { recursive: true, mode: 0o700 });
    await rm(next, { force: true });
    await symlink(copy.path, next);
    await rename(next, this.link);
  }

  private keep(copies: readonly SealedCopy[]): void {
    for (const copy of this.copies.filter((one) => !copies.includes(one))) {
      copy.close();
    }
    this.copies = copies;
  }
}

// A folder with a compose file, and the built command as a user beside it runs it.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type CommandOptions, type CommandResult, run } from './command.ts';
import { projectRoot, socketOf } from './lab.ts';

export class StackFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'skt-stack-'));

  write(files: Readonly<Record<string, string | Buffer>>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.path, name)), { recursive: true });
      writeFileSync(join(this.path, name), content);
    }
  }

  /** The arguments for env(1). */
  words(line: string, ...more: readonly string[]): readonly string[] {
    const host = line.startsWith('-H') ? [] : ['-H', `unix://${socketOf('h1')}`];
    return ['-C', this.path, `${projectRoot}bin/skein`, ...host, ...line.split(' '), ...more];
  }

  attempt(line: string, options: CommandOptions = {}): Promise<CommandResult> {
    return run('env', this.words(line), { mayFail: true, timeoutMs: 200_000, ...options });
  }

  async skein(line: string, ...more: readonly string[]): Promise<string> {
    return (await run('env', this.words(line, ...more), { timeoutMs: 200_000 })).stdout;
  }

  async taskIds(stack: string): Promise<readonly string[]> {
    return (await this.skein(`stack ps -q ${stack}`)).split('\n').sort();
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

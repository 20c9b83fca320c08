// A user without rights who has installed the packed command by npm. Node.js tells that command that it runs on macOS.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type CommandOptions, type CommandResult, run } from './command.ts';
import { projectRoot } from './lab.ts';

const NOBODY = '65534';
const AS_MACOS = `if (process.argv[1]?.endsWith('/skein')) Object.defineProperty(process, 'platform', { value: 'darwin' });`;

export class Laptop {
  readonly home = mkdtempSync(join(tmpdir(), 'skt-laptop-'));
  readonly archive = join(this.home, 'skein-cli.tgz');
  readonly installed = join(this.home, 'npm/lib/node_modules/skein-cli');

  async install(): Promise<void> {
    const { stdout } = await run(`${projectRoot}deploy/package-cli.sh`, [this.home]);
    await run('mv', [stdout.trim(), this.archive]);
    await this.write({ 'macos.cjs': AS_MACOS, 'tmp/.keep': '' });
    await this.shell('npm install -g --offline --prefix ~/npm ./skein-cli.tgz');
  }

  async write(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.home, name)), { recursive: true });
      writeFileSync(join(this.home, name), text, { mode: 0o700 });
    }
    await run('chown', ['-R', `${NOBODY}:${NOBODY}`, this.home]);
  }

  /** Runs a line in the user's home. Programs in ~/bin come first. */
  shell(line: string, { env, ...options }: CommandOptions = {}): Promise<CommandResult> {
    const { home } = this;
    const variables = {
      HOME: home,
      TMPDIR: join(home, 'tmp'),
      PATH: `${home}/bin:${home}/npm/bin:${dirname(process.execPath)}:/usr/bin:/bin`,
      NODE_OPTIONS: `--require ${home}/macos.cjs`,
      npm_config_update_notifier: 'false',
    };
    const user = [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'];
    const settings = Object.entries({ ...variables, ...env }).map(([name, value]) => `${name}=${value}`);
    // Without a terminal, so that ssh asks nobody who runs the tests.
    const words = [...user, 'setsid', '--wait', 'env', '-i', '-C', home, ...settings, 'sh', '-ec', line];
    return run('setpriv', words, { timeoutMs: 200_000, ...options });
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}

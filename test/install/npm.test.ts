// Installs skein with npm into an empty folder, checks its files, and runs a swarm of three hosts on it. The usual run installs
// an archive of the present build. SKEIN_LONG_TESTS=1 installs the last commit from a git URL, which builds it anew.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MANAGER_NODE_ARGUMENTS } from '../../shared/protocol/manager_process.ts';
import { Cluster } from '../cluster/support/cluster.ts';
import { NPM_ENV, run } from '../cluster/support/command.ts';
import { lab, projectRoot } from '../cluster/support/lab.ts';
import { condaTool } from '../support/conda_tools.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { copyPackages } from './shared_packages.ts';

/** npm asks its registry for what is not in its cache, on a machine at work. */
const NPM_LIMIT_MS = 600_000;
/** The newest release line that skein does not support. */
const oldNode = condaTool('node-18');

/** All that the package may hold. */
const MAY_HOLD = [
  /^(LICENSE|README\.md|package\.json)$/,
  /^bin\/(skein|skeind|close_mirrors\.sh|node_version\.js|libc_version\.js|cached_script\.js|ssh_command\.js|package\.json)$/,
  /^dist\/(cli|daemon|manager|shared|worker)\/[\w/.-]+\.js$/,
  /^dist\/(cli|daemon|manager)\/bundle\.js\.\w+$/,
  /^dist\/shared\/libraries\/[\w-]+\.cjs$/,
  /^dist\/ui\/[\w-]+\.(js|css|html|svg|txt)$/,
  /^proto\/\w+\.proto$/,
  /^deploy\/(end-node\.sh|systemd\/skeind(\.service|\.socket|-mirrors\.service))$/,
];

/** The flags in the first line of the program. */
const DAEMON_NODE_ARGUMENTS =
  readFileSync(join(projectRoot, 'bin/skeind'), 'utf8').split('\n')[0]?.match(/--\S+/g) ?? [];

const isFromGit = process.env['SKEIN_LONG_TESTS'] === '1';

interface LockedPackage {
  readonly dev?: boolean;
}

describe(`the npm package, from ${isFromGit ? 'a git URL' : 'an archive'}`, () => {
  const cluster = new Cluster({ managers: 3 });
  let folder = '';
  let installed = '';
  const npm = (...args: readonly string[]) =>
    run('npm', ['--prefer-offline', '--loglevel=error', ...args], { timeoutMs: NPM_LIMIT_MS, env: NPM_ENV });

  async function pack(): Promise<string> {
    await copyPackages(folder);
    return join(folder, 'skein.tgz');
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skt-npm-'));
    const source = isFromGit
      ? ['--allow-git=all', `git+file://${projectRoot.replace(/\/$/, '')}`]
      : [await pack()];
    await npm('install', '--global', '--prefix', folder, '--no-audit', '--no-fund', ...source);
    installed = join(folder, 'lib/node_modules/skein');
  }, BUILD_LIMIT_MS + NPM_LIMIT_MS);
  afterAll(async () => {
    delete process.env['SKEIN_LAB_PROGRAM'];
    await lab.down();
    rmSync(folder, { recursive: true, force: true });
  });

  it('holds what runs and nothing else', () => {
    const files = readdirSync(installed, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name).slice(installed.length + 1))
      .filter((file) => !file.startsWith('node_modules/'));
    expect(files.filter((file) => !MAY_HOLD.some((pattern) => pattern.test(file)))).toEqual([]);
    expect(files).toContain('dist/daemon/bundle.js');
    expect(files).toContain('dist/ui/index.html');
  });

  it('brings no package that only development needs', () => {
    const lock = JSON.parse(readFileSync(join(projectRoot, 'package-lock.json'), 'utf8')) as {
      readonly packages: Readonly<Record<string, LockedPackage>>;
    };
    const development = Object.entries(lock.packages).flatMap(([path, { dev }]) =>
      dev === true ? [path] : [],
    );
    const present = new Set(
      readdirSync(join(installed, 'node_modules'), { recursive: true }).map((path) => `node_modules/${path}`),
    );
    expect(development.filter((path) => present.has(path))).toEqual([]);
    expect(present).toContain('node_modules/fastify');
  });

  it.each([
    ['cli', []],
    ['daemon', DAEMON_NODE_ARGUMENTS],
    ['manager', MANAGER_NODE_ARGUMENTS],
  ])('has compiled code of the %s that V8 accepts', async (program, flags) => {
    const code = 'require(process.argv[1]).load(process.argv[2]).script.cachedDataRejected';
    const files = [join(installed, 'bin/cached_script.js'), join(installed, 'dist', program, 'bundle.js')];
    const { stdout } = await run(process.execPath, [...flags, '--print', code, ...files]);
    expect(stdout.trim()).toBe('false');
  });

  it('runs a service of three replicas on three hosts', async () => {
    process.env['SKEIN_LAB_PROGRAM'] = join(installed, 'bin/skeind');
    await cluster.raise();
    const skein = (...args: readonly string[]) => lab.exec('h1', [join(folder, 'bin/skein'), ...args]);
    await skein('service', 'create', '--name', 'web', '--replicas', '3', 'web:1');
    await cluster.whole('web', 3);
    const { stdout } = await skein('service', 'ps', 'web', '--format', '{{.Node}}');
    expect(stdout.trim().split('\n').sort()).toEqual(['h1', 'h2', 'h3']);
  });

  it('keeps the flag --env-file from Node.js', async () => {
    const file = join(folder, 'missing.env');
    const words = ['-H', `unix://${folder}/none.sock`, 'service', 'create', '--env-file', file, 'web:1'];
    const { stderr } = await run(join(folder, 'bin/skein'), words, { mayFail: true });
    expect(stderr).toBe(`cannot read env file ${file}: no such file or directory\n`);
  });

  it.runIf(oldNode)('ends with one line on an old Node.js', async () => {
    const node = oldNode ?? expect.unreachable();
    const { stdout: version } = await run(node, ['--version']);
    for (const program of ['skein', 'skeind']) {
      expect(await run(node, [join(folder, 'bin', program), '--help'], { mayFail: true })).toEqual({
        code: 1,
        stdout: '',
        stderr: `${program}: Node.js 26 or later is needed, and ${node} is ${version}`,
      });
    }
  });
});

// Builds on a real daemon, by skein, the docker command and compose. The example Dockerfiles are in build/.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type CommandOptions, run } from '../cluster/support/command.ts';
import {
  addressOf,
  daemonPid,
  lab,
  machineAddress,
  projectRoot,
  runDirectoryOf,
  socketOf,
  stateOf,
} from '../cluster/support/lab.ts';
import {
  Docker,
  docker29WithPlugins,
  dockerClients,
  dockerWithPlugins,
} from '../support/api/docker_client.ts';
import { CLASSIC_EXAMPLES } from './build/classic_examples.ts';
import { MODERN_EXAMPLES, PAGE } from './build/modern_examples.ts';
import {
  expectImage,
  importBase,
  makeProject,
  scratchFolder,
  type Tree,
  writeFiles,
} from './build/project.ts';

const SKEIN = `${projectRoot}bin/skein`;
const HOST = `unix://${socketOf('h1')}`;
const ENV = { SKEIN_HOST: HOST, DOCKER_HOST: HOST, DOCKER_BUILDKIT: '0', BUILD_KEY: 'secret', no_proxy: '*' };
const WAIT = { timeout: 30_000 };
const SHOP = 'FROM box:1\nCOPY src/a.txt /shop\n';

const folder = scratchFolder();
const dockers = dockerClients().map((client) => new Docker(client, socketOf('h1')));
const [docker] = dockers;
assert(docker !== undefined, 'deploy/prepare.sh --test fetches a docker command');
const server = createServer(({ url = '' }, response) => {
  readFile(join(folder, new URL(url, 'http://web').pathname)).then(
    (data) => response.end(data),
    () => response.writeHead(404).end(),
  );
});
let web: string;
let base: Tree;

const project = (Dockerfile: string, files = {}): string => makeProject(folder, { Dockerfile, ...files });
const skein = (args: readonly string[], options: CommandOptions = {}) =>
  run(SKEIN, args, { env: ENV, ...options });
/** The steps that did not come from the cache. */
const madeSteps = (output: string) =>
  [...output.matchAll(/^Step \S+ : (?!FROM)(.*)\n(?! ---> Using cache)/gm)].map(([, step]) => step);

beforeAll(async () => {
  const publish = `git init -qb main && git add . && git -c user.name=a -c user.email=a@b commit -qm one &&
    git clone -q --bare . ../shop.git && git -C ../shop.git update-server-info`;
  execFileSync('sh', ['-c', publish], { cwd: project(SHOP), env: { PATH: process.env['PATH'] } });
  writeFiles(folder, { 'page.html': PAGE });
  await lab.down();
  await lab.up(1);
  await once(server.listen(0, machineAddress), 'listening');
  web = `http://${machineAddress}:${(server.address() as AddressInfo).port}`;
  base = await importBase(docker, folder);
});

afterAll(async () => {
  server.close();
  await lab.down();
  for (const one of dockers) {
    one.close();
  }
  rmSync(folder, { recursive: true, force: true });
});

describe.concurrent('the files and config of', () => {
  it.each(CLASSIC_EXAMPLES)('$name', async (example) => {
    const args = ['build', '-q', ...(example.args ?? []), project(example.text, example.files)];
    const id = await (dockers[CLASSIC_EXAMPLES.indexOf(example) % dockers.length] ?? docker).ok(args);
    await expectImage(docker, id, base, example);
    if (example.files !== undefined) {
      // skein packs the same context.
      expect((await skein(args)).stdout.trim()).toBe(id);
    }
  });

  it.each(MODERN_EXAMPLES)('$name', async (example) => {
    const args = ['build', '-q', '--build-arg', `WEB=${web}`, ...(example.args ?? []), project(example.text)];
    await expectImage(docker, (await skein(args)).stdout.trim(), base, example);
  });
});

describe('the cache', () => {
  it('runs only what depends on a changed file', async () => {
    const steps = [
      'COPY *.md /',
      'RUN --mount=source=src/deep,target=/m cp /ä.md /kept',
      'COPY --from=0 /kept /',
      'ENV A=1',
    ];
    const text = ['FROM box:1', ...steps.slice(0, 2), 'FROM box:1', ...steps.slice(2)].join('\n');
    const path = project(text, { 'ä.md': folder });
    const madeAfter = async (files: Readonly<Record<string, string>>, ...args: readonly string[]) => {
      writeFiles(path, files);
      return madeSteps(await docker.ok(['build', ...args, path]));
    };
    await madeAfter({});
    expect(await madeAfter({ 'other.txt': 'new', 'ä.md': folder })).toEqual([]);
    expect(await madeAfter({ 'src/deep/b.txt': path })).toEqual([steps[1]]);
    expect(await madeAfter({ 'ä.md': path })).toEqual(steps);
    expect(await madeAfter({}, '--no-cache')).toEqual(steps);
  });

  it('goes with a prune, unless it is too young', async () => {
    const args = ['build', '-q', project(SHOP)];
    const before = await docker.ok(args);
    await docker.ok(['system', 'prune', '-f', '--filter', 'until=24h']);
    expect(await docker.ok(args)).toBe(before);
    const cacheSize = async () =>
      (await docker.ok(['system', 'df', '--format', '{{.Size}}'])).split('\n').at(-1);
    expect(await docker.ok(['images', '-q', '--no-trunc', '-f', 'dangling=true'])).toContain(before);
    expect(await cacheSize()).not.toBe('0B');
    await docker.ok(['system', 'prune', '-f']);
    expect(await cacheSize()).toBe('0B');
    expect(await docker.ok(args)).not.toBe(before);
  });
});

it('a folder, an archive, standard input and a git repository give the same image', async () => {
  const idOf = async (args: readonly string[], input = '') =>
    (await skein(['build', '-q', ...args], { input })).stdout.trim();
  const archive = join(folder, 'shop.tar');
  execFileSync('tar', ['-cf', archive, '-C', project(SHOP), '.']);
  const ids = await Promise.all([
    idOf(['-f', '-', project('FROM nothing:')], SHOP),
    idOf([archive]),
    idOf([`${web}/shop.tar`]),
    idOf([`${web}/shop.git#main`]),
    run('sh', ['-c', `gzip < ${archive} | ${SKEIN} build -q -`], { env: ENV }).then(({ stdout }) =>
      stdout.trim(),
    ),
  ]);
  expect(new Set(ids)).toEqual(new Set([await docker.ok(['build', '-q', project(SHOP)])]));
});

it('buildx builds a repository, an archive and a Dockerfile at an address', async ({ skip }) => {
  const buildx = new Docker(docker29WithPlugins() ?? skip(), socketOf('h1'));
  onTestFinished(() => buildx.close());
  writeFiles(folder, { recipe: SHOP });
  execFileSync('tar', ['-czf', join(folder, 'shop.tgz'), '-C', project(SHOP), '.']);
  const id = await docker.ok(['build', '-q', project(SHOP)]);
  for (const args of [[`${web}/shop.git#main`], [`${web}/shop.tgz`], ['-f', `${web}/recipe`, project('')]]) {
    expect(await buildx.ok(['build', '-q', ...args])).toBe(id);
  }
});

it("a step signs with the client's SSH agent", async () => {
  const path = project(`FROM box:1
ADD tools.tar /
RUN --mount=type=ssh,required /usr/bin/ssh-add -L > /key.pub && /usr/bin/ssh-add -T /key.pub && echo signed by $(cut -d' ' -f3 /key.pub)`);
  const socket = join(path, 'agent');
  const agent = spawn('ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' });
  onTestFinished(() => void agent.kill());
  await expect.poll(() => existsSync(socket), WAIT).toBe(true);
  const env = { ...ENV, SSH_AUTH_SOCK: socket };
  const prepare = `cd ${path} && ssh-keygen -qt ed25519 -N '' -C ada -f key && ssh-add key && rm key &&
    tar -chf tools.tar /usr/bin/ssh-add $(ldd /usr/bin/ssh-add | grep -o '/[^ ]*')`;
  await run('sh', ['-c', prepare], { env });
  expect((await skein(['build', '--no-cache', '--ssh', 'default', path], { env })).stdout).toContain(
    'signed by ada',
  );
});

describe.concurrent('a build says what is wrong with', () => {
  it.each([
    ['RUN --mount=type=ssh,required true', 'give it with --ssh default'],
    ['RUN --mount=source=none,target=/m true', 'the context has no /none'],
    ['COPY ../box.tar /', 'file not found in build context or excluded by .dockerignore'],
    ['COPY src /etc/group', 'the image has a file or link there'],
    ['ADD --checksum=sha256:0 WEB/page.html /', 'has the digest sha256:'],
    ['ADD WEB/none /', 'the server answered 404'],
    ['ADD file://FOLDER/shop.git /', "transport 'file' not allowed"],
  ])('%s', async (line, problem) => {
    const text = `FROM box:1\n${line.replace('WEB', web).replace('FOLDER', folder)}`;
    expect(await docker.fails(['build', project(text)])).toContain(problem);
  });

  it('a file that the user may not read', async () => {
    const path = project(SHOP);
    chmodSync(join(path, 'src/a.txt'), 0);
    const args = ['--bounding-set=-dac_override,-dac_read_search', SKEIN, 'build', path];
    expect((await run('setpriv', args, { env: ENV, mayFail: true })).stderr).toContain(
      'src/a.txt: permission denied',
    );
  });

  it('--squash', async () => {
    const { stderr } = await skein(['build', '--squash', '-'], { input: 'FROM box:1', mayFail: true });
    expect(stderr).toContain('not implemented: squash');
  });
});

describe('nothing is left', () => {
  const ENDLESS =
    'FROM box:1\nRUN --mount=from=box:1,target=/m --mount=type=secret,id=BUILD_KEY echo begun; sleep 600\n';
  const left = async () => [
    ...[`${stateOf('h1')}/build/steps`, `${runDirectoryOf('h1')}/build`].flatMap((path) =>
      existsSync(path) ? readdirSync(path) : [],
    ),
    ...(readFileSync(`/proc/${await daemonPid('h1')}/mounts`, 'utf8').match(`${stateOf('h1')}/build`) ?? []),
    ...((await docker.ok(['ps', '-aq'])).match(/\w+/g) ?? []),
  ];

  async function begin() {
    const child = spawn(SKEIN, ['build', '--secret', 'id=BUILD_KEY', project(ENDLESS)], {
      env: { ...process.env, ...ENV },
    });
    onTestFinished(() => void child.kill());
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
    });
    await expect.poll(() => output, WAIT).toMatch(/^begun$/m);
    expect(await left()).toHaveLength(4);
    return child;
  }

  it('by a step that fails, which ends the other stages', async () => {
    const text = `${ENDLESS}FROM box:1\nRUN echo why; exit 7\nCOPY --from=0 /etc /`;
    const { code, stdout, stderr } = await docker.run(['build', project(text)]);
    expect([code, stdout.trim().split('\n').at(-1)]).toEqual([7, 'why']);
    expect(stderr).toContain("The command '/bin/sh -c echo why; exit 7' returned a non-zero code: 7");
    expect(await left()).toEqual([]);
  });

  it('by Ctrl-C', async () => {
    const child = await begin();
    child.kill('SIGINT');
    expect((await once(child, 'exit'))[0]).toBe(130);
    await expect.poll(left, WAIT).toEqual([]);
  });

  it('by a daemon that is killed', async () => {
    await begin();
    await lab.stop('h1', { hard: true });
    await lab.start('h1');
    await expect.poll(left, WAIT).toEqual([]);
  });
});

it.for([
  ['1', '/usr/bin/docker-compose'],
  ['2', `${dockerWithPlugins()?.plugins}/docker-compose`],
] as const)('compose %s builds a folder and a git repository', async ([version, program], { skip }) => {
  skip(!existsSync(program));
  const services = {
    near: { image: `near:${version}`, build: { context: '.', args: { WHO: 'compose' }, shm_size: '8m' } },
    far: { image: `far:${version}`, build: `${web}/shop.git#main` },
  };
  const path = project('FROM box:1\nARG WHO\nLABEL by=$WHO', {
    'compose.yml': JSON.stringify({ version: '3.8', services }),
  });
  await run(program, ['-p', 'shop', '-f', join(path, 'compose.yml'), 'build'], {
    env: { ...ENV, HOME: path, COMPOSE_DOCKER_CLI_BUILD: '0' },
  });
  expect(await docker.ok(['image', 'inspect', '-f', '{{.Config.Labels.by}}', `near:${version}`])).toBe(
    'compose',
  );
  expect(await docker.ok(['history', `far:${version}`])).toContain('COPY src/a.txt /shop');
});

it('service create --build makes a running service of a folder, and update --build renews it', async () => {
  await docker.ok(['swarm', 'init', '--advertise-addr', addressOf('h1')]);
  onTestFinished(async () => void (await docker.run(['swarm', 'leave', '--force'])));
  const path = project('FROM box:1\nCOPY src /site\nSTOPSIGNAL KILL\nCMD ["httpd", "-f", "-h", "/site"]');
  const { stdout } = await skein(['service', 'create', '-d', '--publish', '8080:80', '--build', path, 'web']);
  expect(await docker.ok(['service', 'inspect', '-f', '{{.ID}}', 'web'])).toBe(stdout.trim());
  const page = () => fetch(`http://${addressOf('h1')}:8080/a.txt`, { signal: AbortSignal.timeout(5_000) });
  await expect.poll(async () => (await page()).text(), WAIT).toBe('a\n');
  writeFiles(path, { 'src/a.txt': 'new' });
  await skein(['service', 'update', '-d', '--build', path, 'web']);
  await expect.poll(async () => (await (await page()).text()).trim(), WAIT).toBe('new');
});

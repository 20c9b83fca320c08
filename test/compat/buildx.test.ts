// BuildKit's clients on a real daemon: buildx, bake, compose, and those that call POST /build?version=2.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import Dockerode from 'dockerode';
import { afterAll, assert, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { LocalRegistry } from '../../bench/support/registry.ts';
import { lab, labName, runDirectoryOf, socketOf, stateOf } from '../cluster/support/lab.ts';
import {
  Docker,
  docker29WithPlugins,
  dockerClients,
  dockerWithPlugins,
} from '../support/api/docker_client.ts';
import { tarOfFiles } from '../support/images/tar.ts';
import { importBase, makeProject, scratchFolder, writeFiles } from './build/project.ts';

const folder = scratchFolder();
const oldest = dockerClients().at(-1);
assert(oldest !== undefined, 'deploy/prepare.sh --test fetches a docker command');
const old = new Docker(oldest, socketOf('h1'), { DOCKER_BUILDKIT: '1' });

const project = (Dockerfile: string, files = {}): string => makeProject(folder, { Dockerfile, ...files });
const shell = (cwd: string, script: string): string =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' });
const fileOf = (image: string) =>
  old.ok(['run', '--rm', '--pull=never', '--network=none', image, 'cat', '/o']);
const listing = (path: string) =>
  shell(path, "find . -mindepth 1 -printf '%p %y %m %n %l\\n' -type f -exec cksum {} + | sort");

beforeAll(async () => {
  await lab.down();
  await lab.up(1);
  await importBase(old, folder);
});

afterAll(async () => {
  await lab.down();
  old.close();
  rmSync(folder, { recursive: true, force: true });
});

describe.each([
  { name: 'docker 29', client: docker29WithPlugins(), isWhole: true },
  {
    name: "Debian 13's docker",
    client: dockerWithPlugins(),
    isWhole: process.env['SKEIN_LONG_TESTS'] === '1',
  },
])('$name', ({ client, isWhole }) => {
  const docker = new Docker(client ?? oldest, socketOf('h1'));
  const always = it.runIf(client !== undefined);
  const test = it.runIf(client !== undefined && isWhole);
  afterAll(() => docker.close());

  /** @returns the progress */
  async function build(...args: readonly string[]): Promise<string> {
    const { code, stderr } = await docker.run(['build', ...args]);
    expect(code, stderr).toBe(0);
    return stderr;
  }

  function startBuildx(cwd: string, ...args: readonly string[]) {
    const env = {
      PATH: process.env['PATH'],
      DOCKER_CONFIG: `${folder}/config`,
      DOCKER_HOST: `unix://${socketOf('h1')}`,
    };
    const child = spawn(`${client?.plugins}/docker-buildx`, args, { cwd, env });
    onTestFinished(() => void child.kill());
    return child;
  }

  always(
    'builds a target with arguments, a secret and a named context, and then finds it in the cache',
    async () => {
      const path = project(`# syntax=docker/dockerfile:1
FROM box:1 AS web
ARG WHO
COPY --from=more b.txt /o
RUN --mount=type=secret,id=key,env=KEY echo "$KEY$WHO" >> /o; grep gate /etc/hosts
FROM box:1`);
      const args = [
        ...'-t web --target web --build-arg WHO=you --add-host gate:host-gateway --cache-from other'.split(
          ' ',
        ),
        `--secret=id=key,src=${path}/link`,
        `--build-context=more=${path}/src/deep`,
        `--iidfile=${path}/id`,
        path,
      ];
      const progress = await build('--no-cache-filter=web', ...args);
      expect(progress).toMatch(/\[web 3\/3\] RUN.*\n#\d+ [\d.]+ (?!192\.0\.0)[\d.]+\sgate/s);
      expect(progress).toContain('--cache-from was not used');
      expect(progress).not.toContain('no effect');
      expect(await fileOf(readFileSync(`${path}/id`, 'utf8'))).toBe('b\na\nyou');
      expect((await build(...args)).match(/CACHED/g)).toHaveLength(2);
    },
  );

  test('gives a folder back as it is, also after changes, and sends only those', async () => {
    const path = project('FROM scratch\nCOPY src /');
    const expectSame = async (script: string, out: string): Promise<string> => {
      shell(`${path}/src`, script);
      const progress = await build('-o', join(path, out), '-o', `type=tar,dest=${path}/out.tar`, path);
      shell(path, `mkdir ${out}.tar; tar -xpf out.tar -C ${out}.tar`);
      for (const copy of [out, `${out}.tar`]) {
        expect(listing(join(path, copy))).toBe(listing(`${path}/src`));
      }
      return progress;
    };
    const first = `head -c 3000000 /dev/urandom | tee ../unused > large; ln a.txt hard; ln -s /etc link; touch ä ${'n'.repeat(200)}
      echo 1 > dated; touch -d @1 dated`;
    expect(await expectSame(first, 'first')).toMatch(/transferring context: 3\.\d+MB/);
    const second = `echo b > a.txt; rm -r deep ä link; echo file > deep; mkdir link; touch link/in; chmod 4700 run.sh
      echo 2 > dated; touch -d @1 dated`;
    expect(await expectSame(second, 'second')).toMatch(/transferring context: \d+B.* done/);
  });

  test('keeps links and times in a folder that arrives in several parts', async () => {
    const path = project(
      'FROM box:1\nRUN --mount=target=/c cd /c/many && stat -c %Y . > /o && stat -c %h z >> /o && cat * | wc -l >> /o',
    );
    shell(path, 'mkdir many; cd many; seq 2100 | split -l 1 -a 3; ln xaaa z; touch -d @7 .');
    await build('-t', 'many', path);
    expect(await fileOf('many')).toBe('7\n2\n2101');
    expect(await build(path)).toContain('CACHED');
  });

  test('reads a Dockerfile or an archive from standard input', async () => {
    const Dockerfile = 'FROM box:1\nCOPY src/a.txt /o';
    const id = await docker.ok(['build', '-q', '-f', '-', project('none')], Dockerfile);
    expect(await docker.ok(['build', '-q', '-'], tarOfFiles({ Dockerfile, 'src/a.txt': 'a\n' }))).toBe(id);
  });

  test('bakes targets that share a folder and build on each other', async () => {
    const target = {
      base: {},
      top: {
        tags: ['top'],
        contexts: { 'localhost/base': 'target:base' },
        'dockerfile-inline': 'FROM localhost/base\nCOPY src /s\nRUN echo $FROM_BASE >> /o',
      },
    };
    const path = project('FROM box:1\nENV FROM_BASE=yes\nCOPY link /o', {
      'docker-bake.json': JSON.stringify({ target }),
    });
    const child = startBuildx(path, 'bake', 'top');
    const [progress, [code]] = await Promise.all([text(child.stderr), once(child, 'exit')]);
    expect(code, progress).toBe(0);
    expect(await fileOf('top')).toBe('a\nyes');
  });

  always('builds the services of a compose file', async () => {
    const path = project('FROM box:1\nRUN --mount=type=secret,id=key cp /run/secrets/key /o');
    const services = {
      one: { build: { context: '.', secrets: ['key'] } },
      two: { build: { context: '.', dockerfile_inline: 'FROM box:1\nCOPY key /o' } },
    };
    writeFiles(path, {
      key: path,
      'compose.yml': JSON.stringify({ services, secrets: { key: { file: 'key' } } }),
    });
    expect(
      await docker.ok(['compose', '-p', 'shop', '-f', `${path}/compose.yml`, 'build', '--no-cache']),
    ).not.toContain('WARNING');
    expect([await fileOf('shop-one'), await fileOf('shop-two')]).toEqual([path, path]);
  });

  test("lets a step sign with the client's key", async () => {
    const path = project(`FROM box:1
ADD tools.tar /
RUN --mount=type=ssh,required --mount=type=ssh,id=absent --mount=target=/c /usr/bin/ssh-add -T /c/key.pub && echo SIG''NED`);
    shell(
      path,
      `ssh-keygen -qt ed25519 -N '' -f key; tar -chf tools.tar /usr/bin/ssh-add $(ldd /usr/bin/ssh-add | grep -o '/[^ ]*') 2>&1`,
    );
    expect(await build('--ssh', `default=${path}/key`, path)).toContain('SIGNED');
  });

  test("pushes and pulls with the client's login", async () => {
    const address = '127.0.0.1:5000';
    const directory = project('FROM box:1\nCOPY link /o');
    const users = { file: `${directory}/users`, name: 'ada', password: 'not-a-secret' };
    shell(directory, `htpasswd -Bbn ada ${users.password} > users`);
    const registry = new LocalRegistry({ directory, address, users, namespace: `${labName}-h1` });
    onTestFinished(() => registry.stop());
    await registry.start();
    const pulling = ['--pull', '-t', 'pulled', project(`FROM ${address}/web`)];
    expect(await docker.fails(['build', ...pulling])).toMatch(/login|denied|unauthorized/);
    await docker.ok(['login', '-u', 'ada', '--password-stdin', address], users.password);
    await build('--push', '-t', `${address}/web`, directory);
    await build(...pulling);
    expect(await fileOf('pulled')).toBe('a');
  });

  test.each([
    ['FROM box:1\nRUN echo wh""y; exit 7', [], /why.*non-zero code: 7/s],
    ['# syntax=other/frontend\nx: y', [], /not implemented: the frontend other\/frontend/],
    ['FROM box:1', ['--platform=linux/s390x'], /not implemented: --platform linux\/s390x/],
  ])('says what is wrong with %j %j', async (Dockerfile, args, problem) => {
    expect(await docker.fails(['build', ...args, project(Dockerfile)])).toMatch(problem);
  });

  test.each(['SIGINT', 'SIGKILL'] as const)(
    'shows output at once, and leaves nothing after %s',
    async (signal) => {
      const child = startBuildx(
        project('FROM box:1\nRUN --mount=target=/c echo be""gun; sleep 600'),
        'build',
        '.',
      );
      let progress = '';
      child.stderr.on('data', (chunk) => {
        progress += chunk;
      });
      await expect.poll(() => progress).toContain('begun');
      child.kill(signal);
      await once(child, 'exit');
      await expect
        .poll(() =>
          [`${stateOf('h1')}/build/steps`, `${runDirectoryOf('h1')}/build`].flatMap((one) =>
            readdirSync(one),
          ),
        )
        .toEqual([]);
      expect(await old.ok(['ps', '-aq', '-f', 'name=build-'])).toBe('');
    },
  );

  test('lists the cache, and prunes it by age, size and type', async () => {
    await build(project('FROM box:1\nCOPY src /s\nRUN --mount=type=cache,target=/c cp /s/a.txt /c'));
    const types = async () =>
      [...new Set((await docker.ok(['buildx', 'du', '--verbose'])).match(/(?<=Type:\s+)\S+/g))].sort();
    await docker.ok(['builder', 'prune', '-f', '--filter', 'until=1h']);
    await docker.ok(['builder', 'prune', '-f', '--keep-storage', '1gb']);
    await docker.ok(['builder', 'prune', '-f', '--filter', 'type=source.local']);
    expect(await types()).toEqual(['exec.cachemount', 'regular']);
    expect(await docker.ok(['builder', 'prune', '-f'])).toMatch(/Total:\s+[1-9]/);
    expect(await types()).toEqual([]);
  });
});

describe('POST /build?version=2', () => {
  it('answers dockerode with traces and the id', async () => {
    const context = project('FROM box:1\nCOPY src/a.txt /o');
    const engine = new Dockerode({ socketPath: socketOf('h1') });
    const answer = await text(
      await engine.buildImage({ context, src: ['Dockerfile', 'src'] }, { version: '2' }),
    );
    const lines = answer
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(await fileOf(lines.pop().aux.ID)).toBe('a');
    expect(lines.map(({ aux }) => atob(aux)).join()).toContain('[2/2] COPY src/a.txt /o');
  });

  it.runIf(Number.parseInt(oldest.version, 10) < 23)(
    'serves a docker command that has no buildx',
    async () => {
      const path = project('FROM scratch\nCOPY src /');
      await old.ok(['build', '-o', `${path}/out`, path]);
      expect(listing(`${path}/out`)).toBe(listing(`${path}/src`));
      await old.ok(
        ['build', '-t', 'piped', '-'],
        tarOfFiles({ Dockerfile: 'FROM box:1\nCOPY o /', o: 'piped' }),
      );
      expect(await fileOf('piped')).toBe('piped');
    },
  );
});

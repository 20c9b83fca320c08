// Debian's dockerd is the judge of builds. Its classic builder must make what build.test.ts expects of skein. Its BuildKit and
// skein get the same probes by buildx, and must make the same files and config.
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, assert, beforeAll, describe, expect, it } from 'vitest';
import { Dockerd } from '../../bench/support/dockerd.ts';
import { run } from '../cluster/support/command.ts';
import { lab, labName, projectRoot, socketOf } from '../cluster/support/lab.ts';
import { Docker, docker29WithPlugins, dockerWithPlugins } from '../support/api/docker_client.ts';
import { CLASSIC_EXAMPLES } from './build/classic_examples.ts';
import {
  describeImage,
  expectImage,
  importBase,
  makeProject,
  scratchFolder,
  type Tree,
} from './build/project.ts';

const PROBES = readFileSync(new URL('build/probes.txt', import.meta.url), 'utf8')
  .split(/^== /m)
  .slice(1)
  .map((probe) => {
    const [name = '', ...lines] = probe.split('\n');
    const head = lines.splice(
      0,
      lines.findIndex((line) => !/^[$+] /.test(line)),
    );
    const marked = (mark: string) => head.find((line) => line.startsWith(mark))?.slice(2);
    const from = lines.some((line) => line.startsWith('FROM')) ? [] : ['FROM box:1'];
    return [
      name,
      {
        text: [...from, ...lines].join('\n'),
        script: marked('$') ?? '',
        args: marked('+')?.split(' ') ?? [],
      },
    ] as const;
  });
const client = docker29WithPlugins() ?? dockerWithPlugins();

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1' && client !== undefined)('dockerd', () => {
  const dockerd = new Dockerd(`${labName}-judge`);
  let classic: Docker;
  let buildkit: Docker;
  let skein: Docker;
  let folder: string;
  let base: Tree;

  beforeAll(async () => {
    assert(client !== undefined);
    folder = scratchFolder();
    classic = new Docker(client, dockerd.engine.socket, { DOCKER_BUILDKIT: '0' });
    buildkit = new Docker(client, dockerd.engine.socket);
    skein = new Docker(client, socketOf('h1'));
    await run(`${projectRoot}deploy/dockerd.sh`, [], { timeoutMs: 120_000 });
    await lab.down();
    await Promise.all([dockerd.boot(), lab.up(1)]);
    base = await importBase(classic, folder);
    await importBase(skein, folder);
  });

  afterAll(async () => {
    await Promise.all([dockerd.stop(), lab.down()]);
    for (const docker of [classic, buildkit, skein]) {
      docker.close();
    }
    rmSync(folder, { recursive: true, force: true });
  });

  it.each(CLASSIC_EXAMPLES)('classic: $name', async (example) => {
    const project = makeProject(folder, { Dockerfile: example.text, ...example.files });
    await classic.ok(['build', ...(example.args ?? []), '-t', 'made:1', project]);
    await expectImage(classic, 'made:1', base, example);
  });

  it.each(PROBES)('BuildKit: %s', async (name, { text, script, args }) => {
    const project = makeProject(folder, { Dockerfile: text });
    execFileSync('sh', ['-ec', script], { cwd: project });
    const command = ['build', ...args.map((arg) => arg.replace('PROJECT', project)), '-t', 'made:1', project];
    const outcome = async (docker: Docker) => {
      const { code, stderr } = await docker.run(command);
      expect
        .soft(code !== 0, `${docker === skein ? 'skein' : 'dockerd'}: ${stderr.slice(-400)}`)
        .toBe(name.startsWith('refused'));
      return code === 0 ? await describeImage(docker, 'made:1', base) : 'refused';
    };
    const [ours, theirs] = await Promise.all([skein, buildkit].map(outcome));
    expect(ours).toEqual(theirs);
  });
});

// Completion as the shells ask for it, and the bash script in a real bash.
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';
import { SCRIPTS } from './scripts.ts';

let daemon: FakeDaemon;
let directory: string;
beforeAll(async () => {
  daemon = await FakeDaemon.start();
  daemon.answers = {
    'GET /services': {
      json: [{ Spec: { Name: 'web' } }, { Spec: { Name: 'worker' } }, { Spec: { Name: 'db' } }],
    },
    'GET /networks': { json: [{ Name: 'ingress' }] },
    'GET /images/json': { json: [{ RepoTags: ['web:1', 'web:2'] }, { RepoTags: null }] },
  };
  directory = await mkdtemp(join(tmpdir(), 'skein-completion-'));
});
afterAll(async () => {
  await daemon.stop();
  await rm(directory, { recursive: true, force: true });
});

const words = async (line: string) =>
  (await skein(['__complete', ...line.split(' ')], { host: daemon.host })).stdout
    .split('\n')
    .filter((row) => row !== '')
    .map((row) => row.replace(/\t.*$/, ''));

it.each([
  ['serv', ['service']],
  ['service r', ['rebalance', 'rm', 'rollback', 'run', 'runs']],
  [
    'service create --replicas',
    ['--replicas', '--replicas-max', '--replicas-max-per-node', '--replicas-min'],
  ],
  ['service rm w', ['web', 'worker']],
  ['service rm web d', ['db']],
  ['service scale ', ['db', 'web', 'worker']],
  ['service create --network ', ['ingress']],
  ['--tlsc', ['--tlscacert', '--tlscert']],
  ['swarm restore ', [':files']],
  ['nonsense ', []],
])('after `skein %s` come %j', async (line, expected) => {
  expect(await words(line)).toEqual(expected);
});

it('works in bash, also after a colon', async () => {
  // Stands for the installed program: it prints what the daemon's names would give.
  const program = join(directory, 'skein');
  await writeFile(program, `#!/bin/sh\nprintf 'web:1\\t\\nweb:2\\t\\nother\\t\\n'\n`);
  await chmod(program, 0o755);
  const script = `${SCRIPTS['bash']}
COMP_LINE='skein image rm web:'; COMP_POINT=\${#COMP_LINE}; _skein; echo "\${COMPREPLY[*]}"`;
  const env = { PATH: `${directory}:${process.env['PATH']}` };
  const { stdout } = await promisify(execFile)('bash', ['-c', script], { env });
  expect(stdout).toBe('1 2\n');
});

it('a shell without a script is named', async () => {
  const ran = await skein(['completion', 'fish'], { host: daemon.host });
  expect(ran.stderr).toContain("no completion for 'fish': there is one for bash and zsh");
});

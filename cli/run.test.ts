// What `skein` itself does with a line: errors in plain words, suggestions, help, and the choice of the daemon.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeDaemon, skein } from './test/fake_daemon.ts';
import { isGroup } from './tree_entry.ts';

let daemon: FakeDaemon;
let directory: string;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
  directory = await mkdtemp(join(tmpdir(), 'skein-cli-files-'));
});
afterEach(async () => {
  await daemon.stop();
  await rm(directory, { recursive: true, force: true });
});
const run = (line: string, options = {}) => skein(line.split(' '), { host: daemon.host, ...options });

describe('errors', () => {
  it('name the socket when no daemon answers', async () => {
    const ran = await skein(['node', 'ls'], { env: { SKEIN_HOST: `unix://${directory}/none.sock` } });
    expect(ran).toEqual({
      code: 1,
      stdout: '',
      stderr: `no skein daemon at unix://${directory}/none.sock: is skeind running?\n`,
    });
  });

  it('-H goes before SKEIN_HOST, and SKEIN_HOST before DOCKER_HOST', async () => {
    daemon.answers = { 'GET /nodes': { json: [] } };
    const nowhere = 'unix:///nonexistent/x.sock';
    const env = { SKEIN_HOST: nowhere, DOCKER_HOST: nowhere };
    expect((await skein(['-H', daemon.host, 'node', 'ls', '-q'], { env })).code).toBe(0);
    expect(
      (await skein(['node', 'ls', '-q'], { env: { SKEIN_HOST: daemon.host, DOCKER_HOST: nowhere } })).code,
    ).toBe(0);
    expect((await skein(['node', 'ls', '-q'], { env: { DOCKER_HOST: daemon.host } })).code).toBe(0);
    expect((await skein(['-H', 'ftp://x', 'node', 'ls'])).stderr).toContain(
      'write unix:///path/to/socket, ssh://user@host or tcp://host:port',
    );
  });

  it('print the message of the daemon unchanged', async () => {
    daemon.answers = {
      'GET /nodes': { status: 503, json: { message: 'This node is not a swarm manager.' } },
      'GET /info': { json: {} },
    };
    const ran = await run('node ls');
    expect([ran.code, ran.stderr]).toEqual([
      1,
      'Error response from daemon: This node is not a swarm manager.\n',
    ]);
  });

  it.each([
    ['srvice ls', 'skein: unknown command: skein srvice\n\nDid you mean this?\n  skein service\n'],
    ['service lss', 'Did you mean this?\n  skein service ls\n'],
    ['rebalance web', 'Did you mean this?\n  skein service rebalance\n'],
    [
      'prune',
      'Did you mean one of these?\n  skein builder prune\n  skein container prune\n  skein image prune\n  skein network prune\n  skein system prune\n  skein volume prune\n',
    ],
    ['compose up', "skein: unknown command: skein compose\n\nRun 'skein --help'"],
    ['service ls --nope', 'unknown flag: --nope\n\nUsage:  skein service ls [OPTIONS]\n'],
    ['service ls -x', "unknown shorthand flag: 'x' in -x\n"],
    ['service ls extra', "'skein service ls' accepts no arguments\n"],
    ['service rm', "'skein service rm' requires at least 1 argument\n"],
    ['service create --replicas -1 web', 'invalid argument "-1" for "--replicas" flag'],
    ['service create --name', 'flag needs an argument: --name'],
    ['service scale web', "invalid scale specifier 'web'"],
  ])('%s', async (line, message) => {
    const ran = await run(line);
    expect(ran.code).toBe(125);
    expect(ran.stderr).toContain(message);
  });

  it('rm removes what it can and fails for the rest', async () => {
    daemon.answers = { 'DELETE /services/a': {}, 'DELETE /services/c': {} };
    const ran = await run('service rm a b c');
    expect([ran.code, ran.stdout, ran.stderr]).toEqual([
      1,
      'a\nc\n',
      'Error response from daemon: no such object: /services/b\n',
    ]);
  });

  it('inspect prints the others when one is missing', async () => {
    daemon.answers = { 'GET /services/web': { json: { ID: 'x' } } };
    const ran = await run('service inspect web nope');
    expect([ran.code, ran.stdout]).toEqual([1, '[\n    {\n        "ID": "x"\n    }\n]\n']);
  });
});

describe('help', () => {
  it('every command has a summary, flags and an example that begins with its name', async () => {
    const { ROOT } = await import('./tree.ts');
    for (const [noun, entry] of Object.entries(ROOT.entries)) {
      const leaves = isGroup(entry)
        ? Object.entries(entry.entries).map(([verb, leaf]) => [`${noun} ${verb}`, leaf] as const)
        : [[noun, entry] as const];
      for (const [name, leaf] of leaves) {
        const ran = await skein([...name.split(' '), '--help']);
        expect(ran.code, name).toBe(0);
        expect(ran.stdout, name).toMatch(/^Usage: {2}skein /);
        expect(ran.stdout, name).toContain('Examples:\n  # ');
        expect(ran.stdout, name).toContain(leaf.summary.split(' ')[0]);
      }
    }
  });

  it.each([
    [
      'swarm leave',
      'with the last one the swarm is lost, and without a majority of them nothing can be changed',
    ],
    ['node rm', 'its containers then run on beside their replacements until it leaves the swarm too'],
    ['node demote', 'of the managers that stay a majority must run, or nothing can be changed'],
    [
      'swarm init',
      'What only the other managers know is lost, and while a majority of them still runs there are two clusters',
    ],
  ])('%s names the risk', async (name, risk) => {
    const ran = await skein([...name.split(' '), '--help']);
    expect(ran.stdout.replace(/\s+/g, ' ')).toContain(risk);
  });

  it('a service may have a command with --help of its own', async () => {
    daemon.answers = { 'POST /services/create': { json: { ID: 'x' } } };
    const ran = await run('service create -d --no-resolve-image web:1 sh --help');
    expect(ran.stdout).toBe('x\n');
    expect(daemon.request('POST /services/create').body).toMatchObject({
      TaskTemplate: { ContainerSpec: { Args: ['sh', '--help'] } },
    });
  });
});

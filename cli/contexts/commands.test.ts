import { writeFileSync } from 'node:fs';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Client } from '../client/client.ts';
import { findEndpoint, PLAIN_OPTIONS } from '../client/host.ts';
import { contextBed, managerOf, namedDaemon } from '../test/context_bed.ts';
import { ContextStore, parseContext } from './store.ts';

async function twoClusters() {
  const bed = contextBed();
  const prod = await namedDaemon('prod', managerOf('P'));
  const staging = await namedDaemon('staging', managerOf('S'));
  await bed.run(`context create prod ${prod.host}`);
  await bed.run(`context create staging ${staging.host}`);
  return { ...bed, prod, staging };
}

describe('skein context', () => {
  it('creates, lists, uses and removes contexts', async () => {
    const { run, home, prod } = await twoClusters();
    expect((await run('context show')).stdout).toBe('default\n');
    expect(await run('context use prod')).toEqual({ code: 0, stdout: 'prod\n', stderr: '' });
    expect((await run('context ls')).stdout).toMatch(
      /^NAME +ADDRESSES\ndefault +unix:\S+\nprod \* +unix:\S+\nstaging /,
    );
    expect(JSON.parse((await run('context ls --format json')).stdout.split('\n')[1] ?? '')).toEqual({
      Name: 'prod',
      Current: true,
      Addresses: prod.host,
      ClusterID: 'P',
    });
    const folder = join(home, '.config/skein/contexts');
    expect(readdirSync(folder)).toEqual(['prod.json', 'staging.json']);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect((await run('context rm prod')).stderr).toContain('is the current context');
    expect((await run('context rm --force prod staging')).code).toBe(0);
    expect((await run('context ls -q')).stdout).toBe('default\n');
  });

  it.each([
    ['context create ../x unix:///a', 'invalid context name'],
    ['context create Prod unix:///a', 'small letters'],
    ['context create default unix:///a', 'this machine'],
    ['context create prod unix:///a', 'context prod exists'],
    ['context create new h1', 'write unix:///path/to/socket, ssh://user@host'],
    ['context create new https://127.0.0.1:1', 'tcp://host:port'],
    ['context use nope', 'there is no context nope'],
    ['context rm ../contexts/prod', 'there is no context'],
    ['--context nope volume ls', 'there is no context nope'],
    ['--context= volume ls', 'there is no context ""'],
    ['--context prod -H unix:///a volume ls', 'either -H or --context'],
  ])('refuses %s', async (line, message) => {
    const { run, store } = await twoClusters();
    const { code, stderr } = await run(line);
    expect(code).not.toBe(0);
    expect(stderr).toContain(message);
    expect(store.names()).toEqual(['prod', 'staging']);
  });

  it('refuses addresses of different clusters, and only warns of one that is down', async () => {
    const { run, prod, staging, store } = await twoClusters();
    const { stderr } = await run(`context create both ${prod.host} ${staging.host}`);
    expect(stderr).toContain(`${prod.host}: cluster P\n  ${staging.host}: cluster S`);
    expect(await run(`context create both unix:///nonexistent/a ${prod.host}`)).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/^Warning: unix:\/\/\/nonexistent\/a: no skein daemon/),
    });
    expect(store.read('both')).toMatchObject({ ClusterID: 'P', Preferred: prod.host });
  });

  it('never falls back from a damaged context, and its advice mends it', async () => {
    const { run, write, prod } = await twoClusters();
    await run('context use prod');
    write('.config/skein/contexts/prod.json', '{');
    const advice = /`skein (.*)`/.exec((await run('volume ls')).stderr)?.[1] ?? '';
    expect((await run('context ls')).stderr).toContain('is damaged');
    expect((await run(advice)).code).toBe(0);
    expect((await run(`context create prod ${prod.host}`)).code).toBe(0);
  });

  it.each(['utf8', 'utf16le'] as const)('reads files in %s with a byte-order mark', (encoding) => {
    const { store, home } = contextBed();
    store.write('prod', { Addresses: ['ssh://old'] });
    const save = (file: string, text: string) =>
      writeFileSync(`${home}/.config/skein/${file}`, `\uFEFF${text}\r\n`, encoding);
    save('contexts/prod.json', '{"Addresses": ["ssh://h1"], "Later": 1}');
    save('current-context', 'prod');
    expect(store.read(store.current()).Addresses).toEqual(['ssh://h1']);
  });

  it.each([
    ['{"Addresses": ["ssh://h1"],}', 'it is no JSON'],
    ['{"Addresses": "ssh://h1"}', 'Addresses must be a list'],
    ['{"Addresses": ["ssh://h1"], "cluster_id": "P"}', '"cluster_id" must be spelled ClusterID'],
  ])('refuses %s with the cause', (text, cause) => {
    expect(parseContext(text)).toContain(cause);
  });

  it('reads any text as a context with addresses, or as none', async () => {
    const texts = fc.oneof(
      fc.string(),
      fc.json(),
      fc
        .record({ Addresses: fc.array(fc.jsonValue()), ClusterID: fc.jsonValue() })
        .map((one) => JSON.stringify(one)),
    );
    await fc.assert(
      fc.property(texts, (text) => {
        const read = parseContext(text);
        const { Addresses: [first] = ['none'], ClusterID = '' } = typeof read === 'string' ? {} : read;
        return typeof first === 'string' && typeof ClusterID === 'string';
      }),
      { seed: 72 },
    );
  });

  it('keeps its files under XDG_CONFIG_HOME', () => {
    const { home } = contextBed();
    new ContextStore({ XDG_CONFIG_HOME: home, HOME: '/nonexistent' }).use('prod');
    expect(readdirSync(join(home, 'skein'))).toEqual(['current-context']);
  });

  it.each(['context use ', 'context rm ', '--context '])('completes the names after "%s"', async (line) => {
    const { run } = await twoClusters();
    expect((await run(`__complete ${line}`)).stdout).toBe('default\t\nprod\t\nstaging\t\n');
  });
});

describe('the cluster of a command', () => {
  it('is chosen by a flag, then by a variable, and then by the current context', async () => {
    const { run, prod, staging } = await twoClusters();
    const asked = async (flags: string, env: Record<string, string>) =>
      (await run(`${flags}volume ls -q`, { env })).stdout.trim();
    await run('context use prod');
    expect(await asked('', {})).toBe('prod');
    expect(await asked('', { DOCKER_HOST: staging.host })).toBe('staging');
    expect(await asked('', { SKEIN_CONTEXT: 'staging', DOCKER_HOST: prod.host })).toBe('staging');
    expect(await asked('--context staging ', { SKEIN_HOST: prod.host })).toBe('staging');
    expect(await asked(`-H ${staging.host} `, { SKEIN_CONTEXT: 'prod' })).toBe('staging');
    const both = { SKEIN_CONTEXT: 'prod', SKEIN_HOST: staging.host };
    expect((await run('volume ls', { env: both })).stderr).toContain('unset one');
    expect((await run('context use prod', { env: { DOCKER_HOST: staging.host } })).stderr).toContain(
      'DOCKER_HOST is set',
    );
  });

  it('is named in a question before a removal', async () => {
    const { run, prod } = await twoClusters();
    const { stderr } = await run('--context prod volume prune', { stdin: 'n\n' });
    expect(stderr).toContain(`Cluster: prod (${prod.host})\nWARNING!`);
  });

  it('is missing on a laptop, and the error says how to name one', async () => {
    const { home } = contextBed();
    const endpoint = findEndpoint(PLAIN_OPTIONS, { HOME: home });
    const api = new Client({ ...endpoint, kind: 'unix', path: join(home, 'absent.sock') });
    await expect(api.get('/info')).rejects.toThrow('skein context create prod ssh://');
  });

  it('stays in advice, if a flag has chosen it', async () => {
    const { run, prod } = await twoClusters();
    const message = 'see `skein service ps web`, or run skein swarm leave there';
    prod.answers = { ...prod.answers, 'GET /volumes': { status: 500, json: { message } } };
    expect((await run('--context prod volume ls')).stderr).toContain(
      'see `skein --context prod service ps web`, or run skein swarm leave there',
    );
    expect((await run('volume ls', { env: { SKEIN_CONTEXT: 'prod' } })).stderr).toContain(message);
    expect((await run('--context prod volume ls x')).stderr).not.toContain('--context');
  });

  it('follows advice on stdout as a note, because stdout may be data', async () => {
    const { run, prod } = await twoClusters();
    prod.answers = { ...prod.answers, 'GET /volumes': { json: { Volumes: [{ Name: 'skein node ls' }] } } };
    expect(await run('--context prod volume ls -q', { terminal: { columns: 80, rows: 24 } })).toMatchObject({
      stdout: 'skein node ls\n',
      stderr: expect.stringContaining('with `skein --context prod`'),
    });
  });
});

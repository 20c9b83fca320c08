import { describe, expect, it } from 'vitest';
import { contextBed, managerOf, namedDaemon } from '../test/context_bed.ts';

const SERVICES = 'name: shop\nservices: {web: {image: web}}\n';
const STAGING = `${SERVICES}x-skein-context: staging\n`;
const COMMANDS = [
  'deploy',
  'deploy other',
  'rm',
  'rm shop',
  'ps',
  'ps shop',
  'services',
  'history',
  'rollback',
];
const WITH_SERVICE = ['logs', 'logs shop', 'stop web', 'start', 'restart web', 'exec web ls', 'run web'];

/** The current context is prod. */
async function project(files: Readonly<Record<string, string>>) {
  const bed = contextBed();
  const daemons = {
    prod: await namedDaemon('prod', managerOf('P')),
    staging: await namedDaemon('staging', managerOf('S')),
  };
  for (const [name, daemon] of Object.entries(daemons)) {
    daemon.answers = { ...daemon.answers, 'GET /services': { json: [] } };
    bed.store.write(name, { Addresses: [daemon.host] });
  }
  bed.store.use('prod');
  for (const [name, text] of Object.entries(files)) {
    bed.write(name, text);
  }
  /** @returns the clusters that the command has asked, and its errors */
  const run = async (line: string, { flags = '', env = {}, stdin = '' } = {}) => {
    const [verb, ...rest] = line.split(' ');
    const words = [`${flags}stack`, verb, `--project-directory=${bed.home}`, ...rest];
    const { stderr } = await bed.run(words.join(' '), { env, stdin });
    const asked = Object.entries(daemons).filter(([, daemon]) => daemon.asked.splice(0).length > 0);
    return { asked: asked.map(([name]) => name).join(), stderr };
  };
  return { ...daemons, home: bed.home, run };
}

describe("a project's context", () => {
  it.each([...COMMANDS, ...WITH_SERVICE])('goes before the current one in stack %s', async (line) => {
    const { run } = await project({ 'compose.yaml': STAGING });
    expect((await run(line)).asked).toBe('staging');
  });

  it.each([...COMMANDS, ...WITH_SERVICE])('must exist for stack %s', async (line) => {
    const { run } = await project({ 'compose.yaml': `${SERVICES}x-skein-context: test` });
    expect(await run(line)).toEqual({
      asked: '',
      stderr: expect.stringContaining('there is no context test'),
    });
  });

  it.each([
    ['a variable', { 'compose.yaml': `${SERVICES}x-skein-context: $TO`, '.env': 'TO=staging' }],
    ['the env file', { 'compose.yaml': `${SERVICES}x-skein-context: prod`, '.env': 'SKEIN_CONTEXT=staging' }],
    [
      'the last file',
      { 'compose.yaml': `${SERVICES}x-skein-context: prod`, 'compose.override.yaml': STAGING },
    ],
  ])('may come from %s', async (_from, files) => {
    expect((await (await project(files)).run('deploy')).asked).toBe('staging');
  });

  it.each(['deploy -c -', 'ps -c -', 'stop -c - web'])('is read from a pipe by stack %s', async (line) => {
    expect((await (await project({})).run(line, { stdin: STAGING })).asked).toBe('staging');
  });

  it.each([
    ['x-skein-context: $FORGOTTEN', 'must be the name of a context'],
    ['x-skein-context: [staging]', 'must be the name of a context'],
    ['x-skein-context: "staging', 'compose.yaml:'],
  ])('is no fall-back with %s', async (text, message) => {
    const { run } = await project({ 'compose.yaml': SERVICES + text });
    for (const line of ['deploy', 'rm', 'rm shop', 'stop shop']) {
      expect(await run(line)).toEqual({ asked: '', stderr: expect.stringContaining(message) });
    }
  });

  it('is refused inside a service', async () => {
    const { run } = await project({
      'compose.yaml': 'services: {web: {image: a, x-skein-context: staging}}',
    });
    expect(await run('deploy')).toEqual({ asked: '', stderr: expect.stringContaining('belongs at the top') });
  });

  it.each([{ 'compose.yaml': STAGING }, { 'compose.yaml': SERVICES, '.env': 'SKEIN_CONTEXT=staging' }])(
    'must not be contradicted',
    async (files) => {
      const { run, prod, staging } = await project(files);
      const refused = { asked: '', stderr: expect.stringContaining('names the context staging') };
      for (const env of [{ SKEIN_CONTEXT: 'prod' }, { SKEIN_HOST: prod.host }, { DOCKER_HOST: prod.host }]) {
        expect(await run('deploy', { env })).toEqual(refused);
        expect(await run('rm shop', { env })).toEqual(refused);
      }
      for (const flags of ['--context prod ', `-H ${prod.host} `]) {
        expect(await run('deploy shop', { flags })).toEqual(refused);
        expect(await run('rm', { flags })).toEqual(refused);
        expect((await run('stop web', { flags })).stderr).toEqual(refused.stderr);
      }
      for (const flags of ['--context staging ', `-H ${staging.host} `]) {
        expect((await run('deploy', { flags })).asked).toBe('staging');
      }
    },
  );

  it('yields to a flag if the command names its stack and uses no file', async () => {
    const { run } = await project({ 'compose.yaml': STAGING });
    expect((await run('rollback shop', { flags: '--context prod ' })).asked).toBe('prod');
  });
});

// skein reads files as `docker-compose config` 5 does. Neither needs a daemon for that.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseFlags } from '../../cli/flags/parse.ts';
import { COMPOSE_FLAGS, loadOptions } from '../../cli/stack/compose/flags.ts';
import { loadProject } from '../../cli/stack/compose/load.ts';
import { printProject } from '../../cli/stack/compose/print.ts';
import { condaTool } from '../support/conda_tools.ts';
import { assignment, commandLine, fileOf, service, template, VARIABLES } from './generators.ts';

const COMPOSE = condaTool('compose-5');
const FIXTURES = join(import.meta.dirname, '../fixtures/compose');
const SCALE = process.env['SKEIN_LONG_TESTS'] === '1' ? 5 : 1;

const fixture = (name: string) => readFileSync(join(FIXTURES, name), 'utf8');
const sample = <T>(arbitrary: fc.Arbitrary<T>, count: number, seed = 1) =>
  fc.sample(arbitrary, { seed, numRuns: count * SCALE });

function sections(text: string, mark: RegExp): [string, string][] {
  return text
    .split(mark)
    .slice(1)
    .map((part) => [part.slice(0, part.indexOf('\n')), part.slice(part.indexOf('\n') + 1)]);
}

async function readByBoth(files: Readonly<Record<string, string>>) {
  const cwd = mkdtempSync(join(tmpdir(), 'skt-compose-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true });
    writeFileSync(join(cwd, name), text);
  }
  const words = files['flags']?.match(/\S+/g) ?? [];
  const shell = files['shell']?.match(/\S+/g)?.map((pair) => pair.split('=')) ?? [];
  const env = { HOME: cwd, DOCKER_HOST: `unix://${cwd}/absent`, ...VARIABLES, ...Object.fromEntries(shell) };
  const { stdout } = await promisify(execFile)(
    COMPOSE ?? '',
    [...words.map((word) => (word === '-c' ? '-f' : word)), 'config', '--format', 'json'],
    { cwd, env, maxBuffer: 2 ** 26 },
  );
  const { flags } = parseFlags(COMPOSE_FLAGS, words, { interspersed: true });
  const { project } = await loadProject({ ...loadOptions({ env, stdin: Readable.from([]) }, flags), cwd });
  return { ours: JSON.parse(printProject(project, 'json')), theirs: JSON.parse(stdout) };
}

async function expectAgreement(files: Readonly<Record<string, string>>): Promise<void> {
  const { ours, theirs } = await readByBoth(files);
  expect(ours).toEqual(theirs);
}

describe.runIf(COMPOSE)('skein and Docker Compose agree on', () => {
  it.each(sections(fixture('projects.txt'), /^=== /m))('%s', (_title, text) =>
    expectAgreement(Object.fromEntries(sections(text, /^-- /m))),
  );

  it('a stack file', () => expectAgreement({ 'compose.yaml': fixture('stack.yaml') }));

  it("every key, but for what Compose's JSON loses", async () => {
    const { ours, theirs } = await readByBoth({
      'compose.yaml': fixture('every_key/compose.yaml'),
      'app.env': fixture('every_key/app.env'),
    });
    const { short, long, numbers, texts } = theirs.services;
    short.ulimits.core = 0;
    long.ulimits.core = { soft: 0, hard: 0 };
    numbers.blkio_config = JSON.parse(JSON.stringify(numbers.blkio_config).toLowerCase());
    texts.pull_refresh_after = '1h';
    theirs.models = { small: { name: 'a', model: 'b', context_size: 5, runtime_flags: ['c'] } };
    expect(ours).toEqual(theirs);
  });

  it('random variables', async () => {
    const labels = Object.fromEntries(
      (await sample(template(), 500)).map((text) => [`k ${text.replaceAll('$', '%')}`, text]),
    );
    return expectAgreement({ 'compose.yaml': fileOf([{ image: 'a', labels }]) });
  });

  it('random env files', async () =>
    expectAgreement({
      'compose.yaml': fileOf([{ image: 'a', env_file: 'a.env' }]),
      'a.env': (await sample(assignment, 500)).map((rest, index) => `V${index}${rest}\n`).join(''),
    }));

  it('random commands', async () =>
    expectAgreement({
      'compose.yaml': fileOf(
        ['a 2>b', 'a 2b>c', ...(await sample(commandLine, 150))].map((command) => ({
          image: command || 'a',
          command,
        })),
      ),
    }));

  it('random merges', async () =>
    expectAgreement({
      'compose.yaml': fileOf(await sample(service, 60, 1)),
      'compose.override.yaml': fileOf(await sample(service, 60, 2)),
    }));
});

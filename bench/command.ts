// How soon the command answers, beside a Node.js that does nothing and the docker command at the same daemon.
// Build, then as root: node dist/bench/command.js [--rounds N] [--beside COMMIT|SKEIND] [--format json]
import { dirname, join } from 'node:path';
import { IMAGE, PROJECT, run } from './support/contender.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { OTHER_BUILD, otherSkeind } from './support/other_build.ts';

const SERVICES = 10;
const LINES = ['--version', 'service ls'];
/** The role hides parts of every service. */
const WITH_ROLE = '--as watcher service ls';

interface Command {
  readonly what: string;
  readonly ask: () => Promise<unknown>;
}

const { values } = readOptions({
  options: {
    rounds: { type: 'string', default: '21' },
    beside: { type: 'string' },
    format: { type: 'string', default: 'table' },
  },
});
const lab = new Lab(labOptions());
const host = new SkeinHost(lab);

function commandsOf(name: string, program: string, lines = LINES): Command[] {
  const address = `unix://${lab.socket('h1')}`;
  const env = { ...process.env, SKEIN_HOST: address, DOCKER_HOST: address };
  return lines.map((line) => ({
    what: `${name} ${line}`,
    ask: () => run(program, line.split(' '), { env }),
  }));
}

/** The commands take turns, so that a slow moment of the machine meets all of them. */
async function measure(commands: readonly Command[]): Promise<{ what: string; ms: number }[]> {
  const timed = commands.map((command) => ({ ...command, samples: [] as number[] }));
  for (let round = 0; round < Number(values.rounds); round += 1) {
    for (const { ask, samples } of timed) {
      const started = performance.now();
      await ask();
      samples.push(performance.now() - started);
    }
  }
  return timed.map(({ what, samples }) => ({ what, ms: median(samples) }));
}

const commands = [
  { what: 'an empty Node.js', ask: () => run(process.execPath, ['/dev/null'], { env: {} }) },
  ...commandsOf('skein', `${PROJECT}/bin/skein`, [...LINES, WITH_ROLE]),
  ...commandsOf('docker', 'docker'),
  ...(values.beside === undefined
    ? []
    : commandsOf(`${OTHER_BUILD}:`, join(dirname(await otherSkeind(values.beside)), 'skein'))),
];
const end = () => void host.stop().finally(() => process.exit(1));
process.once('SIGINT', end).once('SIGTERM', end);
try {
  await host.start();
  for (let number = 1; number <= SERVICES; number += 1) {
    await host.engine.call('POST', '/services/create', {
      Name: `web${number}`,
      TaskTemplate: { ContainerSpec: { Image: IMAGE } },
      Mode: { Replicated: { Replicas: 0 } },
    });
  }
  await host.engine.call('POST', '/skein/access/grants', { Name: 'watcher', Role: 'view' });
  const times = await measure(commands);
  const rows = [['', 'median, ms'], ...times.map(({ what, ms }) => [what, ms.toFixed(0)])];
  process.stdout.write(`${values.format === 'json' ? JSON.stringify(times) : table(rows)}\n`);
} finally {
  await host.stop();
}

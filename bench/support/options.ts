// Reads the options of a bench. It answers `--help` and a wrong option with the list of options, and ends the process.
import { basename } from 'node:path';
import { type ParseArgsConfig, parseArgs } from 'node:util';
import { errorMessage } from '../../shared/errors.ts';

export function readOptions<T extends ParseArgsConfig>(config: T): ReturnType<typeof parseArgs<T>> {
  if (process.argv.includes('--help')) {
    process.stdout.write(usage(config));
    process.exit(0);
  }
  try {
    return parseArgs(config);
  } catch (error) {
    process.stderr.write(`bench: ${errorMessage(error)}\n${usage(config)}`);
    process.exit(2);
  }
}

function usage({ options = {} }: ParseArgsConfig): string {
  const lines = Object.entries(options).map(([name, option]) => {
    const usual = option.default ? ` (default: ${option.default})` : '';
    return `  --${name}${option.type === 'string' ? ' VALUE' : ''}${usual}\n`;
  });
  return `usage: bench/run.sh ${basename(process.argv[1] ?? '', '.js')} [OPTIONS]\n${lines.join('')}`;
}

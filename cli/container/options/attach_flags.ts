// Which streams of a container the command attaches to: -a, -d and -i.
import { UsageError } from '../../errors.ts';
import type { Streams } from './create_body.ts';

const NAMES = ['stdin', 'stdout', 'stderr'];

/** Without -a and -d: both outputs, and the input if -i keeps it open. @throws UsageError */
export function chosenStreams({
  attach,
  interactive,
  detach = false,
}: {
  readonly attach: readonly string[];
  readonly interactive: boolean;
  readonly detach?: boolean;
}): Streams {
  const asked = attach.map((name) => name.toLowerCase());
  const wrong = asked.find((name) => !NAMES.includes(name));
  if (wrong !== undefined) {
    throw new UsageError(`valid streams are STDIN, STDOUT and STDERR, not ${wrong}`);
  }
  if (detach && asked.length > 0) {
    throw new UsageError('conflicting options: cannot specify both --attach and --detach');
  }
  const isAll = asked.length === 0 && !detach;
  return {
    stdin: asked.includes('stdin') || (isAll && interactive),
    stdout: isAll || asked.includes('stdout'),
    stderr: isAll || asked.includes('stderr'),
  };
}

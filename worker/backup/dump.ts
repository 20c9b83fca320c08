// Runs a dump command in a container. Its output is a stream that ends well only if the command does.
import { PassThrough } from 'node:stream';
import { lastLineOf } from '../../shared/text.ts';
import type { ExecSessions } from '../runtime/exec/exec_sessions.ts';
import { backupFailed } from './errors.ts';

const MAX_SAID = 300;
/** So that `pg_dump | gzip` fails with pg_dump, in shells that can do that. */
const STRICT = '(set -o pipefail) 2>/dev/null && set -o pipefail; set -e\n';

export async function* dumpOf(
  execs: ExecSessions,
  containerId: string,
  command: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const id = execs.create(containerId, {
    command: ['/bin/sh', '-c', STRICT + command],
    tty: false,
    attachStdin: false,
    attachStdout: true,
    attachStderr: true,
    env: [],
    user: '',
    workingDir: '',
    privileged: false,
    detachKeys: '',
  });
  const streams = await execs.start(id, { attached: true });
  const output = new PassThrough({ signal }).on('drain', () => streams?.resume());
  let said = '';
  let isEmpty = true;
  try {
    streams?.listen({
      output: (stream, data) => {
        if (stream === 'stderr') {
          said = (said + data.toString()).slice(-MAX_SAID);
          return true;
        }
        isEmpty = false;
        return output.write(Buffer.from(data));
      },
      end: () => output.end(),
    });
    yield* output;
  } finally {
    streams?.close();
  }
  await execs.untilEnded(id);
  const { exitCode } = await execs.inspect(id);
  if (exitCode !== 0) {
    const end = exitCode === undefined ? 'was cut off' : `ended with code ${exitCode}`;
    throw backupFailed(`the dump command ${end}${said && `: ${lastLineOf(said, MAX_SAID)}`}`);
  }
  if (isEmpty) {
    throw backupFailed('the dump command printed nothing: it must write the dump to its standard output');
  }
}

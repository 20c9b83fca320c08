import { describe, expect, it } from 'vitest';
import { isProduct, readSources, type SourceFile } from './sources.ts';

const REAL =
  /Date\.now\(|new Date\(\)|performance\.now\(|(?<![.\w])set(?:Timeout|Interval)\((?!\w+: )|AbortSignal\.timeout\(|Math\.random\(|\brandom(?:Bytes|UUID)\(|getRandomValues\(/;

/** Files that may use the real clock or real randomness, each with its reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'shared/clock.ts': 'the clock itself',
  'shared/random.ts': 'randomness itself',
  'cli/process.ts': 'the command imports no shared code, and this is its own clock',
  'cli/client/client.ts': 'the command has no clock argument here',
  'cli/client/shared_ssh.ts': 'names of the sockets of ssh',
  'cli/cluster/login.ts': 'ends an ssh process that hangs',
  'cli/completion/names.ts': 'the shell waits, so a completion has a time limit',
  'cli/contexts/reach.ts': 'the client has no clock argument, and gives silent managers up',
  'cli/man/main.ts': 'runs when the package is built',
  'cli/service/pretty.ts': 'prints ages for a person',
  'cli/stack/place_in_line.ts': 'names a place in a line, and limits the calls that keep it',
  'cli/stack/rollout/upload.ts': 'names of the objects that hold new data for a while',
  'cli/stack/run.ts': 'names of one-off commands',
  'cli/ui/server.ts': 'pings browsers, and reads their relative times',
  'cli/ui/sessions.ts': 'tokens and keys of sessions',
  'ui/live/clock.ts': "the web page's own clock",
  'daemon/api/system/system.ts': 'compares times of requests with the time of day',
  'daemon/main.ts': 'ends the process when its stop hangs',
  'daemon/node/local_manager.ts': 'limits calls to the manager process',
  'worker/image/store/content.ts': 'names of temporary files',
  'worker/image/layers/layers.ts': 'names of temporary directories',
  'worker/image/registry/connection.ts': 'limits a handshake',
};

function offenders(files: readonly SourceFile[]): string[] {
  return files
    .filter((file) => isProduct(file) && EXCEPTIONS[file.path] === undefined && REAL.test(file.text))
    .map(({ path }) => path);
}

describe('the real clock and real randomness', () => {
  it('are used only where a reason is given', () => {
    expect(offenders(readSources())).toEqual([]);
  });

  it.each(['Date.now()', 'setTimeout(end, 5)', 'AbortSignal.timeout(5)', 'Math.random()', 'randomUUID()'])(
    'would be found in %s',
    (call) => {
      const path = 'manager/store/x.ts';
      expect(offenders([{ path, text: `const a = ${call};` }])).toEqual([path]);
      const harmless =
        'socket.setTimeout(5); clock.now(); random.bytes(5); class A { setTimeout(ms: number) {} }';
      expect(offenders([{ path, text: harmless }])).toEqual([]);
    },
  );
});

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { duplexPair } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { Session } from './session.ts';

it('fails its calls, and not the process, whenever its client leaves', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skt-session-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  for (let turns = 0; turns < 40; turns += 1) {
    const [connection] = duplexPair();
    // As a socket does, it closes some time after it was destroyed.
    connection._destroy = (error, done) => void setTimeout(done, 20, error);
    const link = { connection, input: (chunk: Buffer) => chunk };
    const session = new Session(
      { clock: systemClock, link },
      { sharedKey: '', socketPath: join(folder, `${turns}`) },
    );
    for (let turn = 0; turn < turns; turn += 1) {
      await nextTurn();
    }
    connection.destroy();
    await expect(session.secret('key', new AbortController().signal)).rejects.toThrow();
  }
});

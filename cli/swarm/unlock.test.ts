import { expect, it, onTestFinished } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const info = (LocalNodeState: string) => ({ json: { Swarm: { LocalNodeState } } });

it.each([
  ['is locked', info('locked'), ''],
  ['is unlocked', info('active'), 'The key is right, and this manager is already unlocked.\n'],
  ['cannot tell its state', { status: 500, json: { message: 'no info' } }, ''],
])('the right key succeeds on a manager that %s', async (_, answer, stderr) => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  daemon.answers = { 'GET /info': answer, 'POST /swarm/unlock': {} };
  const result = await skein(['swarm', 'unlock'], { host: daemon.host, stdin: 'key\n' });
  expect(result).toMatchObject({ code: 0, stdout: '', stderr });
  expect(daemon.asked.at(-1)?.body).toEqual({ UnlockKey: 'key' });
});

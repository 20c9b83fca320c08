import { afterEach, beforeEach, expect, it } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const ADDRESS = 'https://ntfy.test/sesame';
let daemon: FakeDaemon;
beforeEach(async () => {
  daemon = await FakeDaemon.start();
});
afterEach(() => daemon.stop());
const run = (line: string, stdin = '') => skein(['alert', ...line.split(' ')], { host: daemon.host, stdin });

it('add takes the address from standard input', async () => {
  daemon.answers = { 'POST /skein/alerts/channels': { json: {} } };
  expect((await run('add phone --ntfy -', ` ${ADDRESS}\r\n`)).stdout).toContain('skein alert test phone');
  expect(daemon.asked).toMatchObject([{ body: { Name: 'phone', Type: 'ntfy', Address: ADDRESS } }]);
});

it.each([
  [`add phone --ntfy ${ADDRESS}`, 'is never an argument'],
  [`add ${ADDRESS} --ntfy -`, 'the name of a channel'],
  [`test ${ADDRESS}`, 'the name of a channel'],
  [`rm ${ADDRESS}`, 'the name of a channel'],
  ['add phone --ntfy /dev/zero', 'no small file'],
  ['add phone --ntfy -', 'no address'],
  ['add phone', 'give one of --discord'],
  ['add phone --ntfy - --slack -', 'give one of --discord'],
  ['mute --for soon', '--for takes a time'],
  ['mute --node h2 --stack shop', 'at most one of'],
])('%s is refused, and nothing is sent or repeated', async (line, reason) => {
  const { code, stderr } = await run(line);
  expect(stderr).toContain(reason);
  expect(stderr).not.toContain('sesame');
  expect([code > 0, daemon.asked]).toEqual([true, []]);
});

it('test tries all channels, and fails with the reason of each', async () => {
  daemon.answers = {
    'GET /skein/alerts': { json: { Channels: [{ Name: 'mail' }, { Name: 'phone' }] } },
    'POST /skein/alerts/channels/mail/test': { status: 409, json: { message: 'channel mail fails: no' } },
    'POST /skein/alerts/channels/phone/test': { json: {} },
  };
  expect(await run('test')).toMatchObject({
    code: 1,
    stdout: 'Channel phone works.\n',
    stderr: expect.stringContaining('channel mail fails: no'),
  });
});

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../shared/clock.ts';
import type { ChannelMessage } from '../../shared/protocol/channels.ts';
import { callContext } from '../../shared/rpc/test/echo.ts';
import { downloadingRelay } from './downloading_relay.ts';

it('a part comes by the ordinary call when the manager refuses the download', async () => {
  const manager = createServer((socket) => socket.destroy());
  onTestFinished(() => void manager.close());
  await once(manager.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(manager.address() as AddressInfo).port}`;
  const part: ChannelMessage = { kind: 'data', data: Buffer.from('layer') };
  const ordinary = {
    async *fetch() {
      yield part;
    },
  };
  const relay = downloadingRelay({ clock }, { address, trust: { kind: 'unverified' } }, ordinary);

  const received: ChannelMessage[] = [];
  const request = { wanted: { name: 'web:1', pinnedId: '' }, nodeId: 'n1', part: 'sha256:1' };
  for await (const message of relay.fetch(request, callContext())) {
    received.push(message);
  }
  expect(received).toEqual([part]);
});

// Who gets a place for a handshake, and when.
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../test/support/virtual_clock.ts';
import { Admission } from './admission.ts';
import {
  HANDSHAKE_PLACE_MS,
  HANDSHAKE_TIMEOUT_MS,
  MAX_HELLO_BYTES,
  MAX_RUNNING_HANDSHAKES,
} from './limits.ts';

/** All places are taken. */
async function setUp() {
  const clock = new VirtualClock();
  const begun: string[] = [];
  const admission = new Admission({ clock, begin: (socket) => begun.push(String(socket.read())) });
  const call = async (remoteAddress: string, hello: string) => {
    const socket = Object.assign(new PassThrough(), { remoteAddress });
    admission.add(hello, socket as unknown as Socket);
    socket.write(hello);
    await new Promise(setImmediate);
    return socket;
  };
  for (let count = 0; count < MAX_RUNNING_HANDSHAKES; count += 1) {
    await call('a', `first ${count}`);
  }
  expect(begun.splice(0)).toHaveLength(MAX_RUNNING_HANDSHAKES);
  return { clock, begun, admission, call };
}

it('addresses take turns when handshakes end or take too long', async () => {
  const { clock, begun, admission, call } = await setUp();
  await call('a', 'a1');
  (await call('a', 'a2')).write(' and more');
  await call('b', 'b1');
  admission.release('first 0');
  expect(begun).toEqual(['a1']);
  await clock.advance(HANDSHAKE_PLACE_MS);
  expect(begun).toEqual(['a1', 'b1', 'a2 and more']);
});

it('callers that gave up, say nothing or say too much get no place', async () => {
  const { clock, begun, call } = await setUp();
  const sockets = [
    (await call('a', 'gone')).end(),
    await call('b', ''),
    await call('c', 'x'.repeat(MAX_HELLO_BYTES + 1)),
  ];
  await clock.advance(HANDSHAKE_TIMEOUT_MS);
  expect(begun).toEqual([]);
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, true]);
  expect(clock.timers).toBe(0);
});

// Who gets a place for a handshake, and when.
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import type { Clock } from '../../clock.ts';
import { Admission } from './admission.ts';
import {
  CONNECT_TIMEOUT_MS,
  HANDSHAKE_ASIDE_MS,
  HANDSHAKE_LONG_WAIT_MS,
  HANDSHAKE_PLACE_MS,
  HANDSHAKE_TIMEOUT_MS,
  HANDSHAKE_WAIT_MS,
  MAX_HELLO_BYTES,
  MAX_RUNNING_HANDSHAKES,
  PATIENT_CONNECT_MS,
} from '../limits.ts';

const UNTIL_PATIENT_MS = HANDSHAKE_WAIT_MS + HANDSHAKE_ASIDE_MS;

/** All places are taken. @param isBusy only `release` frees a place */
async function setUp(isBusy = false) {
  const clock = new VirtualClock();
  const after: Clock['after'] = (delayMs, callback) =>
    clock.after(delayMs, isBusy && delayMs === HANDSHAKE_PLACE_MS ? () => undefined : callback);
  const begun: string[] = [];
  const admission = new Admission({
    clock: Object.assign(Object.create(clock), { after }),
    begin: (socket) => begun.push(String(socket.read())),
  });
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

it('a caller gets no place just before it may give up, and gets one if it stays', async () => {
  const { clock, begun, admission, call } = await setUp(true);
  const hasty = await call('a', 'hasty');
  await call('b', 'patient');
  await clock.advance(HANDSHAKE_WAIT_MS);
  admission.release('first 0');
  admission.release('first 1');
  await clock.advance(CONNECT_TIMEOUT_MS - HANDSHAKE_WAIT_MS);
  expect(begun).toEqual([]);
  hasty.end();
  await clock.advance(UNTIL_PATIENT_MS - CONNECT_TIMEOUT_MS);
  expect(begun).toEqual(['patient']);
});

it('new callers take turns with those that have waited long', async () => {
  const { clock, begun, admission, call } = await setUp(true);
  for (const name of ['old 1', 'old 2', 'old 3']) {
    await call(name, name);
  }
  await clock.advance(UNTIL_PATIENT_MS);
  for (const name of ['new 1', 'new 2', 'new 3']) {
    await call(name, name);
  }
  for (let count = 0; count < MAX_RUNNING_HANDSHAKES; count += 1) {
    admission.release(`first ${count}`);
  }
  expect(begun).toEqual(['old 1', 'new 1', 'old 2', 'new 2']);
});

it('a caller that gets no place is cut before an agent would give up', async () => {
  const { clock, begun, admission, call } = await setUp(true);
  const socket = await call('a', 'late');
  await clock.advance(UNTIL_PATIENT_MS + HANDSHAKE_LONG_WAIT_MS - 1);
  expect(socket.destroyed).toBe(false);
  await clock.advance(1);
  expect(socket.destroyed).toBe(true);
  expect(UNTIL_PATIENT_MS + HANDSHAKE_LONG_WAIT_MS).toBeLessThan(PATIENT_CONNECT_MS - CONNECT_TIMEOUT_MS);
  admission.release('first 0');
  expect(begun).toEqual([]);
  expect(clock.timers).toBe(0);
});

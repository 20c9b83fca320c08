import { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { systemClock } from './clock.ts';
import { firstConnected } from './dial.ts';

const { signal } = new AbortController();
const failing = (code: string) => () => new Socket().destroy(Object.assign(new Error(code), { code }));

test('a slow address still wins after the next one has failed', async () => {
  const slow = new Socket();
  const unrouted = () => failing('ENETUNREACH')().once('close', () => slow.emit('connect'));
  expect(await firstConnected([() => slow, unrouted], systemClock, signal)).toBe(slow);
  expect(slow.destroyed).toBe(false);
});

test('a silent address is closed when another one answers', async () => {
  const [silent, quick] = [new Socket(), new Socket()];
  const open = () => {
    queueMicrotask(() => quick.emit('connect'));
    return quick;
  };
  expect(await firstConnected([() => silent, open], systemClock, signal)).toBe(quick);
  expect(silent.destroyed).toBe(true);
});

test('the error is that of the address with a route', async () => {
  const openers = [failing('ENETUNREACH'), failing('ECONNREFUSED')];
  await expect(firstConnected(openers, systemClock, signal)).rejects.toThrow('ECONNREFUSED');
});

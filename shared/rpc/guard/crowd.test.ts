// Which caller gives way when too many come.
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { Crowd } from './crowd.ts';

const GRACE_MS = 1_000;

class Scene {
  readonly clock = new VirtualClock();
  readonly crowd = new Crowd({ clock: this.clock }, { size: 3, graceMs: GRACE_MS });
  readonly ended: string[] = [];

  /** A connection of that address; its key begins with it. */
  come(key: string): boolean {
    const socket = new EventEmitter() as Socket;
    socket.destroy = () => {
      this.ended.push(key);
      socket.emit('close');
      return socket;
    };
    return this.crowd.admit(key, socket, key.split(':')[0] ?? '');
  }
}

it('the address with the most connections loses its oldest one', () => {
  const scene = new Scene();
  expect(['a:1', 'a:2', 'b:1', 'c:1'].map((key) => scene.come(key))).toEqual([true, true, true, true]);
  expect(scene.ended).toEqual(['a:1']);
  expect(['a:2', 'b:1', 'c:1'].every((key) => scene.crowd.has(key))).toBe(true);
});

it('if all addresses have equally many connections, only an old one gives way', async () => {
  const scene = new Scene();
  expect(['a:1', 'b:1', 'c:1', 'd:1'].map((key) => scene.come(key))).toEqual([true, true, true, false]);
  await scene.clock.advance(GRACE_MS);
  expect(scene.come('d:1')).toBe(true);
  expect(scene.ended).toEqual(['a:1']);
});

it('a dismissed or closed connection frees its place', () => {
  const scene = new Scene();
  for (const key of ['a:1', 'a:2', 'a:3']) {
    scene.come(key);
  }
  scene.crowd.dismiss('a:2');
  expect(scene.come('a:4')).toBe(true);
  expect(scene.ended).toEqual([]);
});

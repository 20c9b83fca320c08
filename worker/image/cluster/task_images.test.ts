// Tasks learn when their image arrives from a registry, because the agent makes their sandboxes meanwhile.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../../shared/clock.ts';
import { silentLogger as log } from '../../../shared/log.ts';
import { systemRandom as random } from '../../../shared/random.ts';
import { imageRegistry } from '../../../test/support/images/image_registry.ts';
import { LocalImageStore } from '../local_store.ts';
import { TaskImages } from './task_images.ts';

const { signal } = new AbortController();

/** A node beside a registry with `web:1`. No other node has any image. */
async function node() {
  const directory = await mkdtemp(join(tmpdir(), 'skt-image-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const registry = await imageRegistry([{ repository: 'library/web', tag: '1', text: 'hello' }]);
  onTestFinished(() => registry.close());
  const store = new LocalImageStore(
    { clock, log },
    { directory, insecure: [], defaultRegistry: '', dockerHub: registry.address },
  );
  await store.start();
  const absent = () => {
    throw new Error('this node has no leader');
  };
  const images = new TaskImages({ clock, log, random, store, leader: { catalog: absent, relay: absent } });
  /** The tasks that heard of a transfer while their image was not here. */
  const told = new Set<string>();
  const ensure = (task: string, name: string) =>
    images.ensure(name, { signal, onTransfer: () => store.find(name) ?? told.add(task) });
  return { told, ensure };
}

it('all tasks that wait for a pull hear of it before the image is there', async () => {
  const { told, ensure } = await node();
  await Promise.all([ensure('first', 'web:1'), ensure('second', 'web:1')]);
  expect([...told].sort()).toEqual(['first', 'second']);
});

it('a task whose image nobody has hears of no transfer', async () => {
  const { told, ensure } = await node();
  await Promise.all([ensure('good', 'web:1'), expect(ensure('typo', 'web:2')).rejects.toThrow(/web:2/)]);
  expect([...told]).toEqual(['good']);
});

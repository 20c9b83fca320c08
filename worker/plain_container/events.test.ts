import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findProgram } from '../runtime/host/host_facts.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import { Node, shell } from './test/node.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;

describe.runIf(able)('the events of a plain container', () => {
  let host: BusyboxHost;
  let node: Node;
  beforeEach(async () => {
    host = new BusyboxHost();
    node = await Node.boot(host);
  });
  afterEach(async () => {
    await node.shutDown();
    await host.dispose();
  });

  it('are those of Docker, from its making to its removal', async () => {
    const script = 'trap "exit 3" TERM; echo ready; while :; do sleep 0.01; done';
    const box = await node.containers.create(shell(script), 'box');
    await box.start();
    await host.untilLog(node.runtime, box.id, 'ready\n');
    await node.containers.rename(box, 'other');
    await box.stop(undefined);
    await box.remove({ force: false, volumes: false });
    expect(host.events).toEqual(['create', 'start', 'rename /box', 'kill 15', 'die 0 3', 'stop', 'destroy']);
  });

  it('name the kill of a forced removal once', async () => {
    const box = await node.containers.create(shell('sleep 1000'), 'box');
    await box.start();
    await box.remove({ force: true, volumes: false });
    expect(host.events).toEqual(['create', 'start', 'kill 9', 'die 0 137', 'destroy']);
  });

  it('come when clients see the change', async () => {
    const box = await node.containers.create(shell('exit 0', { autoRemove: true }), 'box');
    const seen: string[] = [];
    host.onEvent = (event) => seen.push(`${event}: ${node.containers.find(box.id)?.view().status ?? 'gone'}`);
    await box.start();
    await expect.poll(() => seen, { interval: 5 }).toHaveLength(3);
    expect(seen).toEqual(['start: running', 'die 0 0: exited', 'destroy: dead']);
  });
});

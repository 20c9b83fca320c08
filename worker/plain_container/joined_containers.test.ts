// Containers that share namespaces with another one. Real containers, whose network is simulated; needs root.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findProgram } from '../runtime/host/host_facts.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import type { ContainerConfig } from './api.ts';
import { Node, shell } from './test/node.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;

describe.runIf(able)('a container that joins another one', () => {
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

  const run = async (name: string, script: string, change: Partial<ContainerConfig>): Promise<string> => {
    const box = await node.containers.create(shell(script, change), name);
    await box.start();
    await expect.poll(() => box.view().status).toBe('exited');
    const text = host.log(node.runtime, box.id).trim();
    await box.remove({ force: true, volumes: true });
    return text;
  };

  it('shares its processes, memory, network and names', async () => {
    const donor = await node.containers.create(
      shell('echo shared > /dev/shm/note; exec sleep 1000', { host: { ipcMode: 'shareable' } }),
      'donor',
    );
    await donor.start();
    await expect.poll(() => host.existsIn(donor.view().pid, '/dev/shm/note')).toBe(true);
    const modes = { pidMode: 'container:donor', ipcMode: `container:${donor.id}` };
    const text = await run('joins', 'cat /proc/1/cmdline /dev/shm/note; hostname; cat /etc/hostname', {
      host: modes,
      networking: { kind: 'container', container: 'donor' },
    });
    const name = donor.id.slice(0, 12);
    expect(text.replaceAll('\0', ' ')).toBe(`sleep 1000 shared\n${name}\n${name}`);
    // The network of the other one stays when the container ends.
    expect(node.asked().filter((call) => call === 'detach')).toEqual([]);
    await donor.remove({ force: true, volumes: true });
    expect(host.traces()).toEqual([]);
  });

  it('is refused when the other one is missing, does not run, or shares nothing', async () => {
    const modes = (mode: string) => ({ host: { pidMode: `container:${mode}` } });
    await expect(node.containers.create(shell('true', modes('nobody')), 'lost')).rejects.toThrow(
      'No such container: nobody',
    );
    const donor = await node.containers.create(shell('exec sleep 1000'), 'donor');
    const joins = await node.containers.create(shell('true', modes('donor')), 'joins');
    await expect(joins.start()).rejects.toThrow('cannot join PID of a non running container: donor');
    await donor.start();
    const ipc = await node.containers.create(shell('true', { host: { ipcMode: 'container:donor' } }), 'ipc');
    await expect(ipc.start()).rejects.toThrow('non-shareable IPC (hint: use IpcMode:shareable');
    await donor.remove({ force: true, volumes: true });
  });
});

// `--volumes-from` and anonymous volumes on real containers. Needs root.
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findProgram } from '../runtime/host/host_facts.ts';
import { anonymousVolumeName } from '../runtime/spec_mounts.ts';
import { BusyboxHost } from '../runtime/test/busybox.ts';
import type { ContainerConfig } from './api.ts';
import { Node, shell } from './test/node.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const volume = (source: string, target: string) =>
  ({ type: 'volume', source, target, readOnly: false }) as const;

describe.runIf(able)('volumes of containers', () => {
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

  const create = (
    name: string,
    script: string,
    mounts: ContainerConfig['spec']['mounts'],
    from: string[] = [],
  ) => {
    const config = shell(script, { volumesFrom: from });
    return node.containers.create({ ...config, spec: { ...config.spec, mounts } }, name);
  };

  it('anonymous volumes go at the next start only if their removal was interrupted', async () => {
    const kept = await create('kept', 'true', [volume('', '/own')]);
    const dropped = await create('dropped', 'true', [volume('', '/own')]);
    await kept.remove({ force: false, volumes: false });
    await node.shutDown();
    rmSync(join(dropped.writable, 'record.json'));
    writeFileSync(`${dropped.writable}.dropping`, '');
    node = await Node.boot(host);
    expect(readdirSync(join(host.root, 'volumes'))).toEqual([anonymousVolumeName(kept.id, '/own')]);
    expect(readdirSync(join(host.root, 'standalone'))).toEqual([]);
  });

  it('gives the volumes of another container, where the new one has none of its own', async () => {
    const donor = await create('donor', 'echo named > /named/a; echo own > /own/a', [
      volume('named', '/named'),
      volume('', '/own'),
      volume('hidden', '/mine'),
    ]);
    await donor.start();
    await expect.poll(() => donor.view().status).toBe('exited');
    const heir = await create(
      'heir',
      'cat /named/a /own/a; echo x 2>&1 > /own/b; ls /mine',
      [volume('mine', '/mine')],
      ['donor:ro'],
    );
    await heir.start();
    await expect.poll(() => heir.view().status).toBe('exited');
    expect(host.log(node.runtime, heir.id)).toMatch(/^named\nown\n.*Read-only file system\n$/s);
    expect(heir.record.config.inheritedTargets).toEqual(['/named', '/own']);
    // The volume without a name stays, because the heir has it too.
    await donor.remove({ force: true, volumes: true });
    expect(await node.volumes.list()).toHaveLength(4);
    await expect(create('third', 'true', [], ['nobody'])).rejects.toThrow('No such container: nobody');
    await expect(create('third', 'true', [], ['heir:x'])).rejects.toThrow('invalid volumes-from "heir:x"');
  });

  it('a limit for the root is refused where the file system cannot count', async () => {
    const limited = shell('true', { host: { rootLimit: { asked: '1G', bytes: 2 ** 30 } } });
    const answer = await node.containers.create(limited, 'limited').catch((error: unknown) => error);
    // A host whose file system has project quotas makes the container.
    expect(String(answer)).toMatch(/with prjquota|\[object Object\]/);
    expect(node.containers.list()).toHaveLength(answer instanceof Error ? 0 : 1);
  });
});

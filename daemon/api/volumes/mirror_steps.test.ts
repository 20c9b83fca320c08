// The leader's calls about mirrors, through the real route and its JSON.
import { connect } from 'node:net';
import fastify from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { fetchMirrorImage, mirrorStepsAt } from '../../../manager/data/mirrors/node_steps.ts';
import type { MirrorSteps, NodeDisks } from '../../../shared/protocol/mirrors.ts';
import { diskReport } from '../../../test/support/mirrored_disks.ts';
import type { ClusterImages } from '../../../worker/image/cluster/cluster_images.ts';
import { markChannel } from '../client_name.ts';
import { mirrorStepRoutes } from './mirror_steps.ts';

const { signal } = new AbortController();

/** @returns a function that opens a manager's channel */
async function nodeWith(steps: Partial<MirrorSteps>, forAgent: object = {}) {
  const app = fastify();
  mirrorStepRoutes(app, {
    mirrorSteps: async () => steps as MirrorSteps,
    clusterImages: { forAgent } as ClusterImages,
  });
  app.server.on('connection', (socket) => markChannel(socket, 'm1'));
  const { port } = new URL(await app.listen({ host: '127.0.0.1', port: 0 }));
  onTestFinished(() => app.close());
  return () => connect(Number(port), '127.0.0.1');
}

it('a report arrives with the facts of its host', async () => {
  const answer: NodeDisks = {
    disks: [diskReport({ id: 'a'.repeat(25), hangs: true })],
    freeBytes: 2 ** 40,
    host: {
      bans: [{ module: 'esp4', file: '/etc/modprobe.d/x.conf' }],
      kernelWithoutDrbd: '6.8.0-10',
      setAside: [{ path: '/m/a.aside-1', names: ['data'], bytes: 2 ** 33 }],
    },
  };
  const open = await nodeWith({ sync: async () => answer });
  expect(await mirrorStepsAt(open).sync([], signal)).toEqual(answer);
});

it('a node of 1.2.0 has no such facts, and no disk of it hangs', async () => {
  const { hangs: _, ...report } = diskReport({ id: 'a'.repeat(25) });
  const open = await nodeWith({
    sync: async () => ({ disks: [report], freeBytes: 1 }) as unknown as NodeDisks,
  });
  expect(await mirrorStepsAt(open).sync([], signal)).toEqual({
    disks: [{ ...report, hangs: false }],
    freeBytes: 1,
  });
});

it('a node gets an image as for a task, with its pin or its login', async () => {
  const asked: unknown[] = [];
  const open = await nodeWith(
    {},
    { ensure: async (name: string, options: object) => asked.push({ name, ...options }) },
  );
  const plain = { name: 'db:1', pinnedId: '', likeness: '', architecture: '', registryAuth: '' };
  const registryAuth = Buffer.from('{"username":"ann","password":"p"}').toString('base64url');
  await fetchMirrorImage(open(), { ...plain, registryAuth }, signal);
  await fetchMirrorImage(open(), { ...plain, pinnedId: 'sha256:1', likeness: 'l' }, signal);
  expect(asked).toMatchObject([
    { name: 'db:1', auth: { username: 'ann' } },
    { name: 'db:1', pin: { id: 'sha256:1', likeness: 'l' } },
  ]);
  expect(asked[0]).not.toHaveProperty('pin');
});

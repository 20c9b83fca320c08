import { expect, it } from 'vitest';
import { harness } from '../../../test/support/control_harness.ts';
import { network, node, service } from '../../../test/support/objects.ts';

it('services get networks of one host only when every node knows them', async () => {
  const { api, context } = await harness((tx) => tx.create('node', node({ id: 'old' })));
  const refusal = 'needs this release on every node';
  const inner = { ...network({ id: 'inner' }).spec, driver: 'bridge' };
  await expect(api.createNetwork({ spec: inner }, context)).rejects.toThrow(refusal);
  const { spec } = service({ id: 'web' });
  const task = { ...spec.task, networks: [{ target: 'bridge', aliases: [], driverOptions: {} }] };
  await expect(api.createService({ spec: { ...spec, task } }, context)).rejects.toThrow(refusal);
});

import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../shared/random.ts';
import { memoryStore } from '../../../test/support/memory_store.ts';
import { service, serviceSpec } from '../../../test/support/objects.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { applyLasting } from './lasting_steps.ts';
import type { Step } from '../plan/plan.ts';

async function setUp(replicas: number) {
  const clock = new VirtualClock();
  const store = memoryStore({ clock });
  await store.update((tx) => {
    tx.create(
      'service',
      service({ id: 'web', spec: serviceSpec({ mode: { kind: 'replicated', replicas } }) }),
    );
  });
  return { clock, store, random: seededRandom(1), web: store.view.get('service', 'web') };
}

const filling = (slots: number): Step[] =>
  Array.from({ length: slots }, (_, at) => ({
    reason: 'scale up',
    changes: [{ kind: 'create', slot: at + 1, nodeId: '', desiredState: 'running' }],
    isLasting: true,
  }));

describe('steps beyond one transaction', () => {
  it('are applied up to the first that needs a new plan', async () => {
    const at = await setUp(900);
    await applyLasting(at, at.web, [...filling(700), { reason: 'update', changes: [] }, ...filling(5)]);
    expect(at.store.view.count('task')).toBe(700);
  });

  it('are dropped when the service changes', async () => {
    const at = await setUp(900);
    const applied = applyLasting(at, at.web, filling(900));
    await at.store.update((tx) => at.web && tx.update('service', { ...at.web, specVersion: 9 }));
    await applied;
    expect(at.store.view.count('task')).toBe(200);
  });
});

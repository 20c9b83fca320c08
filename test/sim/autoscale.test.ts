// A service follows a noisy load from one replica to ten and back, with the real managers and agents. The leader
// loses power at the peak.
import { expect, it } from 'vitest';
import { service, serviceSpec } from '../support/objects.ts';
import { Simulation } from './simulation.ts';

const SEEDS = Array.from({ length: Number(process.env['SKEIN_SIM_SEEDS'] ?? 1) }, (_, index) => index + 1);
const LABELS = { 'skein.replicas-max': '10', 'skein.scale-on': 'cpu=70%', 'skein.scale-cooldown': '30s' };

it.each(SEEDS)('a service follows its load up and down, and never turns back (seed %i)', async (seed) => {
  const simulation = new Simulation({ seed, faults: [], size: { managers: 3, workers: 0 } });
  const { fleet, world } = simulation;
  const noise = world.random('load');
  const running = (): number =>
    fleet.hosts
      .flatMap(({ containers }) => containers.running())
      .filter(({ serviceId }) => serviceId === 'scaled').length;
  let processors = 0;
  // The replicas share the load, and none can use more than one processor.
  world.nanoCpusOfTask = () =>
    Math.round(1e9 * Math.min(1, (processors / running()) * (0.92 + 0.16 * noise.next())));
  await simulation.comeUp();
  const spec = serviceSpec({ name: 'scaled', labels: LABELS });
  void fleet
    .leader()
    ?.manager?.parts.store.update((tx) => tx.create('service', service({ id: 'scaled', spec })));

  /** The numbers of replicas under this load, in their order. */
  const under = async (load: number, seconds: number): Promise<readonly number[]> => {
    processors = load;
    const steps: number[] = [];
    for (let second = 0; second < seconds; second += 5) {
      await world.run(world.now + 5_000);
      const mode = fleet.leader()?.manager?.parts.store.view.get('service', 'scaled')?.spec.mode;
      if (mode?.kind === 'replicated' && mode.replicas !== steps.at(-1)) {
        steps.push(mode.replicas);
      }
    }
    expect(running()).toBe(steps.at(-1));
    return steps;
  };

  expect(await under(7, 120)).toEqual([1, 2, 3, 5, 8, 10]);
  fleet.leader()?.powerLoss();
  expect(await under(7, 60)).toEqual([10]);
  expect(await under(2.8, 70)).toEqual([10, 5]);
  expect(await under(0.3, 50)).toEqual([5, 1]);
});

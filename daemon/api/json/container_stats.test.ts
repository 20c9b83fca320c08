// How much the figures of many containers cost. Needs root.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CounterFiles } from '../../../worker/measures/counter_files.ts';
import { findProgram } from '../../../worker/runtime/host/host_facts.ts';
import { BusyboxHost } from '../../../worker/runtime/test/busybox.ts';
import { writeStats } from './container_stats.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const CONTAINERS = 200;
/** Other programs on the machine make rounds dearer, at times for seconds. */
const ROUNDS_MAX = 150;
/** A twentieth of a processor, when each container is measured once a second. */
const ROUND_MAX_US = 50_000;

describe.runIf(able)('the figures of many containers', () => {
  let host: BusyboxHost;
  const files = new CounterFiles();
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(async () => {
    files.closeAll();
    await host.dispose();
  });

  it(`of ${CONTAINERS} take less than a twentieth of a processor`, async () => {
    const runtime = await host.runtime();
    await runtime.create(host.container('box', 'sleep 1000'));
    await runtime.startContainer('box');
    const places = runtime.living.countersOf('box') ?? expect.fail('it runs');
    // The same cgroups under other names: each has open files of its own, as those of other containers would.
    const all = Array.from({ length: CONTAINERS }, (_, index) => ({
      ...places,
      directories: Object.fromEntries(
        Object.entries(places.directories).map(([name, path]) => [name, path + '/'.repeat(index)]),
      ),
    }));
    const round = (): number => {
      // As the thread that reads sends it to the daemon.
      const { host: machine, containers } = structuredClone(files.read(all));
      const texts = containers.map((counters) => {
        const sample = counters && { at: 0, host: machine, ...counters };
        return JSON.stringify(writeStats({ id: 'box', name: 'box', memoryBytes: 1 }, sample, sample));
      });
      return texts.filter((text) => text.includes('"total_usage"')).length;
    };
    expect(round()).toBe(CONTAINERS);
    let leastUs = Number.POSITIVE_INFINITY;
    for (let count = 0; count < ROUNDS_MAX && leastUs >= ROUND_MAX_US; count += 1) {
      const before = process.cpuUsage();
      round();
      const { user, system } = process.cpuUsage(before);
      leastUs = Math.min(leastUs, user + system);
    }
    expect(leastUs).toBeLessThan(ROUND_MAX_US);
  });
});

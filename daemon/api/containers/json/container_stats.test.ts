// The figures of many containers. Needs root.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CounterFiles } from '../../../../worker/measures/counter_files.ts';
import { findProgram } from '../../../../worker/runtime/host/host_facts.ts';
import { BusyboxHost } from '../../../../worker/runtime/test/busybox.ts';
import { writeStats } from './container_stats.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const CONTAINERS = 200;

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

  it(`of ${CONTAINERS} are read in one round`, async () => {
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
  });
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseHost, parseInterfaces, parseVersion1, parseVersion2 } from './parse_counters.ts';

describe('the counters of a container', () => {
  it('with cgroups v1', () => {
    const counters = parseVersion1({
      perProcessor: '1000 500 \n',
      times: 'user 3\nsystem 2\n',
      throttling: 'nr_periods 9\nnr_throttled 4\nthrottled_time 77\n',
      memory: '5000\n',
      memoryDetails:
        'cache 3000\ninactive_file 1\nhierarchical_memory_limit 9223372036854771712\ntotal_inactive_file 2000\n',
      peak: '6000\n',
      failures: '1\n',
      processes: '3\n',
      processLimit: 'max\n',
      diskBytes: '8:0 Read 4096\n8:0 Write 10\n8:16 Read 4\n8:0 Total 4106\nTotal 4110\n',
      diskOperations: '8:0 Read 1\n',
    });
    expect(counters.cpu).toMatchObject({ usedNs: 1500, userNs: 3e7, systemNs: 2e7, throttledNs: 77 });
    expect(counters.memory).toMatchObject({
      usedBytes: 5000,
      workingBytes: 3000,
      limitBytes: 0,
      peakBytes: 6000,
    });
    expect(counters.processes).toEqual({ count: 3, limit: 0 });
    expect(counters.disk).toMatchObject({ readBytes: 4100, writtenBytes: 10 });
    expect(counters.disk.operations).toEqual([{ major: 8, minor: 0, operation: 'Read', value: 1 }]);
  });

  it('with cgroups v2', () => {
    const counters = parseVersion2({
      cpu: 'usage_usec 1500\nuser_usec 1000\nsystem_usec 500\nnr_periods 0\n',
      memory: '5000\n',
      memoryDetails: 'anon 1\ninactive_file 4000\n',
      memoryLimit: '8000\n',
      processes: '3\n',
      processLimit: '10\n',
      disk: '8:0 rbytes=4096 wbytes=10 rios=1 wios=2 dbytes=0 dios=0\n',
    });
    expect(counters.cpu).toMatchObject({ usedNs: 1.5e6, userNs: 1e6, systemNs: 5e5 });
    expect(counters.memory).toMatchObject({ usedBytes: 5000, workingBytes: 1000, limitBytes: 8000 });
    expect(counters.processes).toEqual({ count: 3, limit: 10 });
    expect(counters.disk).toMatchObject({ readBytes: 4096, writtenBytes: 10 });
  });

  it('and of its host', () => {
    expect(parseHost('cpu  1 2 3 4 5 6 7 8 9 10\ncpu0 1 1\ncpu1 1 1\nintr 5\n')).toEqual({
      cpuNs: 28e7,
      processors: 2,
    });
  });

  it('and of its interfaces, without those that nobody asked for', () => {
    const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     100       1    0    0    0     0          0         0      100       1    0    0    0     0       0          0
 tunl0:       0       0    0    0    0     0          0         0        0       0    0    0    0     0       0          0
  eth0:    1000      10    1    2    0     0          0         0     2000      20    3    4    0     0       0          0
`;
    expect(parseInterfaces(text)).toEqual({
      eth0: {
        received: { bytes: 1000, packets: 10, errors: 1, dropped: 2 },
        sent: { bytes: 2000, packets: 20, errors: 3, dropped: 4 },
      },
    });
  });

  it('are numbers whatever the files hold', async () => {
    const names = ['cpu', 'memory', 'memoryDetails', 'memoryLimit', 'processes', 'disk', 'diskBytes', 'peak'];
    const texts = fc.dictionary(fc.constantFrom(...names), fc.stringMatching(/^[a-z0-9:= \n]{0,40}$/));
    await fc.assert(
      fc.property(texts, (files) => {
        for (const { memory, processes } of [parseVersion1(files), parseVersion2(files)]) {
          expect(Number.isFinite(memory.usedBytes + memory.limitBytes + processes.count)).toBe(true);
        }
      }),
      { seed: 3 },
    );
  });
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { task } from '../../test/support/objects.ts';
import { type Evictable, evicted, type Room } from './eviction.ts';
import { labelOf, type TaskLabel } from './task_label.ts';

const NOW = 1e9;
const BASE = labelOf(task({ id: 'a' }));

function files(count: number, from: number, label: Partial<TaskLabel>, bytes = 10): readonly Evictable[] {
  return Array.from({ length: count }, (_, index) => ({
    label: { ...BASE, serviceName: 'web', ...label },
    lastAt: from + index,
    bytes,
    isPacked: true,
  }));
}

function room(maxBytes: number, over: Partial<Room> = {}): Room {
  return { retention: { maxAgeMs: NOW, maxBytes }, now: NOW, lackingBytes: 0, ...over };
}

const total = (list: readonly Evictable[]) => list.reduce((sum, { bytes }) => sum + bytes, 0);

describe('eviction', () => {
  const other = files(20, 0, { serviceName: 'db' });
  const good = files(20, 100, { release: 1 });

  it.each([
    ['a crash loop', { release: 2, hasCrashed: true }],
    ['a crash loop of the same release', { release: 1, hasCrashed: true }],
    ['a chatty release', { release: 2 }],
  ])('%s pushes out only its own oldest files', (_what, label) => {
    const noise = files(1_000, 1_000, label);
    expect(evicted([...other, ...good, ...noise], room(1_000))).toEqual(noise.slice(0, 940));
  });

  it('the files are counted too, and one-off commands count as one service', () => {
    const commands = files(10_000, 1_000, {}).map((file, index) => ({
      ...file,
      label: { ...BASE, serviceName: `run-${index}`, isOneOff: true },
    }));
    expect(evicted([...other, ...commands], room(1e9))).toEqual(commands.slice(0, 20));
  });

  it('a crash loop takes a fifth from a good release that fills the room', () => {
    const full = files(100, 0, { release: 1 });
    const gone = evicted([...full, ...files(1_000, 1_000, { release: 2, hasCrashed: true })], room(1_000));
    expect(gone.filter((file) => full.includes(file))).toEqual(full.slice(0, 20));
  });

  it('a file that waits for compression pushes out nothing, unless the disk is short', () => {
    const waiting = files(1, 500, { release: 2 }, 1e6).map((file) => ({ ...file, isPacked: false }));
    expect(evicted([...good, ...waiting], room(1_000))).toEqual([]);
    expect(evicted([...good, ...waiting], room(1_000, { lackingBytes: 1 }))).toEqual(waiting);
  });

  it('keeps every limit, and takes nothing from a service within its share', async () => {
    const file = fc.record({
      label: fc
        .record({ serviceName: fc.constantFrom('a', 'b', 'c'), release: fc.nat(2), hasCrashed: fc.boolean() })
        .map((over) => ({ ...BASE, ...over })),
      lastAt: fc.nat(1_000),
      bytes: fc.integer({ min: 1, max: 50 }),
      isPacked: fc.constant(true),
    });
    await fc.assert(
      fc.property(fc.array(file, { size: 'medium' }), fc.integer({ min: 1, max: 900 }), (all, maxBytes) => {
        const gone = evicted(all, room(maxBytes, { now: NOW + 100 }));
        const staying = all.filter((one) => !gone.includes(one));
        expect(total(staying)).toBeLessThanOrEqual(maxBytes);
        expect(staying.filter(({ lastAt }) => lastAt < 100)).toEqual([]);
        for (const { label } of gone.filter(({ lastAt }) => lastAt >= 100)) {
          const own = all.filter((one) => one.label.serviceName === label.serviceName);
          expect(total(own)).toBeGreaterThan(maxBytes / 3);
        }
      }),
      { seed: 70, numRuns: 300 },
    );
  });
});

it.each([
  ['failed', 1_000, undefined, true],
  ['complete', 1_000, undefined, true],
  ['complete', 1_000, 1, false],
  ['shutdown', 1_000, undefined, false],
  ['failed', 3_600_000, undefined, false],
] as const)(
  'a task that is %s after %d ms, in run %s of a job, has crashed: %s',
  (state, timestamp, run, is) => {
    const base = task({ id: 'a', ...(run !== undefined && { jobIteration: run }) });
    expect(labelOf({ ...base, status: { ...base.status, state, timestamp } }).hasCrashed).toBe(is);
  },
);

// Tasks that are joined from two parts agree with tasks that are encoded in one piece.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { objects } from '../../../test/support/arbitraries/objects.ts';
import { collectGarbage } from '../../../test/support/garbage.ts';
import { isContainerTask, type Task } from '../../model/task.ts';
import { joinParts } from '../../model/task_parts.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';
import { decodeTask, encodeTask } from './task.ts';
import { taskBytes, taskList } from './task_bytes.ts';

const bySchema = bytesCodec(
  messages.message('ListTasksResponse'),
  (tasks: readonly Task[]) => ({ tasks: tasks.map(encodeTask) }),
  (wire) => wire.tasks.map(decodeTask),
);

/** Two siblings, a stranger with their spec, and any task. */
const family = fc.tuple(objects.task.filter(isContainerTask), objects.task).map(([one, other]) => {
  const { state, timestamp, message, error, container } = other.status;
  const status = { state, timestamp, message, error, ports: [], ...(container && { container }) };
  const stranger = joinParts({ ...other, work: 'container', spec: one.spec }, one);
  return [joinParts(one, one), joinParts(one, { ...other, status }), stranger, other];
});

it('reads and writes the same tasks as the schema', async () => {
  await fc.assert(
    fc.property(family, (tasks) => {
      expect(bySchema.decode(taskList.encode(tasks))).toStrictEqual(tasks);
      expect(taskList.decode(bySchema.encode(tasks))).toStrictEqual(tasks);
      expect(taskList.decode(taskList.encode(tasks))).toStrictEqual(tasks);
    }),
    { seed: 1 },
  );
});

const [sampledFamily = []] = await fc.sample(family, { seed: 1, numRuns: 1 });

function siblings(message = ''): readonly Task[] {
  const status = { state: 'running', timestamp: 1, message, error: '', ports: [] } as const;
  return sampledFamily
    .slice(0, 2)
    .map((task) => ({ ...task, slot: 1, status, meta: { version: 1, createdAt: 1, updatedAt: 1 } }));
}

it('gives siblings one spec in memory, also from different messages', () => {
  const [one, other] = siblings().flatMap((task) => taskList.decode(taskList.encode([task])));
  expect(one?.spec).toBe(other?.spec);
});

it('forgets a spec with its last task, and not before', async () => {
  const [one, other] = siblings().map((task) => taskBytes.encode({ ...task, serviceName: 'short-lived' }));
  const specOf = (bytes: Uint8Array = new Uint8Array()) => taskBytes.decode(bytes).spec;
  const held = [specOf(one)];
  const spec = new WeakRef(held[0] ?? {});
  await collectGarbage();
  expect(specOf(other) === held[0]).toBe(true);

  held.pop();
  await collectGarbage();
  expect(spec.deref()).toBeUndefined();
});

it('decodes a listed task again only when it has changed', () => {
  const tasks = siblings();
  const before = taskList.decode(taskList.encode(tasks));
  const after = taskList.decode(taskList.encode(tasks.map((task, at) => (at ? { ...task, slot: 7 } : task))));
  expect(after[0]).toBe(before[0]);
  expect(after[1]?.slot).toBe(7);
});

it.each([127, 128, 16_383, 16_384, 2 ** 21])('frames a text of %i bytes', (length) => {
  const tasks = siblings('x'.repeat(length));
  expect(bySchema.decode(taskList.encode(tasks))).toStrictEqual(tasks);
});

it('refuses damaged bytes, or reads them as the schema does', async () => {
  const whole = taskList.encode(siblings());
  await fc.assert(
    fc.property(fc.nat(whole.length - 1), fc.nat(255), (at, byte) => {
      const bytes = Buffer.from(whole).fill(byte, at, at + 1);
      let read: readonly Task[];
      try {
        read = taskList.decode(bytes);
      } catch (error) {
        expect(error).toMatchObject({ code: 'malformed-message' });
        return;
      }
      expect(read).toStrictEqual(bySchema.decode(bytes));
    }),
    { seed: 1, numRuns: 500 },
  );
});

import { expect, it } from 'vitest';
import { untilAborted } from '../../shared/async/until_aborted.ts';
import { SideWork } from './side_work.ts';

const { signal } = new AbortController();

it('a move ends the work on its volumes, and keeps new work away until it is over', async () => {
  const side = new SideWork();
  const steps: string[] = [];
  const running = side
    .run(['a', 'b'], signal, (own) =>
      untilAborted(new Promise(() => undefined), own).finally(() => steps.push('work ended')),
    )
    .catch((error: unknown) => error);
  await side.claim(['b'], 'move 1');
  expect(steps).toEqual(['work ended']);
  expect(await running).toMatchObject({ code: 'volume-moving' });
  await expect(side.run(['b'], signal, async () => 'saved')).rejects.toThrow('being moved');
  expect(await side.run(['a'], signal, async () => 'saved')).toBe('saved');
  side.release('move 1');
  expect(await side.run(['b'], signal, async () => 'saved')).toBe('saved');
});

// A backup and a restore lose their leader after each of their commits in turn. No client follows them. The drivers, the
// work of the leader's daemon and the loops are real. The ledger checks that no promised row is lost.
import { expect, it } from 'vitest';
import { operationsIn } from '../../../manager/operations/records.ts';
import { clusterOf } from '../../../manager/store/the_cluster.ts';
import { DatabaseScene, NAMES } from './database_scene.ts';

it('a backup has one result, and the repository one backup, wherever its leader dies', async () => {
  const scene = new DatabaseScene();
  const { backups } = scene.day;
  await scene.play(async () => {
    const check = async () => {
      const view = await scene.terminal.view();
      const last = operationsIn(view).at(-1);
      const made = last?.kind === 'backup' ? last.backup.made : undefined;
      expect(made).toMatchObject({ isComplete: true, data: NAMES.toSorted() });
      expect(clusterOf(view)?.backups).toMatchObject({
        outcome: { goodAt: made?.time, error: '' },
        pruneError: '',
      });
      expect(backups.repository.backups()).toMatchObject([{ time: made?.time }]);
      expect(last?.notes.filter((note) => note.startsWith('Saved'))).toHaveLength(NAMES.length);
    };
    await backups.backUp();
    expect(await scene.killAtEachCommit(() => backups.backUp(), check)).toBeGreaterThan(8);
  });
});

it('a restore commits each group once, wherever its leader dies, and rows that come later stay', async () => {
  const scene = new DatabaseScene();
  const { ledger, day, simulation } = scene;
  const workers = () => simulation.fleet.hosts.filter(({ role }) => role === 'worker');
  await scene.play(async () => {
    await day.backups.backUp();
    const saved = day.backups.repository.rows();
    const holders = () => NAMES.map((name) => ledger.holderOf(ledger.of(name)));
    const other = (name: string) => workers().find((host) => host !== ledger.holderOf(ledger.of(name)));
    if (new Set(holders()).size > 1) {
      await day.backups.restore(['rows'], other('rows')?.nodeId);
      await scene.untilServed();
    }
    let target = other('rows');
    let restores = day.backups.counts.restores;
    const check = async () => {
      expect(day.backups.counts.restores - restores).toBe(NAMES.length);
      expect(holders().map((host) => host?.name)).toEqual(NAMES.map(() => target?.name));
      expect(NAMES.flatMap((name) => ledger.of(name).rows)).toEqual(expect.arrayContaining([...saved]));
      target = other('rows');
      restores = day.backups.counts.restores;
    };
    expect(
      await scene.killAtEachCommit(() => day.backups.restore(NAMES, target?.nodeId), check),
    ).toBeGreaterThan(5);
  });
});

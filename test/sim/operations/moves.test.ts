// A move loses its leader after each of its commits in turn. No client follows it. The ledger checks that the server never
// lacks a promised row.
import { expect, it } from 'vitest';
import { operationsIn } from '../../../manager/operations/records.ts';
import { isSettled, phaseOf } from '../../../shared/model/operation.ts';
import { DatabaseScene } from './database_scene.ts';

const SETTLE_MS = 120_000;

it('a move has one result and its data is whole, wherever its leader dies', async () => {
  const scene = new DatabaseScene();
  const { ledger, terminal, day } = scene;
  const { fleet } = scene.simulation;
  const account = ledger.of('rows');
  const isAtRest = () => {
    const view = fleet.leader()?.manager?.parts.store.view;
    return view !== undefined && operationsIn(view).every(isSettled);
  };
  let moves = 0;
  const move = async () => {
    const target = fleet.hosts.find((host) => host.role === 'worker' && host !== ledger.holderOf(account));
    // A new leader refuses a move to a node that has not registered with it yet.
    const isReady = () =>
      fleet.leader()?.manager?.parts.store.view.get('node', target?.nodeId ?? '')?.status.state === 'ready';
    expect(await terminal.until(SETTLE_MS, isReady)).toBe(true);
    const promised = account.rows;
    await day.volumes.move('rows', target?.nodeId ?? '');
    expect(await terminal.until(SETTLE_MS, isAtRest)).toBe(true);
    moves += 1;
    expect(ledger.holderOf(account)?.name).toBe(target?.name);
    expect(account.rows.slice(0, promised.length)).toEqual(promised);
  };
  const check = async () => {
    const states = operationsIn(await terminal.view()).map(({ state }) => state);
    expect([ledger.counts.moved, states]).toEqual([moves, Array(moves).fill('done')]);
  };
  await scene.play(async () => {
    await scene.killAtEachCommit(move, check);
  });
  const stands = scene.lastWrites.map((one) => (one.state === 'running' ? phaseOf(one) : one.state));
  expect([...new Set(stands)]).toEqual(['waiting', 'copying', 'stopping', 'syncing', 'switching', 'done']);
});

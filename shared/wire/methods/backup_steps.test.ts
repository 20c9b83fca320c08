import { expect, it } from 'vitest';
import { Fields } from '../../json_fields.ts';
import { backupSteps } from './backup_steps.ts';

const json = (value: object) => new Fields(value, 'Backup');
const target = { repository: '/backups', environment: { A: 'b' }, sshKey: '', knownHosts: '', caCert: '' };

it('a node reads the orders of release 1.1.0', () => {
  const dump = { taskId: 't', command: 'pg_dump' };
  const order = {
    target,
    kind: 'dump',
    names: ['a'],
    nodeId: 'n',
    dump,
    series: 's',
    parent: '',
    maxPauseMs: 1_000,
  };
  expect(backupSteps.readRequest('save', json({ ...order, hostname: 'h1', obstacle: '' }))).toEqual({
    ...order,
    data: [],
    keyIds: [],
  });
  const fetch = {
    name: 'a',
    labels: {},
    options: { size: '1g' },
    snapshotId: 'f0',
    path: '/a',
    isNew: false,
  };
  expect(backupSteps.readRequest('restore', json({ target, fetches: [{ ...fetch, from: 'n' }] }))).toEqual({
    target,
    fetches: [fetch],
    operation: '',
  });
});

it('the leader reads the answers of release 1.1.0', () => {
  expect(backupSteps.readAnswer('save', json({ key: 'k', pausedMs: 1.5 }))).toEqual({
    key: 'k',
    pausedMs: 1.5,
  });
  expect(backupSteps.readAnswer('restore', json({ Aside: ['a.before-1'] }))).toEqual({
    aside: ['a.before-1'],
  });
});

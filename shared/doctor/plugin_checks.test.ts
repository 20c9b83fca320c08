// What the doctor says about volume plugins.
import { expect, it } from 'vitest';
import { containerSpec, node, task, taskSpec } from '../../test/support/objects.ts';
import type { Mount } from '../model/container.ts';
import type { DataCopy } from '../protocol/data.ts';
import { checkCluster, type ClusterState } from './cluster_checks.ts';

const MOUNT: Mount = {
  type: 'volume',
  source: 'up',
  target: '/data',
  readOnly: false,
  volume: { noCopy: false, labels: {}, driver: { name: 'rclone', options: {} } },
};

const aboutData = (over: Partial<ClusterState>) =>
  checkCluster({ nodes: [], services: [], tasks: [], ...over }, 0).filter(({ check }) => check === 'data');

const SILENT = {
  severity: 'warning',
  node: 'h2',
  problem: expect.stringMatching(
    /plugin rclone on h2 does not answer, and tasks of web mount.*Then restart the containers/,
  ),
};

it.each([
  ['other', 'ready', 'running', [SILENT]],
  ['rclone', 'ready', 'running', []],
  ['other', 'down', 'running', []],
  ['other', 'ready', 'shutdown', []],
] as const)(
  'a node lists the plugin %s and is %s, and its tasks of rclone are %s',
  (name, state, taskState, expected) => {
    const { description, status } = node({ id: 'n2' });
    const plugins = [{ type: 'Volume', name }];
    const host = node({
      id: 'n2',
      status: { ...status, state },
      ...(description && {
        description: { ...description, hostname: 'h2', engine: { ...description.engine, plugins } },
      }),
    });
    const spec = taskSpec({ container: containerSpec({ mounts: [MOUNT] }) });
    const tasks = ['t1', 't2']
      .map((id) => task({ id, nodeId: 'n2', spec }))
      .map((one) => ({ ...one, status: { ...one.status, state: taskState } }));
    expect(aboutData({ nodes: [host], tasks })).toMatchObject(expected);
  },
);

const copy = (hostname: string, state: DataCopy['state']): DataCopy => ({
  name: 'up',
  nodeId: hostname,
  hostname,
  state,
  absence: '',
  users: [],
  replicas: [],
  apart: [],
});
const SPLIT = {
  severity: 'warning',
  problem: expect.stringContaining('The volume up is local on h1, but h2 has it from a plugin'),
};

it.each([
  ['home', [SPLIT]],
  ['copy', [SPLIT]],
  ['shared', []],
] as const)('a plugin has a volume on one node, and its state on another is %s', (state, expected) => {
  expect(aboutData({ copies: [copy('h1', state), copy('h2', 'shared')] })).toMatchObject(expected);
});

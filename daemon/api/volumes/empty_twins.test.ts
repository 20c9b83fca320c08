// What a node does about a name that a plugin has on another node.
import { expect, test } from 'vitest';
import type { DataHome } from '../../../shared/protocol/data.ts';
import { driverMissing } from '../../../worker/volume/errors.ts';
import type { LocalVolumes } from '../../../worker/volume/local_volumes.ts';
import type { NodeBackend } from '../backend.ts';
import { awaitReport, checkTwins } from './empty_twins.ts';
import { refuseMissingVolume } from './missing_volume.ts';

const ON_H2 = { name: 'data', nodeId: 'n2', hostname: 'h2', plugin: 'rclone' };
const { signal } = new AbortController();

function nodeWith(answers: (readonly DataHome[])[]): NodeBackend {
  return {
    status: () => ({ state: 'active', nodeId: 'n1' }),
    homesOf: async () => answers.shift(),
  } as unknown as NodeBackend;
}

test.each([
  ['no such volume', [], /kept by the plugin rclone on h2, so it would be empty here/],
  ['a local one', [{ name: 'data', driver: 'local' }], /gets the separate one/],
  ['that of the plugin', [{ name: 'data', driver: 'rclone' }], /^$/],
])('a container mounts the volume of a plugin on a node with %s', async (_, own, expected) => {
  const volumes = { list: async () => own, plugins: { refresh: async () => {} } } as unknown as LocalVolumes;
  const mount = { type: 'volume', source: 'data', target: '/data', readOnly: false } as const;
  const checked = checkTwins({ node: nodeWith([[ON_H2]]), volumes }, [mount], signal);
  expect(await checked.then(String, String)).toMatch(expected);
});

test('a container whose volume driver is missing gets no 404', () => {
  expect(() => refuseMissingVolume(driverMissing('nope'))).toThrow(
    expect.objectContaining({ kind: 'invalid', code: 'volume-driver-missing' }),
  );
});

test('the creation of a volume of a plugin waits until the leader knows it', async () => {
  const answers = [[], [], [ON_H2]];
  expect(await awaitReport(nodeWith(answers), { name: 'data', driver: 'rclone' }, signal)).toEqual([]);
  expect(answers).toEqual([]);
});

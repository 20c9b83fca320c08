import { expect, it } from 'vitest';
import type { EndpointState } from '../../../shared/model/networks/view.ts';
import { avoiding } from './avoided_hosts.ts';

it.each<[EndpointState, EndpointState, EndpointState]>([
  ['serving', 'serving', 'draining'],
  ['serving', 'starting', 'serving'],
  ['starting', 'serving', 'starting'],
])('a %s replica on a silent host, beside a %s one elsewhere, is %s', (silent, other, expected) => {
  const endpoints = Object.entries({ silent, other }).map(([nodeId, state], slot) => {
    return { taskId: nodeId, taskName: nodeId, slot, nodeId, addresses: [], state, aliases: [] };
  });
  const web = { serviceId: 'web', name: 'web', virtualIps: [], aliases: [], ports: [], endpoints };
  const after = avoiding({ ...web, mode: 'vip' }, new Set(['silent']));
  expect(after.endpoints.map(({ state }) => state)).toEqual([expected, other]);
});

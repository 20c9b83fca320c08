// Hosts with several addresses, behind NAT, or with an address that changes.
import { expect } from 'vitest';
import { token } from '../support/cluster.ts';
import { addressOf, lab, subnet } from '../support/lab.ts';
import { doctor, expectMainJob, expectNoAlarm, type Shape, skein } from './shape.ts';

const OUTER = `--advertise-addr ${addressOf('h2')}`;
const MOVED = { h1: `${subnet}.11`, h2: `${subnet}.12` };

export const ADDRESS_SHAPES: readonly Shape[] = [
  {
    name: "two addresses, and the worker's changes",
    shapes: ['h2 two-addresses'],
    after: async () => {
      await lab.shape('h2', 'address', MOVED.h2);
      await expectMainJob([addressOf('h1'), MOVED.h2]);
      expect(await skein('h1', 'node inspect h2 -f {{.Status.Addr}}')).toBe(MOVED.h2);
    },
  },
  {
    name: "the only manager's address changes",
    isLong: true,
    shapes: [],
    after: async () => {
      // Asked first: the manager starts anew at its new address, and answers 503 meanwhile.
      const join = `swarm join --token ${await token('Worker')} ${MOVED.h1}:2377`;
      await lab.shape('h1', 'address', MOVED.h1);
      await expect.poll(() => skein('h1', 'swarm join-token worker')).toContain(join);
      await expect.poll(() => skein('h2', join)).toContain('as a worker');
      await expectMainJob([MOVED.h1, addressOf('h2')]);
      await expectNoAlarm();
    },
  },
  {
    name: 'a new cluster is forced at a second address',
    isLong: true,
    shapes: [],
    after: async () => {
      await lab.exec('h1', ['ip', 'address', 'add', `${MOVED.h1}/24`, 'dev', 'eth0']);
      await skein('h1', `swarm init --force-new-cluster --advertise-addr ${MOVED.h1}`);
      await expect.poll(() => skein('h1', 'node inspect h1 -f {{.Status.Addr}}')).toBe(MOVED.h1);
      await expectMainJob([MOVED.h1, addressOf('h2')]);
      await expectNoAlarm();
    },
  },
  { name: 'both behind 1:1 NAT', shapes: ['h1 nat', 'h2 nat'], joinFlags: OUTER },
  {
    name: 'masquerading',
    shapes: ['h2 masquerade'],
    broken:
      /critical: ports on h2 .* behind NAT: it advertises 192\.168\.77\.2, .* --advertise-addr .* --data-path-addr/,
    after: async () => {
      expect(await doctor()).not.toContain('does not answer');
      await skein('h2', 'swarm leave');
      const join = async (role: 'Manager' | 'Worker', flags = '') =>
        skein('h2', `swarm join ${flags} --token ${await token(role)} ${addressOf('h1')} 2>&1`);
      await expect(join('Manager', OUTER)).rejects.toThrow('forward the port');
      expect(await skein('h1', 'node ls --format [{{.Hostname}}]')).toBe('[h1]\n[h2]');
      expect(await join('Worker')).toContain('WARNING: network: this host is behind NAT');
    },
  },
  {
    name: 'masquerading, with the outer address',
    isLong: true,
    shapes: ['h2 masquerade'],
    joinFlags: OUTER,
    broken: /critical: ports on h2 .* the router must forward 4789\/udp/,
  },
];

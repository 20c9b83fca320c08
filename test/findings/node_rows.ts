// The findings about nodes, managers, channels and grants.
import type { NodeFacts } from '../../shared/doctor/facts.ts';
import { DAY_MS } from '../../shared/doctor/finding.ts';
import { grantOf } from '../support/grant_of.ts';
import { soundFacts } from '../support/sound_facts.ts';
import type { Row, Rows } from './row.ts';

/** n2 tells these facts until the command has run there. */
function ofFacts(title: string, command: Row['command'], facts: (now: number) => Partial<NodeFacts>): Row {
  return {
    provoke: (scene) => scene.facts.set('n2', facts),
    title,
    command,
    mend: (scene) => scene.facts.clear(),
  };
}

const ahead = (now: number) => ({ beganAt: now + DAY_MS, endedAt: now + DAY_MS });
const START = 'systemctl start skeind && skein doctor';
const SET_CLOCK = 'timedatectl set-ntp true';

export const NODE_ROWS: Rows = {
  'node-absent': {
    provoke: (scene) => scene.setNode('n2', { state: 'down' }),
    title: 'critical: node n2 does not answer',
    command: START,
    mend: (scene) => scene.setNode('n2', { state: 'ready' }),
  },
  'node-unexamined': ofFacts('warning: node n2 was not examined', 'skein doctor', () => {
    throw new Error('its channel has closed');
  }),
  'node-twins': {
    provoke: (scene) =>
      scene.editNode('n2', () => ({ twins: { hosts: ['a', 'b'], seenAt: scene.clock.now() + DAY_MS } })),
    title: 'critical: node n2 is two hosts',
    command: 'skein node ps n2',
    mend: (scene) =>
      scene.editNode('n2', () => ({ twins: { hosts: ['a', 'b'], seenAt: scene.clock.now() } })),
  },
  'manager-unreachable': {
    async provoke(scene) {
      await scene.makeManager('n1');
      await scene.makeManager('n2', 'unreachable');
      await scene.makeManager('n3');
    },
    title: 'critical: node n2 has trouble with a manager',
    command: START,
    mend: (scene) => scene.makeManager('n2'),
  },
  'manager-behind': {
    async provoke(scene) {
      const silentPeers = [{ nodeId: 'n2', protocol: 'tcp', port: 2377, address: '10.0.0.2' }] as const;
      scene.facts.set('n1', () => ({ silentPeers }));
      scene.facts.set('n2', () => ({ isManagerBehind: true }));
      await scene.makeManager('n1');
      await scene.makeManager('n2', 'unreachable');
      await scene.makeManager('n3');
    },
    title: 'critical: node n2 has trouble with a manager',
    command: 'skein node demote n2 && skein node promote n2',
    mend: (scene) => scene.facts.clear(),
  },
  'manager-count': {
    provoke: (scene) => Promise.all([scene.makeManager('n1'), scene.makeManager('n2')]),
    title: 'warning: the cluster has an unsafe number of managers',
    command: 'skein node promote n3',
    isQuiet: true,
  },
  'disk-short': ofFacts('critical: node n2 is short of disk space', /skein system prune$/, () => ({
    disk: soundFacts(0, 0).disk,
  })),
  'disk-hangs': ofFacts(
    'critical: node n2 has a disk that does not answer',
    'grep -F /srv /proc/mounts',
    () => ({
      dataDisks: [{ kind: 'plain', path: '/srv', data: ['/srv/db'] }],
    }),
  ),
  'clock-wrong': ofFacts('critical: node n2 has a wrong clock', SET_CLOCK, ahead),
  'clocks-differ': {
    ...ofFacts('critical: the cluster has clocks that differ', SET_CLOCK, ahead),
    async provoke(scene) {
      await scene.removeNode('n3');
      scene.facts.set('n2', ahead);
    },
  },
  'dates-ahead': {
    async provoke(scene) {
      scene.clock.aheadMs = 12 * 60_000;
      await scene.setNode('n2', { labels: { written: 'then' } });
      scene.clock.aheadMs = 0;
    },
    title: 'note: the cluster has records that are dated ahead',
    command: 'date --utc',
    mend: (scene) => scene.clock.advance(5 * 60_000),
  },
  'kernel-lacks': ofFacts('critical: node n2 lacks a part of the kernel', 'modprobe vxlan', () => ({
    missingParts: ['vxlan'],
  })),
  'settings-unused': ofFacts('note: node n2 has settings that skeind does not use', /^diff /, () => ({
    dockerSettings: { unset: ['dns'], unknown: [] },
  })),
  'certificate-ends': ofFacts(
    'warning: node n2 has trouble with a certificate',
    'skein swarm ca --rotate',
    (now) => ({
      certificates: [{ kind: 'root', notBefore: 0, notAfter: now + DAY_MS }],
    }),
  ),
  'port-closed': ofFacts(
    'critical: node n1 has trouble with the network',
    /^iptables .* --dport 2377 /,
    () => ({
      silentPeers: [{ nodeId: 'n1', protocol: 'tcp', port: 2377, address: '10.0.0.1' }],
    }),
  ),
  'network-fault': ofFacts('critical: node n2 has trouble with the network', 'skein network check', () => ({
    networkProblems: ['ingress: its bridge is down'],
  })),
  'dns-hook-unusable': ofFacts('warning: node n2 has trouble with HTTPS', 'skein info', () => ({
    dnsHookProblem: 'it is not there',
  })),
  'grants-locked-out': ofFacts(
    'warning: node n2 has trouble with a grant',
    'skeind --add-ssh-account',
    () => ({
      sshProblem: 'no-account',
    }),
  ),
  'grant-ends': {
    provoke: (scene) =>
      scene.store.update((tx) => tx.create('access', grantOf('ann', { endsAt: scene.clock.now() }))),
    title: 'note: the cluster has trouble with a grant',
    command: 'skein access rm ann',
  },
  'channel-none': {
    provoke: (scene) => scene.alerts.removeChannel({ ref: 'phone' }),
    title: 'note: the cluster has no channel for alerts',
    command: 'skein alert add --help',
    mend: (scene) => scene.addChannel('phone'),
  },
  'channel-fails': {
    async provoke(scene) {
      await scene.addChannel('mail');
      scene.deadChannels.add('mail');
      await scene.setNode('n3', { state: 'down' });
      await scene.clock.advance(120_000);
      await scene.setNode('n3', { state: 'ready' });
      await scene.clock.advance(120_000);
    },
    title: 'warning: channel mail takes no alerts',
    command: 'skein alert test mail',
  },
};

// Judges the facts of one node: disk, kernel, certificates and networks. Pure.
import { checkSsh } from './access_checks.ts';
import { checkDisks } from './disk_checks.ts';
import type { HostPart } from './host_parts.ts';
import type { CertificateLife, NodeFacts } from './facts.ts';
import { DAY_MS, expiryText, type Finding, READ_LOG, SET_CLOCK, type Severity, spanText } from './finding.ts';

/** A node renews its certificate by 80 % of its life. */
const OVERDUE_PART_OF_LIFE = 0.85;
/** Notice for certificates that people must replace, ms. */
const NOTICE_MS = { api: 21 * DAY_MS, root: 180 * DAY_MS };
/** `network check` shows the others. */
const MAX_NETWORK_FINDINGS = 3;
const RESTART = 'systemctl restart skeind';

const PARTS: Readonly<Record<HostPart, readonly [Severity, problem: string, command: string]>> = {
  vxlan: [
    'critical',
    'The kernel has no VXLAN. Overlay networks and published ports fail.',
    'modprobe vxlan',
  ],
  nftables: [
    'critical',
    'nftables does not work. Containers have no virtual addresses, published ports or way out.',
    `apt-get install nftables && modprobe nf_tables && ${RESTART}`,
  ],
  cgroups: [
    'warning',
    'A cgroup controller for cpu, memory or pids is off, so tasks with such a limit are refused. Boot with cgroup_enable=NAME.',
    'cat /proc/cgroups /proc/cmdline',
  ],
  seccomp: [
    'warning',
    'The kernel has no seccomp, so containers run without a system call filter. Boot a standard kernel.',
    'apt-get install linux-image-generic',
  ],
  esp: [
    'note',
    'The kernel has no ESP. Tasks on encrypted networks are refused.',
    `modprobe -a esp4 xfrm_user && ${RESTART}`,
  ],
  ipvs: [
    'note',
    'The kernel has no IPVS. nftables balances services instead.',
    `modprobe ip_vs && ${RESTART}`,
  ],
  init: [
    'note',
    'There is no init program. Tasks with --init are refused.',
    `apt-get install tini && ${RESTART}`,
  ],
};

type Local = Omit<Finding, 'node'>;

export function checkNode(node: string, facts: NodeFacts): readonly Finding[] {
  return [
    ...checkDisks(facts),
    ...checkSettings(facts),
    ...checkSsh(facts.sshProblem),
    ...checkDnsHook(facts),
    ...facts.missingParts.map((part): Local => {
      const [severity, problem, command] = PARTS[part];
      return { kind: 'kernel-lacks', severity, check: 'kernel', aspect: part, problem, command };
    }),
    ...facts.certificates.flatMap((life) => checkCertificate(life, facts.endedAt)),
    ...facts.networkProblems.slice(0, MAX_NETWORK_FINDINGS).map(
      (text): Local => ({
        kind: 'network-fault',
        severity: 'critical',
        check: 'ports',
        problem: `The node reports of network ${text}`,
        command: 'skein network check',
      }),
    ),
    ...facts.networkNotes.slice(0, MAX_NETWORK_FINDINGS).map(
      (text): Local => ({
        kind: 'network-fault',
        severity: 'note',
        check: 'ports',
        problem: `The node reports of network ${text}`,
        command: 'ip link',
      }),
    ),
  ].map((finding) => ({ ...finding, node }));
}

function checkDnsHook({ dnsHookProblem }: NodeFacts): readonly Local[] {
  const problem = `As the leader, this manager could not run the DNS hook: ${dnsHookProblem}.`;
  return dnsHookProblem === undefined
    ? []
    : [
        {
          kind: 'dns-hook-unusable',
          severity: 'warning',
          check: 'domains',
          aspect: 'dns-hook',
          problem,
          command: 'skein info',
        },
      ];
}

function checkCertificate({ kind, notBefore, notAfter }: CertificateLife, now: number): readonly Local[] {
  if (kind === 'node' && now < notBefore) {
    const problem = `The clock is at least ${spanText(notBefore - now)} behind, so the node's certificate is not valid yet. If the clock is right, one that was ahead has signed it: restart skeind on a manager, and let a worker leave and join again.`;
    return [{ kind: 'clock-wrong', severity: 'critical', check: 'clocks', problem, command: SET_CLOCK }];
  }
  const left = notAfter - now;
  if (left > (kind === 'node' ? (notAfter - notBefore) * (1 - OVERDUE_PART_OF_LIFE) : NOTICE_MS[kind])) {
    return [];
  }
  const found = (subject: string, advice: string, command: string): readonly Local[] => [
    {
      kind: 'certificate-ends',
      severity: left > 0 ? 'warning' : 'critical',
      check: 'certificates',
      aspect: kind,
      problem: `${subject} ${expiryText(left)}. ${advice}`,
      command,
    },
  ];
  switch (kind) {
    case 'api':
      return found('The certificate of --tlscert', 'Replace the file, then restart.', RESTART);
    case 'root':
      return found("The cluster's root certificate", 'Replace it on a manager.', 'skein swarm ca --rotate');
    case 'node':
      return left > 0
        ? found("The node's certificate", 'Its renewal is overdue, and the log says why.', READ_LOG)
        : found(
            "The node's certificate",
            'If the clock is right, the node must leave and join again.',
            'skein swarm leave',
          );
  }
}

function checkSettings({ dockerSettings }: NodeFacts): readonly Local[] {
  const { unset = [], unknown = [] } = dockerSettings ?? {};
  const parts = [
    ...(unset.length > 0
      ? [`These settings are missing in /etc/skein/daemon.json: ${unset.join(', ')}.`]
      : []),
    ...(unknown.length > 0 ? [`skein has no such settings: ${unknown.join(', ')}.`] : []),
  ];
  const problem = `skeind does not use /etc/docker/daemon.json. ${parts.join(' ')}`;
  const command = 'diff -N /etc/docker/daemon.json /etc/skein/daemon.json';
  return parts.length === 0
    ? []
    : [{ kind: 'settings-unused', severity: 'note', check: 'settings', problem, command }];
}

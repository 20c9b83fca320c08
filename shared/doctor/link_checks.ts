// Judges what lies between nodes: closed ports, and clocks that differ. Pure.
import { isIP } from 'node:net';
import { assert } from '../errors.ts';
import { namesText } from '../formats/amount_text.ts';
import type { NodeFacts, SilentPeer } from './facts.ts';
import { type Finding, SET_CLOCK, spanText } from './finding.ts';

/** Merged logs are out of order from the first. New certificates are refused at an hour. */
const SKEW_MS = { warning: 2_000, critical: 30 * 60_000 };
/** An alert stores their names. */
const MAX_WITNESSES = 4;

export interface Examined {
  readonly name: string;
  readonly facts: NodeFacts;
  /** By the clock of the node that asked. */
  readonly askedAt: number;
  readonly answeredAt: number;
}

/** The least difference of the clocks that the four times prove. A slow answer therefore raises no alarm. */
function provenSkew({ facts, askedAt, answeredAt }: Examined): number {
  return Math.max(0, facts.endedAt - answeredAt) + Math.min(0, facts.beganAt - askedAt);
}

/** Most nodes agree with the median, if most agree at all. The wrong clock may be that of the node that asks. */
export function checkClocks(nodes: readonly Examined[]): readonly Finding[] {
  const skews = nodes.map(provenSkew).sort((a, b) => a - b);
  const lower = skews[Math.floor((skews.length - 1) / 2)] ?? 0;
  const upper = skews[Math.floor(skews.length / 2)] ?? 0;
  const usual = Math.abs(lower) < Math.abs(upper) ? lower : upper;
  const odd = nodes
    .map((node) => ({
      name: node.name,
      skew: provenSkew({ ...node, askedAt: node.askedAt + usual, answeredAt: node.answeredAt + usual }),
    }))
    .filter(({ skew }) => Math.abs(skew) >= SKEW_MS.warning);
  const mostAgree = 2 * odd.length < nodes.length;
  if (odd.length > 0 && !mostAgree) {
    return [withoutMajority(nodes)];
  }
  return odd.map(({ name, skew }) => ({
    kind: 'clock-wrong',
    severity: severityOfSkew(skew),
    check: 'clocks',
    node: name,
    problem: `The clock is ${spanText(skew)} ${skew > 0 ? 'ahead of' : 'behind'} the other nodes.`,
    command: SET_CLOCK,
  }));
}

/** Of two nodes, either may have the wrong time. */
function withoutMajority(nodes: readonly Examined[]): Finding {
  const sorted = nodes.toSorted((a, b) => provenSkew(a) - provenSkew(b));
  const first = sorted[0];
  const last = sorted.at(-1);
  assert(first !== undefined && last !== undefined, 'clocks differ without a node');
  const skew = provenSkew(last) - provenSkew(first);
  return {
    kind: 'clocks-differ',
    severity: severityOfSkew(skew),
    check: 'clocks',
    node: '',
    witnesses: [first.name, last.name],
    problem: `The clock of ${last.name} is ${spanText(skew)} ahead of that of ${first.name}. skein cannot tell which is wrong, because no majority of the nodes agrees. Run this on each node.`,
    command: SET_CLOCK,
  };
}

function severityOfSkew(skew: number): Finding['severity'] {
  return Math.abs(skew) < SKEW_MS.critical ? 'warning' : 'critical';
}

interface Silence {
  readonly target: string;
  readonly peer: SilentPeer;
  readonly callers: Set<string>;
}

/**
 * One finding for each silent port. A closed tunnel is silent in both directions, so the node that most others miss is named,
 * and its own complaints about them are left out.
 * @param nameOf undefined for a peer to ignore
 */
export function checkPorts(
  nodes: readonly Pick<Examined, 'name' | 'facts'>[],
  nameOf: (peer: SilentPeer) => string | undefined,
): readonly Finding[] {
  const silences = new Map<string, Silence>();
  // These have a finding with the true cause.
  const cutOff = new Set(nodes.filter(({ facts }) => facts.isCutOff).map(({ name }) => name));
  for (const { name, facts } of nodes) {
    for (const peer of facts.silentPeers) {
      const target = nameOf(peer);
      if (target !== undefined && (peer.protocol === 'tcp' || !cutOff.has(target))) {
        const key = `${peer.protocol} ${target}`;
        const silence = silences.get(key) ?? { target, peer, callers: new Set() };
        silence.callers.add(name);
        silences.set(key, silence);
      }
    }
  }
  const findings: Finding[] = [];
  for (const silence of [...silences.values()].sort((a, b) => b.callers.size - a.callers.size)) {
    const { target, peer, callers } = silence;
    for (const caller of peer.protocol === 'tcp' ? [] : callers) {
      silences.get(`${peer.protocol} ${caller}`)?.callers.delete(target);
    }
    if (callers.size > 0) {
      findings.push(closedPort(silence));
    }
  }
  return findings;
}

function closedPort({ target, peer: { protocol, port, address }, callers }: Silence): Finding {
  const [what, match] =
    protocol === 'esp'
      ? ['IP protocol 50 (ESP)', 'esp']
      : [`${port}/${protocol}`, `${protocol} --dport ${port}`];
  return {
    kind: 'port-closed',
    severity: 'critical',
    check: 'ports',
    node: target,
    aspect: protocol,
    witnesses: [target, ...callers].slice(0, MAX_WITNESSES),
    problem: `${what} does not answer ${namesText([...callers].sort())}. If the node runs, open it for the other nodes in the firewalls at both ends and between.`,
    command: `${isIP(address) === 6 ? 'ip6tables' : 'iptables'} -I INPUT -s NODES_SUBNET -p ${match} -j ACCEPT`,
  };
}

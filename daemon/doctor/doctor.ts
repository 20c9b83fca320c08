// The shell of `skein doctor`. A working manager asks the leader for a fresh list of findings. Any other node examines
// itself, because the doctor is needed most when the managers cannot be asked.
import { hostname } from 'node:os';
import type { FindingList } from '../../shared/api/findings.ts';
import { withTimeLimit } from '../../shared/async/time_limit.ts';
import { behindFinding } from '../../shared/doctor/cluster_checks.ts';
import type { NodeFacts } from '../../shared/doctor/facts.ts';
import { READ_LOG } from '../../shared/doctor/finding.ts';
import { writeFindings } from '../../shared/doctor/finding_list.ts';
import { checkPorts } from '../../shared/doctor/link_checks.ts';
import { checkNode } from '../../shared/doctor/node_checks.ts';
import { errorMessage } from '../../shared/errors.ts';
import { examine, type ExamineDependencies, type ExamineOptions } from './examine.ts';

/** Time for the leader to show that it works, ms. */
const ANSWER_MS = 15_000;

export class Doctor {
  private readonly dependencies: ExamineDependencies;
  private readonly options: ExamineOptions;

  constructor(dependencies: ExamineDependencies, options: ExamineOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** @param skipsLinks tests neither ports nor networks, which cost the most */
  facts(images: readonly string[], skipsLinks = false): Promise<NodeFacts> {
    return examine(this.dependencies, this.options, images, skipsLinks);
  }

  report(signal: AbortSignal): Promise<FindingList> {
    const isManager = this.dependencies.node.standing()?.identity.role === 'manager';
    return isManager
      ? this.ofCluster(signal).catch((error: unknown) =>
          this.ofThisNode(`This manager cannot read the cluster: ${errorMessage(error)}`),
        )
      : this.ofThisNode();
  }

  private async ofCluster(signal: AbortSignal): Promise<FindingList> {
    const { clock, node } = this.dependencies;
    const peer = { kind: 'local' } as const;
    // A round of all nodes may take a minute. Nobody should wait so long for a leader that is gone.
    await withTimeLimit({ clock, limitMs: ANSWER_MS, signal }, async (limited) =>
      node.control().getCluster({ peer, signal: limited }),
    );
    return node.findings().examine({ askerId: node.status().nodeId }, { peer, signal });
  }

  private async ofThisNode(managerProblem?: string): Promise<FindingList> {
    const { node } = this.dependencies;
    const name = hostname();
    const facts = await this.facts([]);
    const findings = [...checkNode(name, facts), ...checkPorts([{ name, facts }], ({ address }) => address)];
    const connection = node.standing()?.connection;
    const cutOff = {
      kind: 'node-cut-off',
      severity: 'critical',
      check: 'managers',
      node: name,
      command: READ_LOG,
    } as const;
    if (node.status().state === 'locked') {
      findings.push({ ...cutOff, problem: 'This manager is locked.', command: 'skein swarm unlock' });
    } else if (connection?.state === 'disconnected' && connection.isRemoved) {
      const problem = 'This node was removed from the cluster. Leave it, and join again. Its volumes stay.';
      findings.push({ ...cutOff, problem, command: 'skein swarm leave --force' });
    } else if (facts.isManagerBehind) {
      findings.push(behindFinding(name, node.status().nodeId));
    } else if (connection?.state === 'disconnected' && connection.stranger !== undefined) {
      findings.push({ ...cutOff, problem: strangerProblem(connection.stranger) });
    } else if (managerProblem !== undefined) {
      findings.push({ ...cutOff, problem: managerProblem });
    } else if (connection?.state === 'disconnected') {
      findings.push({ ...cutOff, problem: `The node has no session with the leader: ${connection.error}` });
    }
    return writeFindings({ scope: 'node', examinedNodes: 1, findings });
  }
}

/** Either of the two may be the one that has gone back, so the advice has a condition. */
function strangerProblem(address: string): string {
  return [
    `The manager at ${address} has another root certificate, as after a return to a time before a rotation of the root.`,
    'If `skein node ls` works there, run `skein swarm leave --force` here, and join again. The volumes stay.',
    'If it works on no manager, bring the majority back.',
  ].join(' ');
}

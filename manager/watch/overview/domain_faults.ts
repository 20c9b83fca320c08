// The one rule for what is wrong with a domain, and what to type. Replicas that fail are a fault of their service. Pure.
import { type Domain, domainName } from '../../../shared/api/domain_label.ts';
import type { DomainFault, EntryNode } from '../../../shared/api/domain_list.ts';
import { counted } from '../../../shared/formats/amount_text.ts';
import { type ClosedPort, isUp, type Node } from '../../../shared/model/node.ts';
import { beginningOf, shellWord } from '../../../shared/text.ts';
import type { CertificateStatus } from '../../certificates/status.ts';
import type { ReadView } from '../../store/api.ts';
import { type Route, rivalsFor } from '../../store/routes.ts';

/** Above the reasons of a CA, and above three problems of a proxy. */
const MAX_TEXT_CHARACTERS = 1_500;
/** Nobody renews a brought certificate, so people get three weeks, or a third of a short life. */
const NOTICE_MS = 21 * 86_400_000;

export function* routeFaults(view: ReadView, route: Route): Generator<DomainFault> {
  const name = domainName(route);
  const { id, spec } = route.service;
  if (route.lacksPort) {
    yield {
      Severity: 'critical',
      Kind: 'port',
      Domains: [name],
      Nodes: [],
      Problem: `The image of ${spec.name} exposes no TCP port, or several. Add the container's port to the domain.`,
      Command: `skein service update --domain-add ${shellWord(`${name}:PORT`)} ${spec.name}`,
    };
  }
  for (const rival of rivalsFor(view, route, id)) {
    yield {
      Severity: 'warning',
      Kind: 'rival',
      Domains: [name],
      Nodes: [],
      Problem: `${rival.spec.name} names it too, but only ${spec.name} gets its requests.`,
      Command: `skein service update --domain-rm ${shellWord(name)} ${rival.spec.name}`,
    };
  }
}

/** @returns what finds the replicas of a route that refuse some entry node */
export function closedPortsAt(nodes: readonly Node[]): (route: Route) => readonly ClosedPort[] {
  const keyOf = ({ taskId, port }: Pick<ClosedPort, 'taskId' | 'port'>) => `${taskId}:${port}`;
  const reports = nodes.filter(isUp).flatMap(({ proxy }) => proxy?.closedPorts ?? []);
  const lastingLast = reports.sort((a, b) => Number(a.isLasting) - Number(b.isLasting));
  const closed = new Map(lastingLast.map((one) => [keyOf(one), one]));
  return ({ replicas }) => replicas.map((one) => closed.get(keyOf(one))).filter((one) => one !== undefined);
}

export function* closedPortFaults(route: Route, closed: readonly ClosedPort[]): Generator<DomainFault> {
  const lasting = closed.filter(({ isLasting }) => isLasting);
  const { name } = route.service.spec;
  if (lasting[0] !== undefined) {
    const isAll = closed.length === route.replicas.length;
    const where = isAll
      ? name
      : `${lasting.length} of ${counted(route.replicas.length, 'replica')} of ${name}`;
    yield {
      Severity: isAll ? 'critical' : 'warning',
      Kind: 'closed',
      Domains: [domainName(route)],
      Nodes: [],
      Problem:
        `Port ${lasting[0].port} is closed in ${where}${isAll ? ', so requests get 503' : ''}. ` +
        'The program must listen there on 0.0.0.0: a listener on 127.0.0.1 is not enough. If it has another port, put that into the domain. ' +
        'If it starts slowly, give it a health check with a start period.',
      Command: `skein service logs --tail 20 ${name}`,
    };
  }
}

export function* certificateFaults(
  route: Domain,
  status: CertificateStatus,
  now: number,
): Generator<DomainFault> {
  const { source, secret, failure, note, notBefore, notAfter } = status;
  const hasExpired = now > notAfter;
  const end = `The certificate ${hasExpired ? 'expired' : 'expires'} at ${timeText(notAfter)}.`;
  const fault = (isCritical: boolean, Problem: string, Command: string): DomainFault => ({
    Severity: isCritical ? 'critical' : 'warning',
    Kind: 'certificate',
    Domains: [domainName(route)],
    Nodes: [],
    Problem,
    Command,
  });
  const renew = `skein domain renew ${shellWord(route.host)}`;
  if (secret !== undefined) {
    if (notAfter - now < Math.min(NOTICE_MS, (notAfter - notBefore) / 3)) {
      yield fault(hasExpired, `${end} Bring a new one.`, `skein secret update ${shellWord(secret)} FILE`);
    }
  } else if (failure !== undefined) {
    const served = source === 'local' ? 'The local CA signs meanwhile.' : end;
    const next = failure.retryAt > now ? `at ${timeText(failure.retryAt)}` : 'due';
    yield fault(
      hasExpired || source === 'local',
      `The order has failed: ${sentence(failure.reason)} The next try is ${next}. ${served}`,
      renew,
    );
  } else if (hasExpired) {
    yield fault(true, end, renew);
  } else if (note !== undefined && route.host.startsWith('*.')) {
    yield fault(
      false,
      `The local CA signs, because ${sentence(note)}`,
      'skein secret create --label skein.certificate NAME FILE',
    );
  }
}

export function* entryFaults(view: ReadView, nodes: readonly EntryNode[]): Generator<DomainFault> {
  const fault = (Nodes: readonly EntryNode[], Problem: string, Command: string): DomainFault => ({
    Severity: 'critical',
    Domains: [],
    Nodes,
    Problem,
    Command,
  });
  // A node that is down has a fault of its own.
  if (nodes.every(({ State }) => State === 'down')) {
    yield fault(
      [],
      'No node answers: none is up, has skein 1.1.0 and meets the entry constraints.',
      'skein swarm update --entry-constraint CONSTRAINT',
    );
  }
  for (const node of nodes.filter(({ State }) => State === 'failed')) {
    const problem = view.get('node', node.ID)?.proxy?.problem ?? '';
    yield fault([node], `The proxy fails: ${sentence(problem)}`, 'journalctl -u skeind -n 50');
  }
}

/** Equal faults become one. Critical ones come first. */
export function merged(faults: readonly DomainFault[]): readonly DomainFault[] {
  const groups = new Map<string, DomainFault & { Domains: string[]; Nodes: EntryNode[] }>();
  for (const fault of faults) {
    const key = `${fault.Problem}\n${fault.Command}`;
    const group = groups.get(key) ?? { ...fault, Domains: [], Nodes: [] };
    group.Domains.push(...fault.Domains);
    group.Nodes.push(...fault.Nodes);
    groups.set(key, group);
  }
  return [...groups.values()].sort((a, b) => a.Severity.localeCompare(b.Severity));
}

/** Of text that a node or a CA wrote. */
function sentence(text: string): string {
  return beginningOf(text, MAX_TEXT_CHARACTERS).replace(/\.?$/, '.');
}

/** Not relative to now, so that the web page needs no new list each second. */
function timeText(time: number): string {
  return `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

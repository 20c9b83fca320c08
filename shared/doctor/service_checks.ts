// Words the faults of services as the doctor's findings. `shared/api/faults.ts` decides what a fault is. Pure.
import { isStoppedByUser, SKIPPED_JOBS_LABEL } from '../api/stack_labels.ts';
import { counted } from '../formats/amount_text.ts';
import { type JudgedTask, type ServiceFault, serviceFaults } from '../api/faults.ts';
import type { Node } from '../model/node.ts';
import type { Service } from '../model/service.ts';
import type { Task } from '../model/task.ts';
import { WAITS_FOR_DATA } from '../model/volumes/volume.ts';
import { wantedReplicas } from '../model/wanted_replicas.ts';
import type { DataCopy } from '../protocol/data.ts';
import { shellWord } from '../text.ts';
import { globalWait, waitCommands } from './data_checks.ts';
import type { Finding } from './finding.ts';

export function checkServices(
  services: readonly Service[],
  tasks: readonly Task[],
  nodes: readonly Node[],
  now: number,
  copies: readonly DataCopy[] = [],
): readonly Finding[] {
  const tasksOf = new Map<string, JudgedTask[]>(services.map(({ id }) => [id, []]));
  for (const { serviceId, slot, nodeId, desiredState, status } of tasks) {
    tasksOf.get(serviceId)?.push({
      place: String(slot || nodeId),
      state: status.state,
      desiredState,
      at: status.timestamp,
      error: status.error,
      isBlocked: status.blockedBy !== undefined,
      waitsForData: status.errorCode === WAITS_FOR_DATA,
    });
  }
  const skipped = new Set(services.flatMap(({ spec }) => spec.labels[SKIPPED_JOBS_LABEL]?.split(',') ?? []));
  return services.flatMap((service) => {
    const { id, spec, updateStatus } = service;
    const judged = {
      isJob: spec.mode.kind.endsWith('-job'),
      isStopped: isStoppedByUser(spec),
      wanted: wantedReplicas(service, nodes),
      mayEnd: (spec.task.restart?.condition ?? 'any') !== 'any',
      update: updateStatus,
    };
    const faults = serviceFaults(judged, tasksOf.get(id) ?? [], now);
    const findings = faults.map((fault) => {
      const finding = findingOf(spec.name, fault, copies);
      return fault.kind === 'failing' && skipped.has(spec.name) ? afterRollback(finding) : finding;
    });
    return [...globalWait(service, copies), ...findings];
  });
}

/** The failed job stays for its logs, but nothing is left to mend in the cluster. */
function afterRollback(finding: Finding): Finding {
  const problem = `${finding.problem} Its stack was rolled back, and the next deploy runs the job again.`;
  return { ...finding, severity: 'note', problem };
}

function findingOf(
  name: string,
  { kind, count, reason }: ServiceFault,
  copies: readonly DataCopy[],
): Finding {
  const found = (problem: string, verb = 'ps --no-trunc'): Finding => ({
    kind: count === 0 ? 'update-failed' : 'service-fault',
    severity: 'warning',
    check: 'services',
    node: '',
    subject: { kind: 'service', name },
    // A crash loop shows in turn as each fault of replicas, so these share one identity.
    aspect: count === 0 ? 'update' : 'replicas',
    problem,
    command: `skein service ${verb} ${shellWord(name)}`,
  });
  switch (kind) {
    case 'update stopped':
      return found(`${name}: ${reason}.`, 'rollback');
    case 'rollback stopped':
      return found(`${name}: ${reason}.`);
    case 'waiting for data':
      return {
        ...found(
          `${name} has ${counted(count, 'task')} waiting for data. ${count === 1 ? 'It' : 'One'} ${reason}.`,
        ),
        ...waitCommands(name, copies),
        kind: 'data-awaited',
        severity: 'critical',
        check: 'data',
      };
    case 'waiting':
      return found(`${name} has ${counted(count, 'task')} waiting: ${reason}.`, 'ps --explain');
    case 'unhealthy':
    case 'failing':
      return found(`${name} has ${counted(count, `${kind} replica`)}: ${reason}.`);
    case 'incomplete':
      return found(`${name} has ${counted(count, 'replica')} that ended and did not start again yet.`);
  }
}

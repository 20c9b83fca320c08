// Says why a one-off command has got no node. Pure.
import type { DataCopy } from '../../client/cluster_data.ts';
import type { ServiceSpec, Task } from '../../client/types.ts';
import { dataMounts, ofSlot } from '../model.ts';

/** For data, the managers advise an update of the waiting service. That one ends with the command. */
export function obstacleText(spec: ServiceSpec, task: Task | undefined, copies: readonly DataCopy[]): string {
  const names = new Set(dataMounts(spec).map(({ Source }) => ofSlot(Source, 1)));
  const homes = copies
    .filter(({ Name, State }) => State === 'home' && names.has(Name))
    .map(({ Name, Hostname, NodeState }) => `${Name} is on ${Hostname} (${NodeState})`);
  if (task?.WaitsForData && homes.length > 0) {
    return `it cannot run where its data is: ${homes.join(', ')}. That node must be active and have the data, and the constraints must allow it`;
  }
  return task?.Status.Err || `its task is ${task?.Status.State ?? 'new'}`;
}

// Reads the body of POST /containers/{id}/update: limits and the restart policy. Empty fields change nothing.
import type { ContainerUpdate } from '../../../../worker/plain_container/update.ts';
import { readRestart } from './container_config.ts';
import type { Fields } from '../../fields.ts';
import { readHostLimits } from './host_limits.ts';

export function readContainerUpdate(json: Fields): ContainerUpdate {
  // `updateWarnings` names these three.
  const { isOomKillDisabled: _oom, ioWeights: _weights, io: _rates, ...limits } = readHostLimits(json) ?? {};
  const [nanoCpus, memoryBytes] = [json.unsigned('NanoCpus'), json.unsigned('Memory')];
  const pids = json.optionalNumber('PidsLimit');
  const policy = json.section('RestartPolicy');
  return {
    limits,
    ...(nanoCpus > 0 && { nanoCpus }),
    ...(memoryBytes > 0 && { memoryBytes }),
    ...(pids !== undefined && { pids: Math.max(pids, 0) }),
    ...(policy.string('Name') !== '' && { restart: readRestart(policy) }),
  };
}

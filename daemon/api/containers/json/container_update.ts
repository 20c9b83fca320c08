// Reads the body of POST /containers/{id}/update: limits and the restart policy. Empty fields change nothing.
import type { ContainerUpdate } from '../../../../worker/plain_container/update.ts';
import { notImplemented } from '../../errors.ts';
import { readRestart } from './container_config.ts';
import type { Fields } from '../../fields.ts';
import { readHostLimits } from './host_limits.ts';

/** Docker's clients can send these, and no daemon can change them. */
const FIXED = ['Devices', 'DeviceRequests', 'Ulimits'] as const;

export function readContainerUpdate(json: Fields): ContainerUpdate {
  const { isOomKillDisabled, ioWeights, io, ...limits } = readHostLimits(json) ?? {};
  const fixed = [
    ...(isOomKillDisabled === undefined ? [] : ['OomKillDisable']),
    ...(ioWeights === undefined ? [] : ['BlkioWeightDevice']),
    ...(io === undefined ? [] : ['the rates of block devices']),
    ...(json.number('KernelMemory') + json.number('KernelMemoryTCP') === 0 ? [] : ['KernelMemory']),
    ...(json.strings('DeviceCgroupRules').length === 0 ? [] : ['DeviceCgroupRules']),
    ...FIXED.filter((name) => json.objects(name).length > 0),
  ];
  if (fixed.length > 0) {
    throw notImplemented(`a change of ${fixed.join(', ')}: make the container anew`);
  }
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

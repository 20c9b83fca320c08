// Translates the keys by which a service asks for devices. Graphics cards become CDI names, which each node resolves. Pure.
import type { DeviceRequest } from '../compose/project.ts';
import type { KeyPath } from '../compose/tree.ts';
import type { Subject } from './subject.ts';

const NVIDIA = 'nvidia.com/gpu';
/** A service may have no more devices. */
const MAX_CARDS = 64;

/** The entries of the label `skein.devices`. */
export function devicesOf(subject: Subject): readonly string[] {
  const { devices = [], gpus = [], deploy, runtime, environment } = subject.service;
  const reserved = deploy?.resources?.reservations?.devices ?? [];
  const cards = [
    ...gpus.flatMap((one, at) => namesOf(subject, { driver: 'nvidia', ...one }, ['gpus', at])),
    ...reserved.flatMap((one, at) =>
      namesOf(subject, one, ['deploy', 'resources', 'reservations', 'devices', at]),
    ),
  ];
  // NVIDIA's own runtime reads this variable. Its images set it to `all`.
  const visible =
    runtime === 'nvidia' && cards.length === 0 ? (environment?.['NVIDIA_VISIBLE_DEVICES'] ?? 'all') : '';
  return [
    ...devices.map(({ source, target, permissions }) =>
      source.startsWith('/') ? [source, target, permissions].filter(Boolean).join(':') : source,
    ),
    ...new Set([
      ...cards,
      ...visible
        .split(',')
        .filter((id) => !['', 'none', 'void'].includes(id))
        .map(card),
    ]),
  ];
}

function namesOf(
  { warn, refuse }: Subject,
  { driver = '', capabilities = [], count = -1, device_ids: ids = [], options = {} }: DeviceRequest,
  path: KeyPath,
): readonly string[] {
  if (Object.keys(options).length > 0) {
    warn([...path, 'options'], "ignored: the node's CDI file describes the device");
  }
  if (driver === 'cdi') {
    return ids;
  }
  if (driver !== 'nvidia' && !(driver === '' && capabilities.includes('gpu'))) {
    refuse(path, 'write the driver nvidia or cdi, or name the device under `devices`, for example /dev/dri');
    return [];
  }
  if (count > MAX_CARDS) {
    refuse([...path, 'count'], `write a number up to ${MAX_CARDS}, or all`);
    return [];
  }
  if (ids.length > 0) {
    return ids.map(card);
  }
  return count < 0 ? [card('all')] : Array.from({ length: count }, (_, at) => card(String(at)));
}

function card(id: string): string {
  return `${NVIDIA}=${id.trim()}`;
}

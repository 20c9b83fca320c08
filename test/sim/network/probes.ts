// Simulates probes of hosts. The kernel of a machine with power answers, also while its processes are paused.
import type { SendProbe } from '../../../manager/hosts/probe.ts';
import type { Clock } from '../../../shared/clock.ts';
import { placeOfAddress } from '../machine/manager_process.ts';
import type { Network, Place } from './network.ts';

export function probesFrom(
  from: Place,
  network: Network,
  clock: Clock,
  hasPower: (place: Place) => boolean,
): SendProbe {
  const passes = (a: Place, b: Place) => network.isOpen(a, b) && !network.chance(network.weather.loss);
  return (address, onResult) => {
    const to = placeOfAddress(address);
    return hasPower(to) && !network.firewalled.has(to) && passes(from, to) && passes(to, from)
      ? clock.after(network.delay(from, to) + network.delay(to, from), () => onResult('answered'))
      : { cancel: () => undefined };
  };
}

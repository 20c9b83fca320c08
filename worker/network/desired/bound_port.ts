// The addresses of a service's port, in the form that the ports of plain containers have. Pure.
import { isIP } from 'node:net';
import { addressesOf } from '../../../shared/api/port_address.ts';
import type { PortConfig } from '../../../shared/model/networks/endpoint.ts';
import type { HostPortConfig } from '../api.ts';

/** A leader before 1.1.0 stores any name. Only real addresses may reach the host's table. */
export function hostAddressesOf({ name }: PortConfig): Pick<HostPortConfig, 'hostAddresses'> {
  const hostAddresses = addressesOf(name)?.filter((address) => isIP(address) !== 0 && !address.includes('%'));
  return hostAddresses === undefined ? {} : { hostAddresses };
}

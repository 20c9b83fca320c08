// Docker and releases before 1.1.0 accept a port with an address, and publish it on all addresses. So the command asks first.
import { addressesOf } from '../../../shared/api/port_address.ts';
import type { Port } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';

interface NodeFeatures {
  readonly ID: string;
  readonly Description?: {
    readonly Hostname?: string;
    readonly Engine?: { readonly Plugins?: readonly { readonly Type: string; readonly Name: string }[] };
  };
}

/** @throws CliError if a port has an address, and a node would ignore that */
export async function checkPortAddresses(api: Context['api'], ports: readonly Port[]): Promise<void> {
  const nodes = ports.some(({ Name }) => addressesOf(Name))
    ? await api.get<readonly NodeFeatures[]>('/nodes')
    : [];
  const older = nodes.find(
    ({ Description }) =>
      !Description?.Engine?.Plugins?.some(({ Type, Name }) => Type === 'Feature' && Name === 'stacks'),
  );
  if (older !== undefined) {
    throw new CliError(
      `a port on one address needs skein 1.1.0 on every node: upgrade ${older.Description?.Hostname ?? older.ID} first`,
    );
  }
}

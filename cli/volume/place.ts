// Sends a volume command to the node that it means. Without --node that is the node which the command talks to, or the one
// other node that has the volume.
import { ApiError, type Client } from '../client/client.ts';
import type { DataCopy, DataList } from '../client/cluster_data.ts';
import { CliError } from '../errors.ts';
import { text } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';

export const NODE_FLAG = text('Work on the volumes of this node. Ask a manager');

/** A path of its own, because an earlier release would ignore the node, and work on its own volumes. */
export async function onNode<T>(
  node: string | undefined,
  call: (base: string, query: { readonly node?: string }) => Promise<T>,
): Promise<T> {
  if (node === undefined) {
    return call('/volumes', {});
  }
  if (node === '') {
    throw new CliError('--node needs the name or the id of a node');
  }
  return call('/skein/node/volumes', { node }).catch((error: unknown) => {
    throw error instanceof ApiError && error.status === 403 && error.code === undefined
      ? new CliError(
          `${node} needs skein 1.2.0 for that: upgrade it, or run the command there without --node`,
        )
      : error;
  });
}

/** The volumes of this name on all nodes. None if the daemon cannot tell, as on a worker. */
export async function copiesNamed(api: Client, name: string): Promise<readonly DataCopy[]> {
  try {
    const { Copies } = await api.get<DataList>('/skein/volumes');
    return Copies.filter(
      ({ Name, Type, State, NodeState }) =>
        Name === name && Type === 'volume' && State !== 'mirror' && NodeState !== 'removed',
    );
  } catch (error) {
    if (error instanceof ApiError) {
      return [];
    }
    throw error;
  }
}

export function isNotFound(error: unknown): boolean {
  return error instanceof ApiError && error.status === 404;
}

/** Says where the volume is, and that the person must choose. */
export function elsewhere(name: string, copies: readonly DataCopy[]): CliError {
  const places = copies.map(({ Hostname, State, Users }) => {
    const users = Users.length === 0 ? '' : ` of ${Users.join(', ')}`;
    return `${Hostname} (${State}${users})`;
  });
  return new CliError(printable(`volume ${name} is on ${places.join(' and ')}: name the node with --node`));
}

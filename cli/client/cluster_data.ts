// Asks a manager where the cluster's volumes and bound folders are.
import { printable } from '../format/cells.ts';
import { ApiError, type Client } from './client.ts';

export interface DataCopy {
  readonly Name: string;
  readonly Type: string;
  readonly NodeID: string;
  readonly Hostname: string;
  readonly NodeState: string;
  readonly State: string;
  /** -1: unknown. */
  readonly Bytes: number;
  readonly Users: readonly string[];
  readonly Replicas: readonly string[];
}

export interface DataList {
  readonly Copies: readonly DataCopy[];
  readonly Omitted: number;
}

/** Empty if the daemon or the leader is of an earlier release, which has no homes. */
export async function homesOn(api: Client, node: string): Promise<readonly DataCopy[]> {
  try {
    const { Copies } = await api.get<DataList>('/skein/volumes', { query: { node } });
    return Copies.filter(({ State }) => State === 'home');
  } catch (error) {
    if (error instanceof ApiError && (error.status === 404 || error.status === 501)) {
      return [];
    }
    throw error;
  }
}

/** `volume data of db, backup` */
export function copyText({ Type, Name, Users }: DataCopy): string {
  return printable(`${Type} ${Name}${Users.length === 0 ? '' : ` of ${Users.join(', ')}`}`);
}

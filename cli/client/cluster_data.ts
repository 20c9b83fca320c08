// Asks a manager where the cluster's volumes and bound folders are.
import type { MirrorFactsJson } from '../../shared/api/mirrors.ts';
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
  /** When a task began this data. A move keeps that. Absent for data that was found or restored. */
  readonly BeganAt?: string;
  /** What a person can do if the copy is out of reach, best first. */
  readonly Ways?: readonly { readonly Text: string }[];
  /** A backup or a copy exists, so that the removal of its node does not give it up. */
  readonly OutlivesNode?: boolean;
  /** On the home and on the second node of a mirror. */
  readonly Mirror?: MirrorFactsJson;
}

export interface DataList {
  readonly Copies: readonly DataCopy[];
  readonly Omitted: number;
  /** The disks of former mirrors. */
  readonly SetAside?: readonly {
    readonly Hostname: string;
    readonly Path: string;
    readonly Names: readonly string[];
    readonly Bytes: number;
  }[];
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

/** Also those on nodes that were removed. */
export function homesIn(api: Client): Promise<readonly DataCopy[]> {
  return homesOn(api, '');
}

/** The second copies of mirrored volumes. None if the daemon cannot tell. @param node empty for all */
export async function mirrorCopies(api: Client, node = ''): Promise<readonly DataCopy[]> {
  try {
    const { Copies } = await api.get<DataList>('/skein/volumes', { query: { node } });
    return Copies.filter(({ State }) => State === 'mirror');
  } catch (error) {
    if (error instanceof ApiError) {
      return [];
    }
    throw error;
  }
}

/** A leader before 1.2.0 has its advice only in the tasks. */
export function waysText(copy: DataCopy | undefined): string {
  return printable(copy?.Ways?.map(({ Text }) => Text).join(', or ') ?? 'see `skein service ps`');
}

/** `volume data of db, backup` */
export function copyText({ Type, Name, Users }: DataCopy): string {
  return printable(`${Type} ${Name}${Users.length === 0 ? '' : ` of ${Users.join(', ')}`}`);
}

// Reads the views that the last daemon kept, and judges whether the kernel may follow them. Changes nothing.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { NETLINK_ROUTE, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { readRoutes } from '../../kernel/netlink/rtnetlink_read.ts';
import type { OverlayIdentity } from '../api.ts';
import { hostCidr, ipv4Of } from '../desired/addressing.ts';
import { CURRENT, decodeFile, IDENTITY_FILE, OUTDATED } from './view_files.ts';

export interface LastView {
  readonly view: NetworkView;
  /** False if the kernel may hold a later view. This one then serves names only. */
  readonly isCurrent: boolean;
}

export function recallIdentity(log: Logger, directory: string): OverlayIdentity | undefined {
  return read<OverlayIdentity>(log, join(directory, IDENTITY_FILE));
}

export function keptNetworkIds(directory: string): Id[] {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .map((file) => parse(file))
    .filter(({ ext }) => ext === CURRENT || ext === OUTDATED)
    .map(({ name }) => name);
}

/** @param namespace the network's, which must exist */
export function recallView(
  log: Logger,
  directory: string,
  { networkId, namespace }: { readonly networkId: Id; readonly namespace: string },
): LastView | undefined {
  const current = read<NetworkView>(log, join(directory, networkId + CURRENT));
  const view = current ?? read<NetworkView>(log, join(directory, networkId + OUTDATED));
  return view && { view, isCurrent: current !== undefined && explainsRoutes(view, namespace) };
}

function read<Content extends NetworkView | OverlayIdentity>(log: Logger, path: string): Content | undefined {
  try {
    return existsSync(path) ? decodeFile<Content>(readFileSync(path, 'utf8')) : undefined;
  } catch (error) {
    log.warn({ path, reason: errorMessage(error) }, 'ignored a damaged file with the last view of a network');
    return undefined;
  }
}

/** False if the kernel leads to a remote task that the view lacks. A release that keeps no views may have run meanwhile. */
function explainsRoutes({ services }: NetworkView, namespace: string): boolean {
  const addresses = services.flatMap(({ endpoints }) => endpoints).flatMap((endpoint) => endpoint.addresses);
  const known = new Set(ipv4Of(addresses).map(hostCidr));
  const socket = new NetlinkSocket(namespace, NETLINK_ROUTE);
  try {
    return [...readRoutes(socket)].every(
      ({ destination, via }) => via === undefined || !destination.endsWith('/32') || known.has(destination),
    );
  } finally {
    socket.close();
  }
}

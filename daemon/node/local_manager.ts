// Connects the daemon to its own manager process: the unix socket, and the services behind it.
import type { Clock } from '../../shared/clock.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { client } from '../../shared/rpc/client.ts';
import { RpcConnection } from '../../shared/rpc/connection.ts';
import { accessFeedMethods, accessMethods } from '../../shared/wire/methods/access.ts';
import { alertMethods } from '../../shared/wire/methods/alerts.ts';
import { backupMethods } from '../../shared/wire/methods/backup.ts';
import { channelMethods } from '../../shared/wire/methods/channels.ts';
import { controlMethods } from '../../shared/wire/methods/control.ts';
import { figureMethods, managerMetricsMethods } from '../../shared/wire/methods/figures.ts';
import { findingMethods } from '../../shared/wire/methods/findings.ts';
import { imageCatalogMethods } from '../../shared/wire/methods/images.ts';
import { logMethods } from '../../shared/wire/methods/logs.ts';
import { managerMethods } from '../../shared/wire/methods/manager.ts';
import { overviewMethods } from '../../shared/wire/methods/overview.ts';
import { raftMembershipMethods } from '../../shared/wire/methods/raft_membership.ts';
import type { LocalManager } from './manager_supervisor.ts';

export function connectLocalManager(clock: Clock, socket: string): LocalManager {
  const connection = new RpcConnection({ clock }, { target: { kind: 'unix', path: socket }, isBulk: true });
  const manager = client(managerMethods, connection);
  return {
    control: client(controlMethods, connection),
    logs: client(logMethods, connection),
    figures: client(figureMethods, connection),
    metrics: client(managerMetricsMethods, connection),
    channels: client(channelMethods, connection),
    images: client(imageCatalogMethods, connection),
    backup: client(backupMethods, connection),
    access: client(accessMethods, connection),
    accessFeed: client(accessFeedMethods, connection),
    alerts: client(alertMethods, connection),
    findings: client(findingMethods, connection),
    overview: client(overviewMethods, connection),
    membership: client(raftMembershipMethods, connection),
    getState: (context) => manager.getState(context),
    close: () => connection.close(),
  };
}

/** The same connection. The followers run until it is closed. */
export function withFollowers(
  local: LocalManager,
  followers: readonly ((local: LocalManager, signal: AbortSignal) => Promise<void>)[],
): LocalManager {
  const ending = new AbortController();
  for (const follow of followers) {
    void follow(local, ending.signal);
  }
  return {
    ...local,
    close: () => {
      ending.abort();
      local.close();
    },
  };
}

/** The context of a call that the daemon itself makes, with a time limit. */
export function localContext(timeoutMs: number): CallContext {
  return { peer: { kind: 'local' }, signal: AbortSignal.timeout(timeoutMs) };
}

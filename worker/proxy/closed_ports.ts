// Asks HAProxy which replicas refuse the connections of its checks. A replica that is only out of reach is not among them.
import { type ClosedPort, MAX_CLOSED_PORTS } from '../../shared/model/node.ts';
import type { CommandSocket } from './command_socket.ts';

/** A program may need so long from its start until it listens. */
const GRACE_SECONDS = 20;
/** In `srv_op_state`. */
const STOPPED = '0';
/** In `srv_admin_state`: not in maintenance. */
const ENABLED = '0';

/** Those that have lasted come first. */
export async function readClosedPorts(socket: CommandSocket): Promise<readonly ClosedPort[]> {
  // This list is far shorter than the statistics, but it does not say why a server is down.
  const [, ...servers] = await socket.table('show servers state');
  const down = servers.filter(([, , , , , state, admin]) => state === STOPPED && admin === ENABLED);
  const backends = [...new Set(down.map(([, backend]) => backend))].slice(0, MAX_CLOSED_PORTS);
  const closed: ClosedPort[] = [];
  for (const backend of backends) {
    for (const row of await socket.stats(`show stat ${backend} 4 -1`)) {
      if (row('status').startsWith('DOWN') && row('last_chk').includes('Connection refused')) {
        closed.push({
          taskId: row('svname').split('_', 1)[0] ?? '',
          port: Number(row('addr').split(':').at(-1)),
          isLasting: Number(row('lastchg')) >= GRACE_SECONDS,
        });
      }
    }
  }
  return closed.sort((a, b) => Number(b.isLasting) - Number(a.isLasting)).slice(0, MAX_CLOSED_PORTS);
}

// /containers/{id}/port-forward, a call of skein's own: one connection to a port inside a container, published or not. The
// service sees a client on its loopback address.
import type { FastifyInstance } from 'fastify';
import { systemClock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { connectLoopback } from '../../../worker/kernel/sockets/loopback_connection.ts';
import { notRunning } from '../../../worker/plain_container/errors.ts';
import { clientName } from '../client_name.ts';
import { type ContainerSource, findContainer } from './find_container.ts';
import type { RouteTools } from '../route_group.ts';
import { answerUpgrade } from '../streams/hijack.ts';

const PORT_MAX = 65_535;

export function portForwardRoutes(
  _app: FastifyInstance,
  backend: ContainerSource,
  { log, upgrades }: RouteTools,
): void {
  upgrades.add('POST', '/containers/:id/port-forward', async (upgrade) => {
    const port = Number(upgrade.query.string('port'));
    if (!Number.isInteger(port) || port < 1 || port > PORT_MAX) {
      throw new SkeinError('invalid', 'bad-port', `the port is a number from 1 to ${PORT_MAX}`);
    }
    const { record, pid } = findContainer(backend, upgrade.id).view();
    if (pid === 0) {
      throw notRunning(record.name);
    }
    const inside = await connect(pid, port, record.name);
    const { connection, input } = answerUpgrade(upgrade)('application/octet-stream');
    log.info(
      { client: clientName(upgrade.request), container: record.name, port },
      'a client uses a port of a container',
    );
    inside.on('error', () => connection.destroy());
    inside.once('close', () => connection.end());
    connection.on('error', () => inside.destroy());
    connection.once('close', () => inside.destroy());
    connection.on('data', (chunk: Buffer) => {
      if (!inside.write(input(chunk))) {
        connection.pause();
        inside.once('drain', () => connection.resume());
      }
    });
    connection.once('end', () => inside.end());
    inside.pipe(connection);
    connection.resume();
  });
}

async function connect(pid: number, port: number, name: string) {
  try {
    return await connectLoopback({ clock: systemClock }, `/proc/${pid}/ns/net`, port);
  } catch (error) {
    throw hasErrno(error, 'ECONNREFUSED')
      ? new SkeinError('unavailable', 'port-closed', `nothing listens on port ${port} in container ${name}`)
      : error;
  }
}

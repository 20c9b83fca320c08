// Opens ports 80 and 443 in the host's namespace, for HAProxy to inherit. HAProxy itself would bind with SO_REUSEPORT, and
// so share a port with another proxy in silence.
import { closeSync } from 'node:fs';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../kernel/namespace.ts';
import { openSocket } from '../kernel/sockets/socket.ts';
import { portTaken } from './errors.ts';

const FIRST_FD = 3;
/** The kernel lowers it to net.core.somaxconn. */
const BACKLOG = 65_535;

export interface Listeners {
  /** The descriptors, by their numbers in HAProxy. */
  readonly give: ReadonlyMap<number, number>;
  /** Names them for the `bind` lines. */
  readonly env: Readonly<Record<string, string>>;
}

/** @throws SkeinError `proxy-port-taken` */
export async function withListeners<T>(
  host: NamespaceRef,
  use: (listeners: Listeners) => Promise<T>,
): Promise<T> {
  const give = new Map<number, number>();
  const env: Record<string, string> = {};
  try {
    for (const port of [80, 443]) {
      const names: string[] = [];
      for (const address of ['0.0.0.0', '::']) {
        const descriptor = listen(host, address, port);
        if (descriptor !== undefined) {
          names.push(`fd@${FIRST_FD + give.size}`);
          give.set(FIRST_FD + give.size, descriptor);
        }
      }
      env[`LISTENERS_${port}`] = names.join(',');
    }
    return await use({ give, env });
  } finally {
    for (const descriptor of give.values()) {
      closeSync(descriptor);
    }
  }
}

/** Undefined if the kernel has no IPv6. */
function listen(host: NamespaceRef, address: string, port: number): number | undefined {
  try {
    return openSocket(host, 'tcp', address, port, { backlog: BACKLOG, ipv6Only: address === '::' });
  } catch (error) {
    if (hasErrno(error, 'EAFNOSUPPORT')) {
      return undefined;
    }
    throw hasErrno(error, 'EADDRINUSE') ? portTaken(port) : error;
  }
}

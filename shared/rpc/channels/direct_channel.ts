// Direct channels: a TLS connection between a manager's daemon and a node, for one large copy. Its bytes pass neither
// HTTP/2 nor the manager process.
//
// The daemon sends a line with a ticket over an ordinary channel. The node connects to the manager's port and sends the
// same line. The manager process hands that connection to its daemon, which then begins TLS.
// For the layers of an image, the manager process plays the daemon's part itself.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { withTimeLimit } from '../../async/time_limit.ts';
import type { Clock } from '../../clock.ts';
import type { CurrentIdentity } from '../../identity/identity.ts';
import { newId } from '../../ids.ts';
import type { Id } from '../../model/meta.ts';
import type { ManagerPeer } from '../../protocol/dispatcher.ts';
import type { Random } from '../../random.ts';
import { TrustCredentials } from '../tls/credentials.ts';
import { unlessAborted } from '../flow.ts';
import { hostAndPort } from '../host_and_port.ts';
import { CONNECT_TIMEOUT_MS } from '../limits.ts';

/** Neither TLS nor HTTP begins so. A node of an earlier release refuses it at once. */
const LINE = /^skein-direct\/1 ([0-9a-z]{25})\r\n$/;
const LINE_MAX_BYTES = 64;

function ticketLine(ticket: Id): string {
  return `skein-direct/1 ${ticket}\r\n`;
}

/** @param first the first bytes of a channel or a connection. @returns undefined unless they ask for a direct channel */
export function ticketIn(first: Buffer): Id | undefined {
  return first.length > LINE_MAX_BYTES ? undefined : LINE.exec(first.toString('latin1'))?.[1];
}

export interface DirectChannelsDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly identity: () => CurrentIdentity;
  /** Opens an ordinary channel. */
  readonly open: (nodeId: Id) => Duplex;
}

/** The end in the manager's daemon. */
export class DirectChannels {
  private readonly dependencies: DirectChannelsDependencies;
  /** By ticket. Each has an ordinary channel, and those are limited. */
  private readonly awaited = new Map<Id, (socket: Socket) => void>();

  constructor(dependencies: DirectChannelsDependencies) {
    this.dependencies = dependencies;
  }

  /**
   * The ordinary channel stays open beside the connection. It ends the connection when the node is lost or removed.
   * @throws if the node does not connect in time, for example because its release has no direct channels
   */
  async open(nodeId: Id): Promise<TLSSocket> {
    const { clock, random, identity, open } = this.dependencies;
    const [channel, ticket] = [open(nodeId), newId(random)];
    try {
      const socket = await withTimeLimit({ clock, limitMs: CONNECT_TIMEOUT_MS }, (signal) =>
        unlessAborted(signal, () => this.invite(channel, ticket)),
      );
      const trust = { kind: 'member', identity: identity(), nodeId, role: 'any' } as const;
      const secured = await new TrustCredentials({ clock }, { trust }).upgrade(socket);
      secured.once('close', () => channel.destroy());
      endWith(channel, secured);
      return secured;
    } catch (error) {
      channel.destroy();
      throw error;
    } finally {
      this.awaited.delete(ticket);
    }
  }

  awaits(ticket: Id): boolean {
    return this.awaited.has(ticket);
  }

  /** Takes a connection from the manager process. Anybody may have made it. */
  take(ticket: Id, socket: Socket): void {
    const arrived = this.awaited.get(ticket);
    this.awaited.delete(ticket);
    socket.on('error', () => socket.destroy());
    if (arrived === undefined) {
      socket.destroy();
    } else {
      arrived(socket.setNoDelay());
    }
  }

  private invite(channel: Duplex, ticket: Id): Promise<Socket> {
    return new Promise((resolve, reject) => {
      this.awaited.set(ticket, resolve);
      channel.on('error', reject);
      channel.once('data', () => reject(new Error('its release has no direct channels')));
      channel.write(ticketLine(ticket));
    });
  }
}

/**
 * The node's end. Only the manager's daemon closes the ordinary channel, because that would cut off bytes that it has
 * not read yet.
 * @param invitation.channel brought the ticket
 */
export async function joinDirectly(
  { clock, identity }: { readonly clock: Clock; readonly identity: CurrentIdentity },
  invitation: { readonly channel: Duplex; readonly manager: ManagerPeer; readonly ticket: Id },
): Promise<TLSSocket> {
  const { channel, manager, ticket } = invitation;
  const socket = connect({ ...hostAndPort(manager.address), noDelay: true });
  socket.on('error', () => socket.destroy());
  try {
    await withTimeLimit({ clock, limitMs: CONNECT_TIMEOUT_MS }, (signal) =>
      once(socket, 'connect', { signal }),
    );
    await new Promise((resolve) => socket.write(ticketLine(ticket), resolve));
    const trust = { kind: 'member', identity, nodeId: manager.nodeId } as const;
    const secured = await new TrustCredentials({ clock }, { trust }).answer(socket);
    endWith(channel, secured);
    return secured;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function endWith(channel: Duplex, secured: TLSSocket): void {
  if (channel.destroyed) {
    secured.destroy();
    throw channel.errored ?? new Error('its channel was closed');
  }
  channel.once('close', () => secured.destroy(channel.errored ?? undefined));
}

// Sends one letter as plain text by SMTP. Only this file knows nodemailer, which is loaded at the first mail.
import { once } from 'node:events';
import { connect, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import { untilAborted } from '../../../../shared/async/until_aborted.ts';
import { channelFailed, messageRefused } from '../errors.ts';
import type { MailAddress } from './address.ts';
import type { Letter } from './api.ts';
import { isRefusedMail, mailReason } from './reasons.ts';
import { bodyOf, titleOf } from './words.ts';

const MAX_ANSWER_BYTES = 64 * 1024;
/** Strict relays refuse a name without a dot, and one that only this host or its network knows. */
const PRIVATE_NAME = /^[^.]*$|^localhost\.|\.(?:localhost|localdomain|local)$/i;

export async function sendMail(
  address: MailAddress,
  rootPem: string,
  letter: Letter,
  signal: AbortSignal,
): Promise<void> {
  const { createTransport } = await import('nodemailer');
  const { host, port, tls, login, from, to } = address;
  // nodemailer cannot be cancelled, but its connection can be cut.
  const connection = connect({ host, port }).on('error', () => undefined);
  try {
    await once(connection, 'connect', { signal });
    const transport = createTransport({
      host,
      port,
      connection,
      name: greetingName(hostname(), from, connection.localAddress ?? ''),
      secure: tls === 'implicit',
      requireTLS: tls === 'starttls',
      ignoreTLS: tls === 'off',
      maxResponseSize: MAX_ANSWER_BYTES,
      ...(rootPem !== '' && { tls: { ca: rootPem } }),
      ...(login && { auth: { user: login.user, pass: login.password } }),
    });
    const mail = {
      from,
      to: [...to],
      subject: `[skein] ${titleOf(letter)}`,
      text: bodyOf(letter),
      // Keeps notices of absence away.
      headers: { 'Auto-Submitted': 'auto-generated' },
    };
    const sent = transport
      .sendMail(mail)
      .catch((error: unknown) =>
        Promise.reject((isRefusedMail(error) ? messageRefused : channelFailed)(mailReason(error))),
      );
    const { rejected } = await untilAborted(sent, signal);
    // Only a test fails for this. A retry of an alert would reach the other recipients again and again.
    if (rejected.length > 0 && letter.event === 'test') {
      throw channelFailed(`the server refuses ${rejected.length} of the ${to.length} recipients`);
    }
  } finally {
    connection.destroy();
  }
}

/** What follows `EHLO`: the host's full name, else the sender's domain, else the address of the connection. */
export function greetingName(hostName: string, sender: string, localAddress: string): string {
  const domain = sender.slice(sender.indexOf('@') + 1);
  const literal = isIPv6(localAddress) ? `[IPv6:${localAddress}]` : `[${localAddress}]`;
  return [hostName, domain].find((name) => !PRIVATE_NAME.test(name)) ?? literal;
}

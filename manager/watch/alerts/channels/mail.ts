// Sends one letter as plain text by SMTP. Only this file knows nodemailer, which is loaded at the first mail.
import { once } from 'node:events';
import { connect } from 'node:net';
import { untilAborted } from '../../../../shared/async/until_aborted.ts';
import { channelFailed } from '../errors.ts';
import type { MailAddress } from './address.ts';
import type { Letter } from './api.ts';
import { mailReason } from './reasons.ts';
import { bodyOf, titleOf } from './words.ts';

const MAX_ANSWER_BYTES = 64 * 1024;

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
      .catch((error: unknown) => Promise.reject(channelFailed(mailReason(error))));
    const { rejected } = await untilAborted(sent, signal);
    // Only a test fails for this. A retry of an alert would reach the other recipients again and again.
    if (rejected.length > 0 && letter.event === 'test') {
      throw channelFailed(`the server refuses ${rejected.length} of the ${to.length} recipients`);
    }
  } finally {
    connection.destroy();
  }
}

// Sends to a real channel, within a time limit. Every error leaves here without the address.
import { withTimeLimit } from '../../../../shared/async/time_limit.ts';
import type { Clock } from '../../../../shared/clock.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { channelFailed } from '../errors.ts';
import { readMailAddress } from './address.ts';
import type { Send } from './api.ts';
import { sendMail } from './mail.ts';
import { connectionReason } from './reasons.ts';
import { requestOf } from './requests.ts';
import { sendRequest } from './web.ts';

/** Some mail servers delay their greeting for five seconds, to find senders of spam. */
const SEND_LIMIT_MS = 15_000;

export function sender(clock: Clock): Send {
  return ({ type, address, rootPem }, letter, signal) =>
    withTimeLimit({ clock, limitMs: SEND_LIMIT_MS, signal }, async (limited) => {
      try {
        if (type !== 'mail') {
          await sendRequest(requestOf(type, address, letter), rootPem, limited);
        } else if (letter !== undefined) {
          await sendMail(readMailAddress(address), rootPem, letter, limited);
        }
      } catch (error) {
        if (limited.aborted) {
          throw channelFailed(`the server has not answered within ${SEND_LIMIT_MS / 1_000} seconds`);
        }
        throw error instanceof SkeinError ? error : channelFailed(connectionReason(error));
      }
    });
}

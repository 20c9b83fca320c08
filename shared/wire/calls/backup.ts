// Codecs of the backup calls.
import type { BackupPart, BackupRequest } from '../../protocol/backup.ts';
import { messages } from '../messages.ts';
import { type BytesCodec, bytesCodec } from '../schema.ts';
import { malformed } from '../fields.ts';

export const backupRequest = bytesCodec(
  messages.message('BackupRequest'),
  ({ passphrase, useUnlockKey }: BackupRequest) => ({ passphrase, useUnlockKey }),
  ({ passphrase, useUnlockKey }): BackupRequest => ({ passphrase, useUnlockKey }),
);

export const backupPart = bytesCodec(
  messages.message('BackupPart'),
  ({ data }: BackupPart) => ({ data }),
  ({ data }): BackupPart => ({ data }),
);

/** The form is not checked, because a daemon and its own manager are one program. */
export function backupJson<T>(): BytesCodec<T> {
  return bytesCodec(
    messages.message('BackupJson'),
    (value: T) => ({ json: JSON.stringify(value) }),
    ({ json }): T => {
      try {
        return JSON.parse(json);
      } catch {
        throw malformed('BackupJson.json', 'is not JSON');
      }
    },
  );
}

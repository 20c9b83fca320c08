// The codec of values that travel as JSON between a daemon and its own manager.
import { malformed } from '../fields.ts';
import { messages } from '../messages.ts';
import { type BytesCodec, bytesCodec } from '../schema.ts';

/** The form is not checked, because a daemon and its own manager are one program. */
export function localJson<T>(name: 'BackupJson' | 'OverviewPart'): BytesCodec<T> {
  return bytesCodec(
    messages.message(name),
    (value: T) => ({ json: JSON.stringify(value) }),
    ({ json }): T => {
      try {
        return JSON.parse(json);
      } catch {
        throw malformed(`${name}.json`, 'is not JSON');
      }
    },
  );
}

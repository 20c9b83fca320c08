// The flags of `skein stop` and `skein restart`.
import { integer, text } from '../../flags/flag.ts';

export const STOP_FLAGS = {
  signal: text('Signal to send to the container', 's'),
  time: integer('Seconds to wait before killing the container (as --timeout)'),
  timeout: integer('Seconds to wait before killing the container', 't'),
};

export function stopQuery({
  signal,
  time,
  timeout = time,
}: {
  readonly signal: string | undefined;
  readonly time: number | undefined;
  readonly timeout: number | undefined;
}) {
  return { signal, t: timeout };
}

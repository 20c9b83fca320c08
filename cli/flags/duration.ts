// Go's durations as text ("1h30m", "500ms", "1.5s") to nanoseconds and back.
import { durationNs } from '../../shared/formats/duration.ts';
import { UsageError } from '../errors.ts';

/** @returns nanoseconds. @throws UsageError when the text is not a duration */
export function parseDuration(text: string): number {
  const nanoseconds = durationNs(text);
  if (nanoseconds === undefined) {
    throw new UsageError(
      `'${text}' is not a duration: write a number and a unit (ns|us|ms|s|m|h), such as 1m30s`,
    );
  }
  return nanoseconds;
}

/** As Go prints a duration: `2160h0m0s`, `1m30s`, `500ms`, `0s`. */
export function formatDuration(nanoseconds: number): string {
  if (nanoseconds === 0) {
    return '0s';
  }
  const sign = nanoseconds < 0 ? '-' : '';
  const total = Math.abs(nanoseconds);
  if (total < 1e9) {
    const [unit, size] = total < 1e3 ? ['ns', 1] : total < 1e6 ? ['µs', 1e3] : ['ms', 1e6];
    return `${sign}${trim(total / Number(size))}${unit}`;
  }
  const seconds = total / 1e9;
  const hours = Math.floor(seconds / 3600);
  const minutes = Math.floor((seconds % 3600) / 60);
  const rest = trim(seconds - hours * 3600 - minutes * 60);
  return `${sign}${hours > 0 ? `${hours}h` : ''}${hours > 0 || minutes > 0 ? `${minutes}m` : ''}${rest}s`;
}

function trim(value: number): string {
  return String(Number(value.toFixed(9)));
}

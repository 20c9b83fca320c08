// Cuts the lines of a log into the messages that drivers send. As in Docker, a line over 16 KiB becomes several. Pure.
import type { Random } from '../../../../shared/random.ts';
import type { LogLine } from '../cri_log.ts';

export const MAX_MESSAGE_BYTES = 16 * 1024;
const PART_ID_BYTES = 32;
const MAX_UTF8_FOLLOWERS = 3;
const SEVERITIES = { stdout: 6, stderr: 3 } as const;

export interface LogMessage extends Pick<LogLine, 'timestamp' | 'nanos' | 'stream'> {
  /** Without the line feed. */
  readonly data: Buffer;
  /** Absent for a whole line. */
  readonly part?: LinePart;
}

interface LinePart {
  /** The same for all parts of a line. */
  readonly id: string;
  /** From 1. */
  readonly ordinal: number;
  readonly isLast: boolean;
}

export class MessageCutter {
  private readonly random: Random;
  private readonly open = new Map<LogLine['stream'], LinePart | undefined>();

  constructor(random: Random) {
    this.random = random;
  }

  cut({ timestamp, nanos, stream, data, isOpen }: LogLine): readonly LogMessage[] {
    let rest = Buffer.from(data.buffer, data.byteOffset, data.length);
    let part = this.open.get(stream);
    if (part === undefined && isOpen !== true && rest.length <= MAX_MESSAGE_BYTES) {
      return [{ timestamp, nanos, stream, data: rest }];
    }
    const id = part?.id ?? Buffer.from(this.random.bytes(PART_ID_BYTES)).toString('hex');
    const messages: LogMessage[] = [];
    do {
      const end = endOfPart(rest);
      part = { id, ordinal: (part?.ordinal ?? 0) + 1, isLast: isOpen !== true && end === rest.length };
      messages.push({ timestamp, nanos, stream, data: rest.subarray(0, end), part });
      rest = rest.subarray(end);
    } while (rest.length > 0);
    this.open.set(stream, part.isLast ? undefined : part);
    return messages;
  }
}

/** Never within a character, because JSON could not carry its halves. */
function endOfPart(bytes: Buffer): number {
  let end = Math.min(bytes.length, MAX_MESSAGE_BYTES);
  while (end > MAX_MESSAGE_BYTES - MAX_UTF8_FOLLOWERS && ((bytes[end] ?? 0) & 0xc0) === 0x80) {
    end -= 1;
  }
  return end;
}

/** Syslog's `info` for standard output, `err` for standard error. */
export function severityOf({ stream }: LogMessage): number {
  return SEVERITIES[stream];
}

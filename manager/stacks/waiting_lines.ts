// The order in which commands take their turns at a stack. Only the leader's memory has it. Each command says how long it
// has waited, so a new leader finds the same order.
import { SkeinError } from '../../shared/errors.ts';
import type { GetStackRequest } from '../../shared/protocol/stacks.ts';

/** A command asks at least every second. After so long, it is gone. */
const SILENCE_MS = 10_000;
/** After an election, the other commands of a line have asked the new leader within this time. */
const GATHERING_MS = 2_000;
/** Of one stack. Each place is a running command. */
const MAX_PLACES = 100;

interface Place {
  readonly cameAt: number;
  /** Before this time, commands that came earlier may still be unknown. */
  readonly knownAt: number;
  askedAt: number;
}

type Asker = Pick<GetStackRequest, 'name' | 'place' | 'waitedMs'>;

export class WaitingLines {
  private readonly lines = new Map<string, Map<string, Place>>();

  /**
   * Takes a place, or keeps it.
   * @param now of the monotonic clock
   * @returns true if no other command comes first
   * @throws SkeinError `line-too-long`
   */
  stand({ name, place: id, waitedMs }: Asker, now: number): boolean {
    this.dropSilent(now);
    const line = this.lines.get(name) ?? new Map<string, Place>();
    if (!line.has(id) && line.size >= MAX_PLACES) {
      const problem = `${MAX_PLACES} commands already wait for stack ${name}: try again when they have ended`;
      throw new SkeinError('exhausted', 'line-too-long', problem);
    }
    const place = line.get(id) ?? {
      cameAt: now - waitedMs,
      knownAt: now + Math.min(waitedMs, GATHERING_MS),
      askedAt: now,
    };
    place.askedAt = now;
    this.lines.set(name, line.set(id, place));
    const [first] = [...line.values()].sort((a, b) => a.cameAt - b.cameAt);
    return first === place && now >= place.knownAt;
  }

  leave({ name, place }: Asker): void {
    this.lines.get(name)?.delete(place);
  }

  private dropSilent(now: number): void {
    for (const [name, line] of this.lines) {
      for (const [id, { askedAt }] of line) {
        if (now - askedAt >= SILENCE_MS) {
          line.delete(id);
        }
      }
      if (line.size === 0) {
        this.lines.delete(name);
      }
    }
  }
}

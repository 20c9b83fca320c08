// What an operator, CI or chance does to the cluster. A step knows nothing of the step that runs beside it.
import type { Host } from '../../support/lab.ts';
import type { Visitor, Writer } from '../visitors.ts';
import type { World } from '../world.ts';

/** What the round has chosen for a step. Two steps never get one host, and often get one application. */
export interface Targets {
  readonly host: Host;
  readonly writer: Writer;
  /** The same application, or the site without data. */
  readonly visitor: Visitor;
}

export interface Step {
  readonly name: string;
  /**
   * `gentle`: the site without data loses no request, and no alert begins. `sound`: no alert begins, unless the step
   * takes long. `fault`: something breaks. The step undoes what only hands can undo, and leaves the rest to skein's advice.
   */
  readonly kind: 'gentle' | 'sound' | 'fault';
  /** Which hosts it takes for itself. No command and no visitor goes to them meanwhile. */
  readonly takes?: 'a host' | 'the leader' | 'all hosts';
  /** It may fail beside another step. It is then taken again alone, with the same targets, and must succeed. */
  take(world: World, targets: Targets): Promise<unknown>;
}

/** Together they would destroy the data and its only backup. */
const FATAL = ['damage the repository', 'restore the cluster'];

/** Two steps cannot both have the power switch of one host. */
export function canMeet(a: Step, b: Step): boolean {
  const both = [a.takes, b.takes];
  const isExclusive = both.includes('all hosts') || both.every((takes) => takes === 'the leader');
  const isFatal = FATAL.includes(a.name) && FATAL.includes(b.name);
  return a !== b && !isFatal && (both.includes(undefined) || !isExclusive);
}

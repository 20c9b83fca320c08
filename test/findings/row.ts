// The shape of a row in the table of findings.
import type { FindingJson } from '../../shared/api/findings.ts';
import type { Kind } from '../../shared/doctor/kinds.ts';
import type { WatchedScene } from './scene.ts';

export interface Row {
  readonly provoke: (scene: WatchedScene) => unknown;
  /** With its severity in front. */
  readonly title: string;
  readonly command: string | RegExp;
  /** What the command does on a host, or what a person does after it has shown the cause. Absent: the command mends it. */
  readonly mend?: (scene: WatchedScene, finding: FindingJson) => unknown;
  /** It is only advice, so no alert tells of it. That holds for every note too. */
  readonly isQuiet?: true;
}

export type Rows = Partial<Record<Kind, Row>>;

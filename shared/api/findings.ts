// The JSON of the leader's one list of findings. A reader shows it, and judges nothing by itself.
//
// `GET /skein/findings` is for readers that poll, such as `top` and the web page. It is cheap, its list is about 20 seconds
// old at most, and it needs the role `view`. It fails while there is no leader, and with 404 at a daemon before 1.3.0.
// Then nothing is known, and a reader must say that instead of "no faults".
// `POST /skein/doctor` gives the same form after a fresh look at every node.
import type { SubjectJson } from './alerts.ts';

export interface FindingJson {
  /** `critical`: broken now. `warning`: will break. `note`: worth knowing, and no fault. */
  readonly Severity: 'critical' | 'warning' | 'note';
  readonly Check: string;
  /** One of `shared/doctor/kinds.ts`. A later leader may send others. */
  readonly Kind: string;
  /** One short line that names its subject. The doctor, alerts and metrics show the same. */
  readonly Title: string;
  /** What suffers, such as a `service`, `node`, `stack` or `domain`, by its name. The `cluster` has no name. */
  readonly Subject: SubjectJson;
  /** Only for a site, whose subject is its first `domain` or `port`: its service, and all its domains that suffer. */
  readonly Site?: { readonly Service: string; readonly Domains: readonly string[] };
  /** Host name of the node on which to run the command. Empty: any manager. */
  readonly Node: string;
  readonly Problem: string;
  readonly Command: string;
  /** For any manager, if that command cannot help. */
  readonly Otherwise?: readonly string[];
}

export interface FindingList {
  /** `node`: the doctor has examined one node alone, because that is no working manager. */
  readonly Scope: 'cluster' | 'node';
  readonly ExaminedNodes: number;
  /** Worst first. */
  readonly Findings: readonly FindingJson[];
}

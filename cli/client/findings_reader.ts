// Reads the leader's findings for `top` and the web page, which ask every few seconds. A refusal is no error: the reading
// then says why nothing is known.
import type { FindingJson, FindingList } from '../../shared/api/findings.ts';
import type { FindingsReading } from '../../shared/api/findings_reading.ts';
import { messageOf } from '../errors.ts';
import { ApiError, type Call, type Client } from './client.ts';

/** The doctor probes every node, so it is asked only this often, ms. */
export const DOCTOR_PACE_MS = 60_000;
/** The daemon, or its leader, is of a release before 1.3.0. */
const NO_LIST_STATUSES = [404, 501];

/** The doctor of a release before 1.3.0 gives a finding no kind, title and subject. */
type EarlierFinding = Omit<FindingJson, 'Kind' | 'Title' | 'Subject'> & Partial<FindingJson>;
type EarlierList = Pick<FindingList, 'Scope'> & { readonly Findings: readonly EarlierFinding[] };

export class FindingsReader {
  private readonly dependencies: { readonly api: Client; readonly now: () => number };
  private examination: { readonly at: number; readonly reading: Promise<FindingsReading> } | undefined;
  private lastExamined: FindingsReading | undefined;

  constructor(dependencies: FindingsReader['dependencies']) {
    this.dependencies = dependencies;
  }

  /** @throws ConnectionError */
  async read(call: Pick<Call, 'signal'> = {}): Promise<FindingsReading> {
    try {
      return readingOf(await this.dependencies.api.get<FindingList>('/skein/findings', call));
    } catch (error) {
      if (!(error instanceof ApiError)) {
        throw error;
      }
      return NO_LIST_STATUSES.includes(error.status) ? this.askDoctor(call) : unknown(error);
    }
  }

  /** An examination takes seconds. Meanwhile the one before it is the answer, unless nobody has read for a while. */
  private async askDoctor(call: Pick<Call, 'signal'>): Promise<FindingsReading> {
    const { api, now } = this.dependencies;
    const ageMs = Math.abs(now() - (this.examination?.at ?? Infinity));
    if (ageMs >= 2 * DOCTOR_PACE_MS) {
      this.lastExamined = undefined;
    }
    if (this.examination === undefined || ageMs >= DOCTOR_PACE_MS) {
      const reading = api
        .post<EarlierList>('/skein/doctor', call)
        .then(readingOf)
        .catch(unknown)
        .then((examined) => {
          this.lastExamined = examined;
          return examined;
        });
      this.examination = { at: now(), reading };
    }
    return this.lastExamined ?? this.examination.reading;
  }
}

function readingOf({ Scope, Findings }: EarlierList): FindingsReading {
  return {
    Findings: Findings.map(completed),
    Unknown: Scope === 'node' ? 'Only one node was examined, because it is no working manager.' : '',
  };
}

/** The title is the heading that the earlier doctor prints. */
function completed(finding: EarlierFinding): FindingJson {
  const { Check, Node } = finding;
  return {
    Kind: '',
    Title: Node === '' ? Check : `${Check} on ${Node}`,
    Subject: { Kind: Node === '' ? 'cluster' : 'node', Name: Node },
    ...finding,
  };
}

function unknown(error: unknown): FindingsReading {
  return { Findings: [], Unknown: messageOf(error) };
}

// Reads what `skein top` shows. The calls go one after the other, so that over ssh they share one connection.
import { ApiError, type Client } from '../client/client.ts';
import type { ClusterFigures } from '../../shared/api/figures.ts';
import type { FindingsReading } from '../../shared/api/findings_reading.ts';
import type { FindingsReader } from '../client/findings_reader.ts';
import type { Service, SwarmNode, Task } from '../client/types.ts';
import type { Context } from '../context.ts';
import { fetchDomains } from '../domain/read.ts';
import { type Rows, rowsOf } from './rows.ts';

export interface Reading {
  readonly rows: Rows;
  readonly findings: FindingsReading;
  /** Why figures are missing, or why the rows are old. Empty when all is well. */
  readonly problem: string;
}

export async function readCluster(
  { api, now }: Context,
  reader: FindingsReader,
  signal?: AbortSignal,
): Promise<Reading> {
  const call = signal === undefined ? {} : { signal };
  const nodes = await api.get<readonly SwarmNode[]>('/nodes', call);
  const { figures, problem } = await readFigures(api, call);
  const services = await api.get<readonly Service[]>('/services', { ...call, query: { status: true } });
  const tasks = await api.get<readonly Task[]>('/tasks', call);
  const domains = await fetchDomains(api, call);
  const findings = await reader.read(call);
  const snapshot = { nodes, services, tasks, figures, domains, findings: findings.Findings };
  return { rows: rowsOf(snapshot, now()), findings, problem };
}

/** A leader of a release before 1.0.0 has no figures. The rest is still worth showing. */
async function readFigures(api: Client, call: { readonly signal?: AbortSignal }) {
  try {
    return { figures: await api.get<ClusterFigures>('/skein/figures', call), problem: '' };
  } catch (error) {
    if (!(error instanceof ApiError)) {
      throw error;
    }
    return { figures: { Nodes: [], Tasks: [] }, problem: `No figures of use. ${error.message}` };
  }
}

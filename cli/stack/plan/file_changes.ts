// Asks the nodes what earlier archives have left in the writable folders of a stack, so that the plan can count what the
// new ones take away. A node knows that also after `stack rm`.
import { gunzipSync } from 'node:zlib';
import {
  carrierName,
  dataPathsIn,
  type FileList,
  MAX_SHIPPED_BYTES,
  PROJECT_PATH_LABEL,
  type ShippedState,
} from '../../../shared/api/shipped_files.ts';
import { ApiError, type Client } from '../../client/client.ts';
import type { DataCopy } from '../../client/cluster_data.ts';
import type { Mount } from '../../client/types.ts';
import { makerOf } from '../../image/declared_volumes.ts';
import { filesIn } from '../files/file_list.ts';
import { type ClusterState, hasFeature, mountsOf, volumeLabels } from '../model.ts';
import {
  compareFiles,
  conflictsAmong,
  conflictWarnings,
  type FileChange,
  mergedArchive,
  removalAdvice,
  removalProblems,
  withRemovalAllowed,
} from './files.ts';
import type { Plan } from './plan.ts';

interface Sources {
  readonly api: Client;
  readonly plan: Plan;
  readonly cluster: ClusterState;
}

/** @param mayRemove the user has agreed to a large removal */
export async function withFileChanges(sources: Sources, mayRemove: boolean): Promise<Plan> {
  const { plan, cluster } = sources;
  const changed = plan.steps.filter(({ action }) => action !== 'keep').flatMap(({ spec }) => mountsOf(spec));
  const files: FileChange[] = [];
  const warnings: string[] = [];
  const problems: string[] = [];
  for (const [volume, mount] of new Map(changed.filter(mergedArchive).map((one) => [one.Source, one]))) {
    const path = volumeLabels(mount)[PROJECT_PATH_LABEL] ?? '';
    for (const copy of cluster.copies.filter(
      ({ Name, State }) => Name === volume && (State === 'home' || State === 'copy'),
    )) {
      const isGuarded = cluster.nodes.some(
        (node) => node.ID === copy.NodeID && hasFeature(node, 'stack-data'),
      );
      const change = await changeOf(sources, mount, copy, isGuarded);
      const unknown = `the plan cannot count the files that ${path} on ${copy.Hostname} would lose`;
      if (change !== undefined) {
        files.push({ ...change, path, volume: copy.Name, hostname: copy.Hostname });
      } else if (isGuarded || mayRemove) {
        warnings.push(mayRemove ? unknown : `${unknown}. If they are many, the node keeps them`);
      } else {
        problems.push(`${unknown}: upgrade that node first. ${removalAdvice(path)}`);
      }
    }
  }
  return {
    ...plan,
    steps: mayRemove
      ? plan.steps.map((step) => ({ ...step, spec: withRemovalAllowed(step.spec) }))
      : plan.steps,
    files: files.filter(({ removed, replaced }) => removed.length + replaced > 0),
    warnings: [...plan.warnings, ...warnings, ...files.flatMap(conflictWarnings)],
    problems: [...plan.problems, ...(mayRemove ? [] : [...problems, ...removalProblems(files)])],
  };
}

/** Undefined if the old or the new files are unknown. @param isGuarded false for a node of 1.1.0, which knows no data paths */
async function changeOf(sources: Sources, mount: Mount, copy: DataCopy, isGuarded: boolean) {
  const archive = mergedArchive(mount) ?? '';
  const [stored] = sources.cluster.services
    .flatMap(({ Spec }) => mountsOf(Spec))
    .filter(({ Source }) => Source === copy.Name)
    .flatMap((one) => mergedArchive(one) ?? []);
  const query = { node: copy.NodeID, name: copy.Name };
  const told =
    isGuarded && stored !== archive && copy.NodeState !== 'down'
      ? await sources.api.get<ShippedState>('/skein/volumes/shipped', { query }).catch(unanswered)
      : undefined;
  if ((told?.Archive ?? stored) === archive) {
    return { removed: [], guarded: [], replaced: 0, conflicts: [], total: 0 };
  }
  const Files = told?.Files ?? (stored === undefined ? undefined : await filesOf(sources, stored));
  const after = Files && (await filesOf(sources, archive));
  const dataPaths = isGuarded ? dataPathsIn(volumeLabels(mount)) : [];
  if (Files === undefined || after === undefined) {
    return undefined;
  }
  const Total = told?.Total ?? Files.length;
  const shipped = told && Files.length < Total ? await filesOf(sources, told.Archive) : undefined;
  return {
    ...compareFiles({ Files, Total }, after, dataPaths),
    conflicts: conflictsAmong(shipped ?? [], Files, after, dataPaths),
  };
}

async function filesOf({ api, plan, cluster }: Sources, archive: string): Promise<FileList | undefined> {
  const config = cluster.data.config.find(({ Spec }) => Spec.Name === archive)?.Spec.Data;
  const packed =
    plan.payloads.find(({ name }) => name === archive)?.data ?? (config && Buffer.from(config, 'base64'));
  if (packed) {
    return filesIn([gunzipSync(packed, { maxOutputLength: MAX_SHIPPED_BYTES })]);
  }
  const large = plan.archives.find(({ name }) => name === archive);
  if (large !== undefined) {
    return filesIn(large.read());
  }
  const maker = await makerOf(api, carrierName(archive));
  const query = { node: maker?.NodeID, archive };
  return (await api.get<{ readonly Files: FileList }>('/skein/images/shipped', { query }).catch(unanswered))
    ?.Files;
}

function unanswered(error: unknown): undefined {
  if (error instanceof ApiError) {
    return undefined;
  }
  throw error;
}

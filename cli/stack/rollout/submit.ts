// Hands a plan to the cluster in one call. From then on the leader carries it out, also if this command dies.
import {
  RELEASE_COMMIT_LABEL,
  RELEASE_FOLDER_LABEL,
  RELEASE_MODIFIED_LABEL,
  RELEASE_REPOSITORY_LABEL,
} from '../../../shared/api/stack_history.ts';
import type { SubmittedJson } from '../../../shared/api/stacks.ts';
import { truncateText } from '../../../shared/formats/units.ts';
import { ApiError } from '../../client/client.ts';
import { registryAuthFor } from '../../client/registry_auth.ts';
import type { ClusterState, Labels } from '../model.ts';
import { handovers } from '../plan/handovers.ts';
import { foundNetworks, networkAmong } from '../plan/networks.ts';
import { oldObjects } from '../plan/old_releases.ts';
import { namedServices, type Plan } from '../plan/plan.ts';
import { hasNewImage, type Ids, requestOf } from '../plan/request.ts';
import { planSummary } from '../plan/text.ts';
import { removeUnlessUsed, stackPath } from '../read_cluster.ts';
import { imageLines, packedSpecs, releasesAmong } from '../releases.ts';
import { type Sender, upload } from './upload.ts';

const MAX_CHANGES_LENGTH = 1_000;

export interface Submission {
  readonly plan: Plan;
  readonly cluster: ClusterState;
  /** The cluster without objects of other stacks. */
  readonly own: ClusterState;
  readonly cause: string;
  readonly origin: Labels;
  readonly commits: readonly string[];
  /** 0 means no limit. */
  readonly timeoutNs: number;
  readonly withRegistryAuth: boolean;
  readonly rollsBackOnFailure: boolean;
  readonly isRollback: boolean;
}

/** @returns undefined if another command has changed the stack since the plan was made */
export async function submit(context: Sender, submission: Submission): Promise<SubmittedJson | undefined> {
  const { api } = context;
  const { plan, cluster, own } = submission;
  const old = oldObjects(own, plan.release.services);
  const made = new Map<string, boolean>();
  let isSent = false;
  try {
    const { ids, data } = await upload(context, plan, cluster, made);
    const body = {
      ...(await changesOf(context, submission, ids)),
      Release: { ...releaseOf(submission), Dropped: old.ids },
      Commits: submission.commits,
      Data: data,
      Timeout: submission.timeoutNs,
      RollbackOnFailure: submission.rollsBackOnFailure,
      Rollback: submission.isRollback,
    };
    isSent = true;
    const submitted = await api.post<SubmittedJson>(`${stackPath(plan.stack)}/rollouts`, { body });
    // Images are not in the store. The managers guard those of a release while it is stored.
    await removeUnlessUsed(api, old.imagePaths).catch(() => undefined);
    return submitted;
  } catch (error) {
    const isLate = error instanceof ApiError && error.code === 'stack-changed';
    // Without a clear refusal, the rollout may run. The faster command may count on an object with the same name.
    const isRefused = !isSent || (error instanceof ApiError && error.status !== 503);
    const useless = [...made].filter(([, isPrivate]) => isRefused && (isPrivate || !isLate));
    await removeUnlessUsed(
      api,
      useless.map(([path]) => path),
    ).catch(() => undefined);
    if (isLate) {
      return undefined;
    }
    throw error;
  }
}

function releaseOf({ plan, own, cause, origin }: Submission): object {
  const [last] = releasesAmong(own.data.config);
  const found = last === undefined ? namedServices(own).map(({ Spec }) => Spec) : [];
  return {
    After: last?.Release ?? 0,
    Cause: cause,
    Changes: truncateText(planSummary(plan), MAX_CHANGES_LENGTH),
    Folder: origin[RELEASE_FOLDER_LABEL],
    Repository: origin[RELEASE_REPOSITORY_LABEL],
    Commit: origin[RELEASE_COMMIT_LABEL],
    Modified: origin[RELEASE_MODIFIED_LABEL] === 'true',
    Images: imageLines(plan.release.services),
    Specs: packedSpecs(plan.release),
    FoundSpecs:
      found.length === 0 ? undefined : packedSpecs({ services: found, networks: foundNetworks(own) }),
  };
}

async function changesOf(context: Sender, { plan, withRegistryAuth }: Submission, ids: Ids): Promise<object> {
  const stored = plan.steps.map((step) => step.stored).filter((service) => service !== undefined);
  const evicted = stored.filter(({ Spec }) => networkAmong(plan.displacedNetworks, Spec));
  const services: object[] = [];
  for (const step of plan.steps.filter(({ action }) => action !== 'keep')) {
    const Spec = requestOf(step, ids);
    const { Image } = Spec.TaskTemplate.ContainerSpec;
    services.push({
      Action: step.action === 'create' || step.action === 'replace' ? step.action : 'update',
      ID: step.stored?.ID,
      Spec,
      ResolveImage: step.stored !== undefined && hasNewImage(Spec, step.stored),
      RegistryAuth: withRegistryAuth ? await registryAuthFor(Image, context) : undefined,
    });
  }
  return {
    RemovedFirst: [...plan.removedFirst, ...evicted].map(({ ID }) => ID),
    DisplacedNetworks: plan.displacedNetworks.map(({ Id }) => Id),
    Networks: plan.networks,
    Handovers: handovers(plan.steps, plan.removedLast)
      .filter(({ Spec }) => !networkAmong(plan.displacedNetworks, Spec))
      .map(({ ID, Spec }) => ({ Action: 'update', ID, Spec })),
    Services: services,
    Watched: plan.steps.map(({ action, spec }) => ({ Name: spec.Name, Changed: action !== 'keep' })),
    RemovedLast: plan.removedLast.map(({ ID }) => ID),
    PrunedNetworks: plan.prunedNetworks.map(({ Id }) => Id),
  };
}

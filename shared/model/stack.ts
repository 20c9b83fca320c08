// Stacks, their releases, and the rollouts that lead from one release to the next. docs/design/stacks.md explains them.
import type { ReleaseState } from '../api/stack_history.ts';
import type { Id, Labels, Meta } from './meta.ts';
import type { NetworkSpec } from './networks/network.ts';
import type { DataKind } from './secret.ts';
import type { ServiceSpec } from './service.ts';

export interface Stack {
  /** Its name. */
  readonly id: string;
  readonly meta: Meta;
  /** The open rollout, or empty. */
  readonly operationId: Id;
  /** Of the open rollout. It is not in the operation, because each step writes that. It may hold registry credentials. */
  readonly plan?: RolloutPlan;
  /** When `stack rm` last said that it is at work, or 0. */
  readonly removingAt: number;
}

/** Where the files of a release came from. What is unknown is empty. */
export interface ReleaseOrigin {
  readonly folder: string;
  readonly repository: string;
  readonly commit: string;
  /** Tracked files differed from the commit. */
  readonly isModified: boolean;
}

export interface Release {
  /** Also the id of the config that has its specs. */
  readonly id: Id;
  readonly meta: Meta;
  readonly stack: string;
  readonly number: number;
  readonly state: ReleaseState;
  readonly cause: string;
  readonly changes: string;
  readonly author: string;
  readonly origin: ReleaseOrigin;
  /** The images that no registry has. Each entry has a service, a space, and the name or id of an image. */
  readonly images: readonly string[];
  /**
   * The commit that was last deployed with these specs, and then its recent ancestors. No commit comes before its child.
   * It is later than the origin's commit if a deploy has found nothing to change.
   */
  readonly commits?: readonly string[];
  /** Empty if no rollout has made it. */
  readonly operationId: Id;
}

export interface PlannedService {
  /** `replace` removes the service, waits for its tasks, and creates it again. */
  readonly action: 'create' | 'update' | 'replace';
  /** Of the stored service; empty for `create`. */
  readonly id: Id;
  readonly spec: ServiceSpec;
}

/** New data for a secret or config that keeps its name. */
export interface PlannedData {
  readonly kind: DataKind;
  readonly id: Id;
  /** The object that has the new data meanwhile. It goes when the rollout ends. */
  readonly sourceId: Id;
  readonly labels: Labels;
}

export interface WatchedService {
  readonly name: string;
  readonly isChanged: boolean;
}

/** What a client asks for, in the order in which it happens. */
export interface RolloutWish {
  readonly removedFirst: readonly Id[];
  readonly displacedNetworks: readonly Id[];
  readonly networks: readonly NetworkSpec[];
  /** Updates by which services give up the ports and domains that others get. */
  readonly handovers: readonly PlannedService[];
  readonly services: readonly PlannedService[];
  /** Each comes after those that it depends on. The rest of the wish waits until these are ready. */
  readonly watched: readonly WatchedService[];
  readonly data: readonly PlannedData[];
  readonly removedLast: readonly Id[];
  readonly prunedNetworks: readonly Id[];
  readonly rollsBackOnFailure: boolean;
  /** It returns to earlier specs, so it waits at no canary. */
  readonly isRollback: boolean;
}

export interface RolloutPlan extends RolloutWish {
  /** What the rollout may have to bring back. The specs have the names of networks. */
  readonly servicesBefore: readonly ServiceSpec[];
  readonly networksBefore: readonly NetworkSpec[];
}

export interface RolloutFault {
  /** `late`: the time limit came while the service was on its way. */
  readonly kind: 'refused' | 'failed' | 'late';
  readonly subject: string;
  readonly text: string;
  /** The task whose log may explain it, or empty. */
  readonly taskId: Id;
}

export interface Rollout {
  readonly stack: string;
  /** Empty if the rollout changes nothing, and only waits for services. */
  readonly releaseId: Id;
  readonly phase: 'sending' | 'watching' | 'canary' | 'finishing';
  /** The release has failed, and the stack's plan now leads back. */
  readonly isUndoing: boolean;
  /** The steps of the phase that are done. */
  readonly cursor: number;
  /** When its plan began. */
  readonly since: number;
  /** 0 means no limit. */
  readonly timeoutMs: number;
  /** When the present wait for the services began. */
  readonly watchedSince: number;
  /** Only while it waits for them. */
  readonly watched: readonly WatchedService[];
  readonly faults: readonly RolloutFault[];
  /** It has failed, and the services run as before. */
  readonly isUndone: boolean;
}

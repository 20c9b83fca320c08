// Pins the spec of a service to the image that its name means in the cluster. Runs on the manager that got the request, because
// it may have to ask a registry. pin_choice.ts decides.
import { SkeinError } from '../../../shared/errors.ts';
import { DOCKER_HUB, parseReference, tagOf } from '../../../shared/image_reference.ts';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { type ImagePin, pinOf } from '../../../shared/model/image.ts';
import type { Id } from '../../../shared/model/meta.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ImageCatalogService, ImageClaims } from '../../../shared/protocol/images.ts';
import type { LocalImageStore } from '../local_store.ts';
import { parseRegistryAuth } from '../registry_auth.ts';
import { isEarlierLeader, ownCall } from './leader_link.ts';
import { asksAnew, choosePin, withOwnImages } from './pin_choice.ts';

export interface PinnerDependencies {
  readonly store: Pick<LocalImageStore, 'inventory' | 'resolve'>;
  /** At this node's own manager. @throws SkeinError `not-a-manager` */
  readonly ownManager: () => Pick<ImageCatalogService, 'find'>;
  readonly selfId: () => Id;
}

export interface PinnerOptions {
  /** Empty: names without a registry are Docker Hub's. */
  readonly defaultRegistry: string;
  /** False: a worker's image runs on other nodes only if a spec names its id. */
  readonly takesWorkerNames: boolean;
}

export interface PinRequest {
  /** The service's spec before an update. */
  readonly stored?: ServiceSpec;
  /** The user named the image again. */
  readonly isAsked?: boolean;
  readonly signal: AbortSignal;
}

interface Outcome {
  readonly pin: ImagePin | undefined;
  readonly warning?: string;
}

export class Pinner {
  private readonly dependencies: PinnerDependencies;
  private readonly options: PinnerOptions;

  constructor(dependencies: PinnerDependencies, options: PinnerOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /** @param spec as a client sent it, so without a pin */
  async pin(
    spec: ServiceSpec,
    { stored, isAsked, signal }: PinRequest,
  ): Promise<{ readonly spec: ServiceSpec; readonly warnings: readonly string[] }> {
    const { container } = spec.task;
    const before = stored?.task.container;
    const current = tagOf(before?.image ?? '') === tagOf(container.image) ? before?.imagePin : undefined;
    const { pin, warning } =
      stored === undefined || isAsked === true || asksAnew(stored, spec)
        ? await this.choose(container, current, signal)
        : this.keep(spec, current);
    return {
      spec:
        pin === undefined
          ? spec
          : { ...spec, task: { ...spec.task, container: { ...container, imagePin: pin } } },
      warnings: warning === undefined ? [] : [warning],
    };
  }

  /** What the nodes have under this name. */
  async claims(image: string, signal: AbortSignal): Promise<ImageClaims> {
    const { ownManager, store, selfId } = this.dependencies;
    const none = { claims: [], silentManager: '', upgradeProblem: '', keepsOwnImages: false };
    const name = tagOf(image);
    if (name === undefined) {
      return none;
    }
    const found = await ownManager()
      .find({ name }, ownCall(signal))
      .catch((error: unknown): ImageClaims => {
        if (!isEarlierLeader(error)) {
          throw error;
        }
        return {
          ...none,
          upgradeProblem: 'sharing it needs this release on every node: upgrade the leader first',
        };
      });
    // This node's last report may still be on its way.
    const own = store.inventory.tagged(name);
    const ownCopyId = own?.origin === 'copied' ? own.image.id : undefined;
    const claims = found.claims.filter(({ pin }) => pin.nodeId !== selfId() || pin.id === ownCopyId);
    if (own !== undefined && own.origin !== 'copied') {
      const pin = pinOf(own.image, selfId(), own.namedAt);
      claims.unshift({ pin, hostname: 'this node', isManager: true, isPulled: own.origin === 'pulled' });
    }
    return { ...found, claims };
  }

  private keep({ name, task }: ServiceSpec, pin: ImagePin | undefined): Outcome {
    const { image } = task.container;
    const own = this.dependencies.store.inventory.tagged(image);
    const isStale =
      pin !== undefined &&
      own?.origin === 'made' &&
      own.namedAt > pin.namedAt &&
      own.image.likeness !== pin.likeness;
    const warning = `image ${image} has changed, and ${name} keeps the earlier one. To roll it out: skein service update --image ${image} ${name}`;
    return { pin, ...(isStale && { warning }) };
  }

  private async choose(
    spec: ContainerSpec,
    current: ImagePin | undefined,
    signal: AbortSignal,
  ): Promise<Outcome> {
    const found = await this.claims(spec.image, signal);
    const outcome = await this.chooseAmong(found, spec, current, signal);
    return { ...outcome, pin: outcome.pin && withOwnImages(outcome.pin, found) };
  }

  private async chooseAmong(
    found: ImageClaims,
    spec: ContainerSpec,
    current: ImagePin | undefined,
    signal: AbortSignal,
  ): Promise<Outcome> {
    const { image } = spec;
    const choice = choosePin(found, current);
    if (choice.kind === 'keep' || choice.kind === 'unpin') {
      return { pin: choice.kind === 'keep' ? current : undefined };
    }
    const { pin, hostname, isManager } = choice.claim;
    if (found.upgradeProblem !== '') {
      return {
        pin: undefined,
        warning: `image ${image} was made on ${hostname}, and ${found.upgradeProblem}`,
      };
    }
    if (isManager) {
      return { pin };
    }
    const reason = choice.kind === 'refuse' ? choice.reason : await this.doubt(spec, signal);
    return reason === undefined
      ? { pin, warning: `image ${image} comes from worker ${hostname}` }
      : {
          pin: current,
          warning: `other nodes do not get image ${image} from worker ${hostname}, because ${reason}.\nTo run it everywhere, name it with its id: ${image}@${pin.id}`,
        };
  }

  /** Why a worker's image must not have this name. Undefined if it may. */
  private async doubt(
    { image, registryAuth }: ContainerSpec,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (!this.options.takesWorkerNames) {
      return 'skeind runs with --image-names-from managers';
    }
    const auth = registryAuth === undefined ? undefined : parseRegistryAuth(registryAuth);
    try {
      await this.dependencies.store.resolve(image, { signal, ...(auth !== undefined && { auth }) });
      return 'a registry has this name';
    } catch (error) {
      signal.throwIfAborted();
      return error instanceof SkeinError && this.isAbsent(image, error)
        ? undefined
        : 'its registry does not say whether it has this name';
    }
  }

  private isAbsent(image: string, { code, data }: SkeinError): boolean {
    const { registry, path } = parseReference(image);
    const isAtHub = registry === DOCKER_HUB && this.options.defaultRegistry === '';
    // Docker Hub denies what it lacks, but has no private official images. A cluster without a way there has no such registry.
    const isNotAtHub =
      code === 'registry-unreachable' || (code === 'registry-denied' && path.startsWith('library/'));
    return data['silentMirror'] === undefined && (code === 'image-not-found' || (isAtHub && isNotAtHub));
  }
}

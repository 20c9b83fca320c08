// Decides which image a name means for a service, and which updates ask anew. Managers are trusted. A worker's word counts only
// for a name that nobody else has. Pure.
import type { ImagePin } from '../../../shared/model/image.ts';
import { processorName } from '../../../shared/model/placement/processor.ts';
import { same } from '../../../shared/model/same.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { ImageClaim, ImageClaims } from '../../../shared/protocol/images.ts';

/** Every task of the service stores the list. */
const OWN_IMAGES_MAX = 100;

export type PinChoice =
  | { readonly kind: 'keep' }
  /** A registry has the name. */
  | { readonly kind: 'unpin' }
  /** The claim of a worker counts only if the registry lacks the name. */
  | { readonly kind: 'take'; readonly claim: ImageClaim }
  | { readonly kind: 'refuse'; readonly claim: ImageClaim; readonly reason: string };

/** @param current the pin that the service has for this name */
export function choosePin(
  { claims, silentManager }: Pick<ImageClaims, 'claims' | 'silentManager'>,
  current: ImagePin | undefined,
): PinChoice {
  const [newest] = claims
    .filter(({ isManager }) => isManager)
    .sort((one, other) => other.pin.namedAt - one.pin.namedAt);
  if (newest !== undefined) {
    return ofManager(newest, current);
  }
  // No other worker can take over a service that has its image.
  const made = claims.filter(({ isPulled, pin }) => !isPulled && pin.nodeId === (current ?? pin).nodeId);
  const [claim] = made;
  if (claim === undefined || claim.pin.id === current?.id) {
    return { kind: 'keep' };
  }
  const rival = made.find(({ pin }) => pin.id !== claim.pin.id);
  const pulled = claims.find(({ isPulled }) => isPulled);
  const reason =
    (pulled && `${pulled.hostname} got this name from a registry`) ??
    (rival && `${rival.hostname} has another image of this name`) ??
    (silentManager === '' ? undefined : `the images of manager ${silentManager} are unknown`);
  return reason === undefined ? { kind: 'take', claim } : { kind: 'refuse', claim, reason };
}

function ofManager(claim: ImageClaim, current: ImagePin | undefined): PinChoice {
  const { nodeId, namedAt, likeness } = claim.pin;
  // The manager with the newer image may be down.
  const isOlder = current !== undefined && current.nodeId !== nodeId && current.namedAt > namedAt;
  // A worker could have lied about the likeness of its image.
  const isSame = current?.id === claim.pin.id || (current?.likeness === likeness && current.namedAt > 0);
  if (isOlder || isSame) {
    return { kind: 'keep' };
  }
  return claim.isPulled ? { kind: 'unpin' } : { kind: 'take', claim };
}

/** Adds the nodes that made the name for another processor. Those that the pin has stay, because they may only be down. */
export function withOwnImages(pin: ImagePin, { claims, keepsOwnImages }: ImageClaims): ImagePin {
  const isForOther = ({ architecture }: ImagePin) =>
    architecture !== '' &&
    pin.architecture !== '' &&
    processorName(architecture) !== processorName(pin.architecture);
  const makers = claims
    .filter((claim) => !claim.isPulled && isForOther(claim.pin))
    .map((claim) => claim.pin.nodeId);
  const ownImageNodeIds = [...new Set([...(pin.ownImageNodeIds ?? []), ...makers])].slice(0, OWN_IMAGES_MAX);
  return keepsOwnImages && ownImageNodeIds.length > 0 ? { ...pin, ownImageNodeIds } : pin;
}

/**
 * Whether an update takes the image that has the name now. It does if it replaces the tasks anyway. It also does if it changes
 * nothing, because that is how `docker stack deploy` and `--image` with the same name arrive. Scaling never replaces tasks.
 */
export function asksAnew(stored: ServiceSpec, sent: ServiceSpec): boolean {
  const [before, after] = [comparable(stored), comparable(sent)];
  const isTaskSame = same({ ...before.task, placement: undefined }, { ...after.task, placement: undefined });
  // A first pin would replace the tasks of a service from a release before 1.0.0, though nothing has changed.
  return !isTaskSame || (stored.task.container.imagePin !== undefined && same(before, after));
}

/** Clients name networks that the store has by id. New credentials replace no task. */
function comparable({ task, ...spec }: ServiceSpec) {
  const container = { ...task.container, imagePin: undefined, registryAuth: undefined };
  return { ...spec, task: { ...task, networks: task.networks.length, container } };
}

// The documented errors of address claims. Refusals of the managers have the codes of shared/model/networks/address_claim.ts.
import { SkeinError } from '../../shared/errors.ts';
import { CLAIM_REFUSALS, type ClaimRefusal } from '../../shared/model/networks/address_claim.ts';

/** `not-in-a-swarm`: only a cluster has overlay networks. */
export function notInASwarm(target: string): SkeinError {
  return new SkeinError(
    'not-found',
    'not-in-a-swarm',
    `network ${target} not found: this node is in no swarm whose networks it could join`,
    { retryable: false },
  );
}

/** The managers refused the claim. The text is Docker's. */
export function refused(target: string, { code, message }: Omit<ClaimRefusal, 'claimId'>): SkeinError {
  const text = code === 'network-not-found' ? message : `Could not attach to network ${target}: ${message}`;
  return new SkeinError(CLAIM_REFUSALS[code], code, text);
}

/** `attachment-timeout`: no manager answered. */
export function claimTimeout(target: string, seconds: number): SkeinError {
  const text = `Could not attach to network ${target}: no manager gave addresses within ${seconds} s; see 'docker node ls' on a manager`;
  return new SkeinError('timeout', 'attachment-timeout', text);
}

/** `attachment-released`: the container left the network while it waited for an address. */
export function claimReleased(containerId: string): SkeinError {
  return new SkeinError('conflict', 'attachment-released', `container ${containerId} left the network again`);
}

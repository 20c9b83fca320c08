// The one Cluster object: cluster-wide settings, the CA's material and the join tokens.
import { memo } from '../memo.ts';
import type { AcmeKeys } from './certificate.ts';
import type { Annotations, Id, Meta } from './meta.ts';
import type { NetworkKeyring } from './networks/network_keys.ts';
import type { ClusterBackups, LostNode } from './volumes/backup.ts';

export interface ClusterSpec extends Annotations {
  readonly orchestration: { readonly taskHistoryRetentionLimit: number };
  readonly raft: {
    readonly snapshotInterval: number;
    readonly keepOldSnapshots: number;
    readonly logEntriesForSlowFollowers: number;
    readonly heartbeatTick: number;
    readonly electionTick: number;
  };
  readonly dispatcher: { readonly heartbeatPeriodMs: number };
  readonly ca: {
    readonly nodeCertExpiryMs: number;
    readonly forceRotate: number;
    /** Absent when there are none. */
    readonly externalCas?: readonly ExternalCa[];
  };
  readonly encryption: { readonly autoLockManagers: boolean };
  readonly taskDefaults: { readonly logDriver?: LogDriver };
}

/** A server that signs node certificates, by cfssl's protocol. */
export interface ExternalCa {
  readonly url: string;
  /** The root for which it signs. Empty only in a request, for the root that issues certificates. */
  readonly caCertPem: string;
}

export function withExternalCas(spec: ClusterSpec, externalCas: readonly ExternalCa[]): ClusterSpec {
  const { externalCas: _, ...ca } = spec.ca;
  return { ...spec, ca: externalCas.length === 0 ? ca : { ...ca, externalCas } };
}

/** A root that an operator brings, as it was typed. Without a key, an external CA signs. */
export interface SigningCa {
  readonly certPem: string;
  readonly keyPem: string;
}

export interface LogDriver {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
}

/** What each node keeps of the logs of removed tasks. With 0 in either field, it keeps none. */
export interface LogRetention {
  readonly maxAgeMs: number;
  readonly maxBytes: number;
}

/** The root that replaces the present one as soon as every node has a certificate from it. */
export interface RootRotation {
  readonly certPem: string;
  readonly keyPem: string;
  /** The name and key of the new root, signed by the present root. */
  readonly crossSignedPem: string;
}

export interface RootCa {
  readonly certPem: string;
  /** PKCS#8 PEM of the root key; only managers ever hold a Cluster object. Empty: an external CA has it. */
  readonly keyPem: string;
  /** `sha256:<hex>` of the root certificate's PEM, the digest that join tokens carry. */
  readonly digest: string;
  readonly joinTokens: { readonly worker: string; readonly manager: string };
  readonly rotation?: RootRotation;
}

/**
 * What every node should trust now, PEM. The last certificate names the issuer of node certificates. The cross-signed
 * certificate stands for the new root, so no two rotations have the same text.
 */
export function trustedRoots({ certPem, rotation }: RootCa): string {
  return certPem + (rotation?.crossSignedPem ?? '');
}

/** A certificate that is refused although it has not expired: its node was removed. */
export interface RevokedNode {
  readonly nodeId: Id;
  /** When the last certificate of the node has expired and the entry can be forgotten. */
  readonly expiresAt: number;
}

const revokedIds = memo((revoked: readonly RevokedNode[]) => new Set(revoked.map(({ nodeId }) => nodeId)));

/** Managers ask this for every call and every open connection, and the list may have thousands of entries. */
export function isRevoked(cluster: Pick<Cluster, 'revoked'> | undefined, nodeId: Id): boolean {
  return cluster !== undefined && revokedIds(cluster.revoked).has(nodeId);
}

export interface Cluster {
  readonly id: Id;
  readonly meta: Meta;
  readonly spec: ClusterSpec;
  readonly rootCa: RootCa;
  readonly revoked: readonly RevokedNode[];
  /**
   * An overlay network without a subnet of its own gets one from these CIDRs, with the prefix length `subnetSize`.
   */
  readonly defaultAddressPool: readonly string[];
  readonly subnetSize: number;
  /** UDP port of VXLAN; fixed at `swarm init`. */
  readonly dataPathPort: number;
  /** `SWMKEY-1-…`. It seals the managers' keys, and only managers have it. Empty without autolock. */
  readonly unlockKey: string;
  /**
   * The keys of encrypted networks; absent before the first one. Other nodes get them only in the views of such
   * networks.
   */
  readonly networkKeys?: NetworkKeyring;
  /** Log entries and snapshots may have tasks in the form `Sibling`, which releases before 1.0.0 cannot read. */
  readonly hasCompactLog?: true;
  /** With passwords, so no answer of the API has it. */
  readonly backups?: ClusterBackups;
  /** No answer has them. */
  readonly acmeKeys?: AcmeKeys;
  /** Absent when there are none. */
  readonly lostNodes?: readonly LostNode[];
}

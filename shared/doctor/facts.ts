// What a node reports about itself to the doctor. A node sends facts and never advice, so that a captured worker cannot put
// a command before the operator. Readers ignore what they do not know, because releases may differ.
import { Fields } from '../json_fields.ts';
import { beginningOf } from '../text.ts';
import { HOST_PARTS, type HostPart } from './host_parts.ts';

/** Longest list, and longest text, in the facts of one node. */
export const MAX_FACTS = 200;
const MAX_FACT_LENGTH = 400;
export const MAX_DATA_DISKS = 50;
const DISK_KINDS = ['plain', 'mirrored', 'limit'] as const;
const CERTIFICATE_KINDS = ['node', 'root', 'api'] as const;

const SSH_PROBLEMS = ['no-account', 'foreign-account', 'cannot-write', 'cannot-run'] as const;

/** Why the keys of grants cannot log in on a manager. */
export type SshProblem = (typeof SSH_PROBLEMS)[number];

export interface CertificateLife {
  readonly kind: (typeof CERTIFICATE_KINDS)[number];
  readonly notBefore: number;
  readonly notAfter: number;
}

export interface SilentPeer {
  readonly nodeId: string;
  /** `tcp`: a manager's port. `udp`: the tunnel. `esp`: the encrypted tunnel, which has no port. */
  readonly protocol: 'tcp' | 'udp' | 'esp';
  readonly port: number;
  readonly address: string;
}

/** Keys of dockerd's settings file. */
export interface DockerSettings {
  /** skeind has these keys, but nobody gave them to it. */
  readonly unset: readonly string[];
  /** skeind has no such keys. */
  readonly unknown: readonly string[];
}

/** The last requests that an entry node has had for a service. */
export interface SiteAnswers {
  readonly service: string;
  readonly answers: number;
  /** Those with a status of 5xx. */
  readonly errors: number;
}

export interface DiskSpace {
  readonly bytes: number;
  readonly freeBytes: number;
  readonly inodes: number;
  readonly freeInodes: number;
}

/** What a node knows of a disk beside its space. Releases before 1.3.0 send none of it. */
export interface DiskUse {
  /** Where it is mounted. */
  readonly path: string;
  /** Names of the volumes and bound folders on it. */
  readonly data: readonly string[];
  /** What skein's state and that data take. Only of a disk that is short, and in the unit of which it is short. */
  readonly taken?: { readonly unit: 'bytes' | 'inodes'; readonly amount: number };
}

/** A file system with data, other than that of `--root`. */
export interface DataDisk extends DiskUse {
  /** `limit`: not a file system, but the size limit of one volume. */
  readonly kind: (typeof DISK_KINDS)[number];
  /** Absent: it does not answer. */
  readonly space?: DiskSpace;
}

export interface NodeFacts {
  /** By the node's clock, epoch ms. */
  readonly beganAt: number;
  readonly endedAt: number;
  /** Of the file system with skeind's `--root`. */
  readonly disk: DiskSpace;
  readonly diskUse?: DiskUse;
  readonly dataDisks?: readonly DataDisk[];
  readonly missingParts: readonly HostPart[];
  readonly certificates: readonly CertificateLife[];
  readonly silentPeers: readonly SilentPeer[];
  /** Other problems, in the words of `network check`. */
  readonly networkProblems: readonly string[];
  /** Limits of its networks that are no fault. */
  readonly networkNotes: readonly string[];
  /** One of `networkProblems` explains why no tunnel reaches the node. */
  readonly isCutOff: boolean;
  /** Positions in the list of images that the node was asked about. */
  readonly missingImages: readonly number[];
  readonly dockerSettings?: DockerSettings;
  readonly sshProblem?: SshProblem | undefined;
  /** Why this manager could not run the hook of `--acme-dns`. */
  readonly dnsHookProblem?: string;
  /** Its manager stays off, because its raft log does not fit the leader's. */
  readonly isManagerBehind?: true;
  /** Of the services with recent requests, the worst first. */
  readonly siteAnswers?: readonly SiteAnswers[];
}

/** @throws SkeinError `bad-field` */
export function readNodeFacts(json: unknown): NodeFacts {
  const fields = json instanceof Fields ? json : new Fields(json, 'NodeFacts');
  const parts = fields.strings('missingParts');
  const certificates = fields.objects('certificates');
  const keys = (name: string) => fields.section('dockerSettings').strings(name).slice(0, MAX_FACTS).map(text);
  return {
    beganAt: fields.unsigned('beganAt'),
    endedAt: fields.unsigned('endedAt'),
    disk: readSpace(fields.section('disk')),
    ...(fields.has('diskUse') && { diskUse: readUse(fields.section('diskUse')) }),
    ...(fields.has('dataDisks') && {
      dataDisks: fields.objects('dataDisks').slice(0, MAX_DATA_DISKS).map(readDataDisk),
    }),
    missingParts: HOST_PARTS.filter((part) => parts.includes(part)),
    certificates: CERTIFICATE_KINDS.flatMap((kind) => {
      const life = certificates.find((one) => one.string('kind') === kind);
      return life === undefined
        ? []
        : [{ kind, notBefore: life.number('notBefore'), notAfter: life.number('notAfter') }];
    }),
    silentPeers: fields
      .objects('silentPeers')
      .slice(0, MAX_FACTS)
      .map((peer) => ({
        nodeId: text(peer.string('nodeId')),
        protocol: peer.word('protocol', ['tcp', 'udp', 'esp']),
        port: peer.unsigned('port'),
        address: text(peer.string('address')),
      })),
    networkProblems: fields.strings('networkProblems').slice(0, MAX_FACTS).map(text),
    networkNotes: fields.strings('networkNotes').slice(0, MAX_FACTS).map(text),
    isCutOff: fields.boolean('isCutOff'),
    ...(fields.has('dockerSettings') && {
      dockerSettings: { unset: keys('unset'), unknown: keys('unknown') },
    }),
    sshProblem: SSH_PROBLEMS.find((one) => one === fields.string('sshProblem')),
    ...(fields.has('dnsHookProblem') && { dnsHookProblem: text(fields.string('dnsHookProblem')) }),
    ...(fields.boolean('isManagerBehind') && { isManagerBehind: true }),
    ...(fields.has('siteAnswers') && {
      siteAnswers: fields
        .objects('siteAnswers')
        .slice(0, MAX_FACTS)
        .map((one) => ({
          service: text(one.string('service')),
          answers: one.unsigned('answers'),
          errors: one.unsigned('errors'),
        })),
    }),
    missingImages: fields.numbers('missingImages').slice(0, MAX_FACTS),
  };
}

function text(value: string): string {
  return beginningOf(value, MAX_FACT_LENGTH);
}

function readSpace(space: Fields): DiskSpace {
  return {
    bytes: space.float('bytes'),
    freeBytes: space.float('freeBytes'),
    inodes: space.float('inodes'),
    freeInodes: space.float('freeInodes'),
  };
}

function readUse(use: Fields): DiskUse {
  const taken = use.section('taken');
  const unit = taken.string('unit') === 'inodes' ? 'inodes' : 'bytes';
  return {
    path: text(use.string('path')),
    data: use.strings('data').slice(0, MAX_FACTS).map(text),
    ...(use.has('taken') && { taken: { unit, amount: taken.float('amount') } }),
  };
}

function readDataDisk(disk: Fields): DataDisk {
  return {
    ...readUse(disk),
    kind: DISK_KINDS.find((kind) => kind === disk.string('kind')) ?? 'plain',
    ...(disk.has('space') && { space: readSpace(disk.section('space')) }),
  };
}

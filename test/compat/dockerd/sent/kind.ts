// The shape of the samples in this folder. Together, those of one kind of object set every field that a client may send.
import type { Json } from '../player.ts';

export interface Kind {
  /** The definitions of Docker's API that the body has, by the start of their paths. */
  readonly described: Readonly<Record<string, string>>;
  /** Fields of those definitions that only answers have. */
  readonly answered?: RegExp;
  /** Fields that no engine shows again. */
  readonly hidden?: RegExp;
  /** Each is accepted, and all of it comes back. */
  readonly taken: readonly Json[];
  /** Each has a field that is refused or warned of: its name, a body, and the answer's words if they are not that name. */
  readonly named: readonly (readonly [field: string, body: Json, words?: string])[];
  /** Where objects are made, or the one object that is updated. */
  readonly path: string;
  readonly isUpdated?: boolean;
  /** Puts the answer of `inspect` into the form of the request. */
  readonly asBody: (inspected: Json) => Json;
}

/** What the samples refer to. */
export interface Ids {
  readonly node: string;
  readonly secret: string;
  readonly config: string;
  readonly overlay: string;
}

export const LABELS = { tier: 'front' };

export const HEALTHCHECK = {
  Test: ['CMD', 'true'],
  Interval: 2e9,
  Timeout: 3e9,
  Retries: 4,
  StartPeriod: 5e9,
  StartInterval: 6e9,
};

export const MOUNTS = [
  {
    Type: 'bind',
    Source: '/tmp',
    Target: '/bound',
    ReadOnly: true,
    Consistency: 'cached',
    BindOptions: {
      Propagation: 'rprivate',
      NonRecursive: true,
      CreateMountpoint: true,
      ReadOnlyNonRecursive: true,
    },
  },
  {
    Type: 'bind',
    Source: '/tmp',
    Target: '/forced',
    ReadOnly: true,
    BindOptions: { ReadOnlyForceRecursive: true },
  },
  {
    Type: 'volume',
    Source: 'kept',
    Target: '/kept',
    VolumeOptions: {
      NoCopy: true,
      Labels: LABELS,
      DriverConfig: { Name: 'local', Options: { type: 'tmpfs', device: 'tmpfs' } },
      Subpath: 'sub',
    },
  },
  { Type: 'volume', Target: '/unnamed' },
  { Type: 'tmpfs', Target: '/memory', TmpfsOptions: { SizeBytes: 1_048_576, Mode: 0o700 } },
];

export const TMPFS_WITH_OPTIONS = { Type: 'tmpfs', Target: '/t', TmpfsOptions: { Options: [['exec']] } };

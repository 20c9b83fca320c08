// What happened in one history, in numbers. Tests use them to see that histories contain what they are meant to test.

export interface Stats {
  readonly events: number;
  readonly virtualMs: number;
  readonly restMs: number;
  readonly elections: number;
  readonly commits: number;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly torn: number;
  /** Snapshots that arrived at another manager, and those that broke off. */
  readonly snapshots: number;
  readonly broken: number;
  readonly managers: number;
  readonly workers: number;
  /** Plain containers that got addresses on a network of the cluster, and those that did not. */
  readonly attached: number;
  readonly unattached: number;
  /** Machines that were lost for good and replaced. */
  readonly replaced: number;
  readonly completedRuns: number;
  readonly scheduledRuns: number;
  readonly moves: number;
  readonly rebalances: number;
  /** Updates that took new versions of a secret or config, and old versions that were removed. */
  readonly versionRolls: number;
  readonly prunedVersions: number;
}

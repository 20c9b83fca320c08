// A volume of this node, as callers see it.
import type { Labels } from '../../shared/model/meta.ts';
import type { VolumeOptions } from '../../shared/model/volumes/volume_options.ts';
import type { DataNote } from './marks/api.ts';

/** Marks a volume that is removed with its container. */
export const ANONYMOUS_LABEL = 'com.docker.volume.anonymous';

export interface LocalVolume {
  readonly name: string;
  /** `local`, or the name of a plugin. */
  readonly driver: string;
  /** Directory of its files. If the volume has its own file system, that is only mounted while a container uses it. */
  readonly mountpoint: string;
  readonly labels: Labels;
  readonly options: VolumeOptions;
  /** Epoch ms. */
  readonly createdAt: number;
  /** When a container last started or stopped using it, epoch ms. */
  readonly usedAt: number;
  /** Number of its project quota. Absent without a size limit. */
  readonly project?: number;
  /** Id of the move that brought it here. */
  readonly arrivedBy?: string;
  /** Has its mark, if it is or was a home. */
  readonly note?: DataNote;
  /** A service has written it, although it has no mark. */
  readonly isWritten?: true;
  /** Its plugin has listed it, and nobody has asked this node for it. */
  readonly isFound?: true;
  /** Id of the mirror on whose disk its files are. They are at the mountpoint only while this node is the home. */
  readonly mirror?: string;
}

export interface CreateVolume {
  readonly name: string;
  /** Absent or empty: the driver that has a volume of this name, else `local`. */
  readonly driver?: string;
  readonly labels: Labels;
  readonly options: VolumeOptions;
}

/** A container that still ran after a restart of skeind, with the directories of this node that it sees. */
export interface VolumeUser {
  readonly id: string;
  readonly sources: readonly string[];
}

export interface PrunedVolumes {
  readonly names: readonly string[];
  readonly reclaimedBytes: number;
  /** Unused volumes that stay, because they have the data of a service. */
  readonly kept: readonly string[];
}

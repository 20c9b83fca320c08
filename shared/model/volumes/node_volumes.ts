// What a node reports about the volumes that have their data there. Managers keep it in memory, to place replicas
// where their data is.
import type { Storage } from './storage.ts';

/** A node reports at most this many volumes, those used last. The services of one node have far fewer. */
export const MAX_TOLD_VOLUMES = 1_000;
/** Longest name of a volume, as Docker has it. */
export const MAX_VOLUME_NAME = 255;

export interface NodeVolume {
  /** Of a volume, or the path of a folder that a task writes. */
  readonly name: string;
  /** Absent: local. */
  readonly storage?: Exclude<Storage, 'local'>;
  /** The plugin that has it. */
  readonly plugin?: string;
  /** Of the options with which this node has created the plugin's volume. */
  readonly optionsDigest?: string;
  /** Epoch ms by the node's clock. */
  readonly createdAt: number;
  /** When a container last began or stopped using it. */
  readonly usedAt: number;
  /** Whether a server has run beside its own file there. Absent: the node cannot tell. Nodes of 1.2.0 go by the file alone. */
  readonly isDatabase?: boolean;
  /** Absent: the node has not looked, or is older than 1.3.0. */
  readonly hasFiles?: boolean;
  /** The service that last ran that server. */
  readonly server?: string;
  /** A task has mounted it for its image, and the task's spec does not name it. */
  readonly unlisted?: { readonly taskId: string; readonly target: string };
}

/** Undefined if the node does not say. A node of 1.2.0 says whether data is a database only if it has files. */
export function hasFiles(told: NodeVolume | undefined): boolean | undefined {
  return told?.hasFiles ?? (told?.isDatabase === undefined ? undefined : true);
}

/** What a node has at a path that the leader asked for. A node with the feature `data-rules` also takes the name of a volume. */
export interface PathFinding {
  readonly path: string;
  readonly exists: boolean;
  /** Identifies a local folder that has entries; else empty. Nodes that share a machine may see the same one. */
  readonly dataId: string;
  /** A local folder without entries, such as a bind leaves behind. Nodes of 1.1.0 never say so. */
  readonly isEmptyFolder?: true;
}

/** Paths for which the leader awaits answers at one time. */
export const MAX_OPEN_PATHS = 32;

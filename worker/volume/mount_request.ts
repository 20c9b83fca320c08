// The messages between skeind and its mount process, one line of JSON each way.
import type { VolumeFileSystem } from '../../shared/model/volumes/volume_options.ts';
import type { MountFailure } from './errors.ts';

export type MountRequest =
  /** Mounts the file system if it is not mounted yet, and checks that it answers. */
  | {
      readonly action: 'mount';
      readonly parent: number;
      readonly target: string;
      readonly fileSystem: VolumeFileSystem;
    }
  | { readonly action: 'unmount'; readonly parent: number; readonly target: string };

export type MountAnswer = { readonly kind: 'done' } | ({ readonly kind: 'failed' } & MountFailure);

// Describes a container for the guard and the watch of databases. Pure.
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { SHARED_WRITES_LABEL, WAIT_LABEL } from '../../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import { hasOnlyFlags, startedKind } from '../../../shared/server_command.ts';
import { labelFlag } from '../../../shared/task_data.ts';
import type { Writer } from './api.ts';

export interface ContainerFacts extends Pick<Writer, 'id' | 'name' | 'task'> {
  readonly spec: ContainerSpec;
  readonly image: {
    readonly id: string;
    readonly cmd: readonly string[];
    readonly volumes: readonly string[];
  };
  /** The whole command line, with the image's parts. */
  readonly words: readonly string[];
  readonly mounts: readonly {
    readonly source: string;
    readonly target: string;
    readonly readOnly: boolean;
  }[];
}

/** Undefined if the container writes no mount. */
export function describeWriter(facts: ContainerFacts): Writer | undefined {
  const { id, name, task, spec, image, words } = facts;
  const written = facts.mounts.filter(({ readOnly }) => !readOnly);
  const folders = written.map(({ source, target }) => {
    const isHere = (path: string) => cleanTarget(path) === cleanTarget(target);
    const asked = spec.mounts.find((mount) => isHere(mount.target));
    const flag = (label: string) => labelFlag(label, asked?.volume?.labels, task?.labels, spec.labels);
    return {
      source: cleanTarget(source),
      target,
      isForData: written.length === 1 || image.volumes.some(isHere),
      isShared: flag(SHARED_WRITES_LABEL) === true,
      isCache: flag(WAIT_LABEL) === false,
    };
  });
  const program = { image: spec.image, imageId: image.id, words };
  const kind = startedKind(hasOnlyFlags(words) ? [...image.cmd, ...words] : words);
  const entrypointWords = spec.args.length === 0 ? 0 : words.length - spec.args.length;
  return folders.length === 0 ? undefined : { id, name, task, program, entrypointWords, kind, folders };
}

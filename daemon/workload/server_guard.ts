// One database, one server, for what the managers cannot see: plain containers, and the commands that images run. It
// compares a container that is about to start with those of this node. Two plain containers are left alone, as in Docker.
import { stat } from 'node:fs/promises';
import { SkeinError } from '../../shared/errors.ts';
import { parseNameIfValid } from '../../shared/image_reference.ts';
import type { ContainerSpec } from '../../shared/model/container.ts';
import type { Id } from '../../shared/model/meta.ts';
import { same } from '../../shared/model/same.ts';
import type { ContainerTask } from '../../shared/model/task.ts';
import { SHARED_WRITES_LABEL } from '../../shared/model/volumes/volume.ts';
import { cleanTarget } from '../../shared/mount_target.ts';
import { isQuestion, programOf, runsDefault, serverKind } from '../../shared/server_command.ts';
import { labelFlag } from '../../shared/task_data.ts';
import type { LocalImage } from '../../worker/image/api.ts';
import type { ContainerInfo, HostMount } from '../../worker/runtime/api.ts';
import { commandOf } from '../../worker/runtime/spec/config_json.ts';
import { lookAt } from '../../worker/volume/databases.ts';

/** Many images of tools run one of these, unless they get a command. */
const SHELL = /^(?:ba|a|da|z)?sh$/;

type Image = Pick<LocalImage, 'id' | 'config'>;

export interface ServerGuardDependencies {
  readonly containers: () => readonly Pick<ContainerInfo, 'id' | 'phase' | 'mounts'>[];
  readonly image: (id: Id) => Image | undefined;
  readonly task: (id: Id) => ContainerTask | undefined;
  readonly plain: (
    id: Id,
  ) => { readonly name: string; readonly config: { readonly spec: ContainerSpec } } | undefined;
}

interface Writer {
  /** Of its service, if it is a task. */
  readonly name: string;
  readonly task: ContainerTask | undefined;
  readonly spec: ContainerSpec;
  readonly image: Image;
  /** The whole command line, with the image's parts. */
  readonly words: readonly string[];
  /** Those that it writes, and that no label shares. */
  readonly mounts: readonly HostMount[];
}

/** @throws SkeinError `data-in-use` */
export async function guardServers(
  on: ServerGuardDependencies,
  id: Id,
  mounts: readonly HostMount[],
): Promise<void> {
  const mine = writerOf(on, id, mounts);
  if (mine === undefined) {
    return;
  }
  for (const container of on.containers()) {
    // A task that is ready starts without another check.
    const isUp = container.phase === 'running' || (container.phase === 'created' && on.task(container.id));
    const other = isUp && container.id !== id ? writerOf(on, container.id, container.mounts) : undefined;
    const shared = other && areServers(mine, other) ? await sharedDatabase(mine, other) : undefined;
    if (other !== undefined && shared !== undefined) {
      const stop = other.task ? `skein service scale ${other.name}=0` : `skein stop ${other.name}`;
      const way = other.task?.slot === 0 ? 'Remove the first' : `Stop the first with \`${stop}\``;
      throw new SkeinError(
        'conflict',
        'data-in-use',
        `${shared.target} is the database of ${other.name}, and this container would be a second server for it. ${way}. If it is no second server, mount the data read-only or set the label ${SHARED_WRITES_LABEL}=true`,
      );
    }
  }
}

function writerOf(on: ServerGuardDependencies, id: Id, all: readonly HostMount[]): Writer | undefined {
  const task = on.task(id);
  const plain = on.plain(id);
  const name = task?.serviceName ?? plain?.name;
  const spec = task?.spec.container ?? plain?.config.spec;
  const image = all.length === 0 ? undefined : on.image(id);
  if (name === undefined || spec === undefined || image === undefined) {
    return undefined;
  }
  const mounts = all.filter(({ readOnly, target }) => {
    const asked = spec.mounts.find((mount) => cleanTarget(mount.target) === cleanTarget(target));
    return !readOnly && !labelFlag(SHARED_WRITES_LABEL, asked?.volume?.labels, task?.labels, spec.labels);
  });
  const words = commandOf({ spec, image: image.config });
  return mounts.length === 0 ? undefined : { name, task, spec, image, words, mounts };
}

function areServers(a: Writer, b: Writer): boolean {
  const isSameImage = a.image.id === b.image.id || repositoryOf(a) === repositoryOf(b);
  const isSameKind = kindOf(a) !== undefined && kindOf(a) === kindOf(b);
  if (a.task !== undefined && b.task !== undefined) {
    // The managers judge the replicas of a service, and the services of an image.
    return a.task.serviceId !== b.task.serviceId && !isSameImage && isSameKind;
  }
  const isSameProgram = isSameImage && (same(a.words, b.words) || (mayServe(a) && mayServe(b)));
  return (a.task ?? b.task) !== undefined && (isSameKind || isSameProgram);
}

/** The entrypoints of the usual images hand flags to the image's own command. */
function kindOf({ words, image }: Writer): string | undefined {
  const hasOnlyFlags = programOf(words).startsWith('-') && !isQuestion(words);
  return serverKind(hasOnlyFlags ? image.config.cmd : words);
}

/** A service may begin with any script. A plain container or a job with a command of its own is a tool. */
function mayServe(writer: Writer): boolean {
  const { task, spec, words } = writer;
  const isService = task !== undefined && task.jobIteration === undefined;
  const isShell = words.length === 1 && SHELL.test(programOf(words));
  return isService || kindOf(writer) !== undefined || (runsDefault(spec) && !isShell);
}

function repositoryOf({ spec }: Writer): string {
  return parseNameIfValid(spec.image)?.path ?? spec.image;
}

async function sharedDatabase(mine: Writer, other: Writer): Promise<HostMount | undefined> {
  const theirs = await Promise.all(other.mounts.map(folderId));
  for (const mount of mine.mounts) {
    const id = await folderId(mount);
    if (id !== undefined && theirs.includes(id) && (await lookAt(mount.source)).isDatabase) {
      return mount;
    }
  }
  return undefined;
}

async function folderId({ source }: HostMount): Promise<string | undefined> {
  const found = await stat(source).catch(() => undefined);
  return found?.isDirectory() ? `${found.dev}:${found.ino}` : undefined;
}

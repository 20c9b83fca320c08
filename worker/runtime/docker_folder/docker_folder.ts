// Keeps the files by which monitoring tools know Docker's containers, in `<root>/docker`. Containers see that folder as
// /var/lib/docker. skein never reads these files, and a failure here never fails a container.
import { access, appendFile, mkdir, rm, symlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { poll } from '../../../shared/async/poll.ts';
import { errorMessage } from '../../../shared/errors.ts';
import { isContainerId, shownContainerId } from '../../../shared/ids.ts';
import { DEFAULT_LOG_DRIVER } from '../../../shared/logging/log_driver.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { DockerPaths } from '../host/docker_paths.ts';
import { entriesOf } from '../host/host_facts.ts';
import { type ForwardingDependencies, LogForwarding } from '../logs/forward/log_forwarding.ts';
import type { LogRoute } from '../logs/forward/log_forwarder.ts';
import type { ContainerState } from '../state/state_file.ts';
import { JsonLogFile } from './json_log_file.ts';
import { replaceSmallFile } from '../../kernel/files/small_file.ts';

const LOGS = 'containers';
const LAYERS = 'overlay2';
const LAYER_RECORDS = 'image/overlay2';
const MOUNTS = `${LAYER_RECORDS}/layerdb/mounts`;
/** The one layer that all containers name. It stays empty. */
const SHARED_LAYER = 'skein';
const MARK_TARGET = relative(`/${MOUNTS}`, `/${LAYERS}/${SHARED_LAYER}`);
const POSITION_FILE = 'copied';
/** Beside a log whose `LogPath` a client has seen. */
const ASKED_FILE = 'path-asked';
/** An inspection waits this long for a new copy. A long log is completed afterwards. */
const COPY_WAIT = { everyMs: 2, limitMs: 500 } as const;
/** Only dockerd writes these. */
const DOCKERD_FILES = ['engine-id', 'network/files/local-kv.db', `${LAYER_RECORDS}/repositories.json`];

export interface DockerFolderDependencies extends ForwardingDependencies {
  /** Absent: no files are kept. */
  readonly dockerPaths?: Pick<DockerPaths, 'showsLogs'>;
  readonly containers: () => readonly ContainerState[];
}

export class DockerFolder {
  readonly copies: LogForwarding;
  private readonly dependencies: DockerFolderDependencies;
  private readonly root: string;
  private readonly folder: string;
  private isOurs = false;
  /** Logs are copied only once a container mounts them, because each line is then written twice. */
  private hasReader = false;
  /** Containers whose log is copied in any case, because a client has seen its path. */
  private readonly asked = new Set<string>();

  constructor(dependencies: DockerFolderDependencies, { root }: { readonly root: string }) {
    this.dependencies = dependencies;
    this.root = root;
    this.folder = join(root, 'docker');
    this.copies = new LogForwarding(dependencies, (container) => this.routeOf(container));
  }

  /** Brings the folder in line with the adopted containers. */
  async start(): Promise<void> {
    const { dockerPaths, containers, filesOf } = this.dependencies;
    this.isOurs =
      dockerPaths !== undefined && !(await isOfDockerd(this.folder)) && !(await isOfDockerd(this.root));
    await this.try(() => this.makeSharedLayer());
    await this.try(async () => {
      const known = new Map(containers().map((container) => [shownContainerId(container.id), container]));
      const [marked, copied] = [
        new Set(await entriesOf(join(this.folder, MOUNTS))),
        await entriesOf(join(this.folder, LOGS)),
      ];
      for (const [id, container] of known) {
        await this.noteReader(container);
        await (marked.delete(id) ? undefined : this.mark(id));
      }
      for (const id of marked) {
        await this.unmark(id);
      }
      for (const id of copied) {
        const container = known.get(id);
        if (container !== undefined && (await entriesOf(filesOf(container).directory)).includes(ASKED_FILE)) {
          this.asked.add(container.id);
          this.copies.follow(container);
        }
        if (container !== undefined && (this.hasReader || this.asked.has(container.id))) {
          continue;
        }
        await (container && rm(join(filesOf(container).directory, POSITION_FILE), { force: true }));
        await this.delete(LOGS, id);
      }
      await Promise.all([this.linkFromRoot(LAYERS), this.linkFromRoot(LAYER_RECORDS)]);
    });
  }

  /** Must be called before the container runs. */
  async add(container: ContainerState): Promise<void> {
    await this.try(() =>
      Promise.all([this.mark(shownContainerId(container.id)), this.noteReader(container)]),
    );
  }

  /** The container's log as JSON lines. The first call begins the copy. Undefined if it has none. */
  async jsonLogPath(id: string): Promise<string | undefined> {
    const { clock, containers, filesOf } = this.dependencies;
    const container = containers().find((one) => one.id === id);
    if (!this.isOurs || container === undefined || !isJsonFile(container)) {
      return undefined;
    }
    const path = this.pathOf(shownContainerId(id));
    if (!this.asked.has(id) && container.phase !== 'creating') {
      this.asked.add(id);
      this.copies.follow(container);
      await this.try(async () => {
        await mkdir(dirname(path), { recursive: true, mode: 0o710 });
        await appendFile(path, '', { mode: 0o640 });
        await appendFile(join(filesOf(container).directory, ASKED_FILE), '');
        await poll({ clock, ...COPY_WAIT }, () => this.copies.hasCaughtUp(id) || undefined);
      });
    }
    return path;
  }

  async remove(id: string): Promise<void> {
    this.asked.delete(id);
    await this.try(() => Promise.all([this.copies.remove(id), this.unmark(shownContainerId(id))]));
  }

  /** cAdvisor reads the name of the writable layer from `mount-id`, and finds the container's disk by the folder `diff`. */
  private async makeSharedLayer(): Promise<void> {
    const layer = join(this.folder, LAYERS, SHARED_LAYER);
    for (const folder of [join(layer, 'diff'), join(this.folder, MOUNTS)]) {
      await mkdir(folder, { recursive: true, mode: 0o710 });
    }
    await replaceSmallFile(join(layer, 'mount-id'), SHARED_LAYER);
  }

  private async mark(id: string): Promise<void> {
    await ensureLink(MARK_TARGET, join(this.folder, MOUNTS, id));
  }

  /** Releases before 1.0.0 made two folders for each container. */
  private async unmark(id: string): Promise<void> {
    await Promise.all([this.delete(LAYERS, id), this.delete(MOUNTS, id)]);
  }

  /** cAdvisor looks below `DockerRootDir` of the API's info, which is skeind's root. */
  private async linkFromRoot(path: string): Promise<void> {
    const [link, target] = [join(this.root, path), join(this.folder, path)];
    await Promise.all([dirname(link), target].map((one) => mkdir(one, { recursive: true, mode: 0o710 })));
    await ensureLink(relative(dirname(link), target), link);
  }

  private async noteReader({ mounts }: ContainerState): Promise<void> {
    const { dockerPaths, containers } = this.dependencies;
    if (!this.hasReader && (await dockerPaths?.showsLogs(mounts))) {
      this.hasReader = true;
      for (const container of containers().filter(({ phase }) => phase !== 'creating')) {
        this.copies.follow(container);
      }
    }
  }

  private pathOf(id: string): string {
    return join(this.folder, LOGS, id, `${id}-json.log`);
  }

  private routeOf(container: ContainerState): LogRoute | undefined {
    const { id: runtimeId, log, logDetails = '' } = container;
    if (!(this.hasReader || this.asked.has(runtimeId)) || !isJsonFile(container)) {
      return undefined;
    }
    const id = shownContainerId(runtimeId);
    const path = this.pathOf(id);
    return {
      positionFile: POSITION_FILE,
      openSink: async () => new JsonLogFile({ path, maxBytes: log.fileBytes, details: logDetails }),
      discard: () => this.try(() => this.delete(LOGS, id)),
    };
  }

  /** Leaves all that is not named like a container, because shippers keep their own files beside the logs. */
  private async delete(parent: string, id: string): Promise<void> {
    if (isContainerId(id)) {
      await rm(join(this.folder, parent, id), { recursive: true, force: true });
    }
  }

  private async try(work: () => Promise<unknown>): Promise<void> {
    if (this.isOurs) {
      await work().catch((error: unknown) =>
        this.dependencies.log.warn(
          { error: errorMessage(error) },
          "cannot keep the files for Docker's monitoring tools",
        ),
      );
    }
  }
}

function isJsonFile({ log, logDriver }: ContainerState): boolean {
  return log.maxFiles > 0 && (logDriver?.name || DEFAULT_LOG_DRIVER) === DEFAULT_LOG_DRIVER;
}

async function ensureLink(target: string, link: string): Promise<void> {
  await symlink(target, link).catch((error: unknown) =>
    hasErrno(error, 'EEXIST') ? undefined : Promise.reject(error),
  );
}

async function isOfDockerd(directory: string): Promise<boolean> {
  const found = await Promise.allSettled(DOCKERD_FILES.map((name) => access(join(directory, name))));
  return found.some(({ status }) => status === 'fulfilled');
}

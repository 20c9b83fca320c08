// The ways by which other programs learn of containers without the API: log servers, and the files in Docker's folder. The
// runtime reports each container's life here.
import type { Startable } from '../../shared/lifecycle.ts';
import { DockerFolder, type DockerFolderDependencies } from './docker_folder/docker_folder.ts';
import { LogForwarding } from './logs/forward/log_forwarding.ts';
import { serverRoute } from './logs/forward/server_route.ts';
import type { ContainerState } from './state/state_file.ts';

export class Outlets implements Startable {
  private readonly dependencies: DockerFolderDependencies;
  private readonly servers: LogForwarding;
  private readonly folder: DockerFolder;

  constructor(dependencies: DockerFolderDependencies, options: { readonly root: string }) {
    this.dependencies = dependencies;
    this.servers = new LogForwarding(dependencies, ({ logOrigin }) => serverRoute(dependencies, logOrigin));
    this.folder = new DockerFolder(dependencies, options);
  }

  /** Must be called after the containers were adopted. */
  async start(): Promise<void> {
    for (const container of this.dependencies.containers()) {
      this.servers.follow(container);
    }
    await this.folder.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.servers.stop(), this.folder.copies.stop()]);
  }

  async created(container: ContainerState): Promise<void> {
    this.follow(container);
    await this.folder.add(container);
  }

  ended(container: ContainerState): void {
    this.follow({ ...container, phase: 'exited' });
  }

  /** Must be called before the container's log is deleted. */
  async remove(id: string): Promise<void> {
    await Promise.all([this.servers.remove(id), this.folder.remove(id)]);
  }

  jsonLogPath(id: string): Promise<string | undefined> {
    return this.folder.jsonLogPath(id);
  }

  warnings(): readonly string[] {
    return [...this.servers.warnings(), ...this.folder.copies.warnings()];
  }

  private follow(container: ContainerState): void {
    this.servers.follow(container);
    this.folder.copies.follow(container);
  }
}

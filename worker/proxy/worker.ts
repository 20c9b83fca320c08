// The HAProxy worker that takes new requests. Its state is read from the process itself, and then follows each confirmed
// command. After an error the state is unknown, so the caller must read it anew.
import type { CommandSocket } from './command_socket.ts';
import { acmeEntries, backendName, configVersion, FILE, type Layout } from './config.ts';
import type { ProxyFiles } from './files.ts';
import { LoadedCertificates } from './loaded_certificates.ts';
import { LoadedMap } from './loaded_map.ts';
import { LoadedServers } from './loaded_servers.ts';
import type { Wanted } from './wanted.ts';

export class Worker {
  readonly servers: LoadedServers;
  readonly certificates: LoadedCertificates;
  private readonly socket: CommandSocket;
  private readonly routes: LoadedMap;
  private readonly owners: LoadedMap;
  private readonly acme: LoadedMap;
  private backendCount = 0;
  private info = '';

  private constructor(socket: CommandSocket, files: ProxyFiles) {
    this.socket = socket;
    this.servers = new LoadedServers(socket);
    this.certificates = new LoadedCertificates(socket, files);
    this.routes = new LoadedMap(socket, FILE.routes);
    this.owners = new LoadedMap(socket, FILE.owners);
    this.acme = new LoadedMap(socket, FILE.acme);
  }

  static async read(socket: CommandSocket, files: ProxyFiles): Promise<Worker> {
    const worker = new Worker(socket, files);
    worker.info = await socket.ask('show info');
    worker.backendCount = (await socket.ask('show backend')).match(/^b\d+$/gm)?.length ?? 0;
    for (const part of [worker.servers, worker.certificates, worker.routes, worker.owners, worker.acme]) {
      await part.read();
    }
    return worker;
  }

  get layout(): Layout {
    return {
      backendCount: this.backendCount,
      owners: this.owners.entries,
      certificates: this.certificates.names,
    };
  }

  /** False after a reload by somebody else. */
  async isCurrent(): Promise<boolean> {
    const pidOf = (info: string) => /^Pid: (\d+)$/m.exec(info)?.[1];
    return pidOf(await this.socket.ask('show info')) === pidOf(this.info);
  }

  /** Whether commands are enough. None adds a backend or changes a rule. */
  canServe(wanted: Wanted): boolean {
    const spare = this.backendCount - this.owners.entries.size;
    return this.newOwners(wanted).length <= spare && this.info.includes(configVersion());
  }

  /** In this order, a route has its certificate and replicas at every moment. */
  async change(wanted: Wanted): Promise<void> {
    const owners = this.owners.entries;
    await this.acme.change(acmeEntries(wanted));
    await this.certificates.change(wanted.certificates);
    for (const owner of this.newOwners(wanted)) {
      await this.owners.set(owner, backendName(owners.size));
    }
    const serversOf = (owner: string) => wanted.backends.get(owner)?.servers;
    const changed = [...owners].filter(([owner, backend]) => !this.servers.has(backend, serversOf(owner)));
    for (const [owner, backend] of changed) {
      await this.servers.admit(backend, serversOf(owner));
    }
    await this.routes.change(wanted.routes, (owner) => owners.get(owner) ?? '');
    for (const [owner, backend] of changed) {
      await this.servers.retireOthers(backend, serversOf(owner));
    }
  }

  private newOwners({ backends }: Wanted): readonly string[] {
    return [...backends.keys()].filter((owner) => !this.owners.entries.has(owner));
  }
}

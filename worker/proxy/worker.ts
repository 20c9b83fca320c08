// The HAProxy worker that takes new requests. Its state is read from the process itself, and then follows each confirmed
// command. After an error the state is unknown, so the caller must read it anew.
import type { CommandSocket } from './command_socket.ts';
import { configVersion, type Layout, mapEntries, routeEntries } from './config.ts';
import type { ProxyFiles } from './files.ts';
import { LoadedCertificates } from './loaded_certificates.ts';
import { LoadedMap } from './loaded_map.ts';
import { LoadedServers } from './loaded_servers.ts';
import { backendName, FILE, MAP, type MapFile } from './names.ts';
import type { Wanted } from './wanted.ts';

/** With an old state of these, a start from the files could let a stranger in. */
const GUARD_MAPS: ReadonlySet<MapFile> = new Set([MAP.front, MAP.logins, MAP.allowed, MAP.guarded]);

export class Worker {
  readonly servers: LoadedServers;
  readonly certificates: LoadedCertificates;
  private readonly socket: CommandSocket;
  private readonly routes: LoadedMap;
  private readonly owners: LoadedMap;
  private readonly pages: LoadedMap;
  private readonly headerNames: LoadedMap;
  private readonly maps: ReadonlyMap<MapFile, LoadedMap>;
  private backendCount = 0;
  private info = '';

  private constructor(socket: CommandSocket, files: ProxyFiles) {
    this.socket = socket;
    this.servers = new LoadedServers(socket);
    this.certificates = new LoadedCertificates(socket, files);
    const outdate = () => files.outdate();
    this.routes = new LoadedMap(socket, FILE.routes, outdate);
    this.owners = new LoadedMap(socket, FILE.owners);
    this.pages = new LoadedMap(socket, FILE.pages);
    this.headerNames = new LoadedMap(socket, FILE.headerNames);
    this.maps = new Map(
      Object.values(MAP).map((file) => [
        file,
        new LoadedMap(socket, file, GUARD_MAPS.has(file) ? outdate : undefined),
      ]),
    );
  }

  static async read(socket: CommandSocket, files: ProxyFiles): Promise<Worker> {
    const worker = new Worker(socket, files);
    worker.info = await socket.ask('show info');
    worker.backendCount = (await socket.ask('show backend')).match(/^b\d+$/gm)?.length ?? 0;
    const { servers, certificates, routes, owners, pages, headerNames, maps } = worker;
    for (const part of [servers, certificates, routes, owners, pages, headerNames, ...maps.values()]) {
      await part.read();
    }
    return worker;
  }

  get layout(): Layout {
    return {
      backendCount: this.backendCount,
      owners: this.owners.entries,
      certificates: this.certificates.names,
      headerNames: this.headerNames.entries,
    };
  }

  get pid(): number {
    return pidOf(this.info);
  }

  /** False after a reload by somebody else. */
  async isCurrent(): Promise<boolean> {
    return pidOf(await this.socket.ask('show info')) === this.pid;
  }

  /** Whether commands are enough. None adds a backend, a page or the name of a header. */
  canServe(wanted: Wanted): boolean {
    const spare = this.backendCount - this.owners.entries.size;
    const hasHeaders = [...wanted.headerNames.keys()].every((key) => this.headerNames.entries.has(key));
    const hasPages = [...wanted.backends].every(
      ([owner, { page }]) => this.pages.entries.get(owner) === page?.file,
    );
    return (
      this.newOwners(wanted).length <= spare && hasHeaders && hasPages && this.info.includes(configVersion())
    );
  }

  /** In this order, a route has its certificate, its replicas and its guards at every moment. */
  async change(wanted: Wanted): Promise<void> {
    const owners = this.owners.entries;
    await this.certificates.change(wanted.certificates);
    for (const owner of this.newOwners(wanted)) {
      await this.owners.set(owner, backendName(owners.size));
    }
    const maps = mapEntries(wanted, owners);
    for (const [file, entries] of maps) {
      await this.maps.get(file)?.setAll(entries);
    }
    const guarded = routeEntries(
      [...wanted.routes].filter(([, route]) => route.isGuarded),
      owners,
    );
    const backendOf = (value = '') => value.split('|', 1)[0];
    const staying = [...guarded].filter(
      ([key, value]) => backendOf(this.routes.entries.get(key)) === backendOf(value),
    );
    await this.routes.setAll(new Map(staying));

    const serversOf = (owner: string) => wanted.backends.get(owner)?.servers;
    const changed = [...owners].filter(([owner, backend]) => !this.servers.has(backend, serversOf(owner)));
    for (const [owner, backend] of changed) {
      await this.servers.admit(backend, serversOf(owner));
    }
    const routes = routeEntries(wanted.routes, owners);
    await this.routes.setAll(guarded);
    await this.routes.setAll(routes);
    await this.routes.deleteOthers(routes);
    for (const [owner, backend] of changed) {
      await this.servers.retireOthers(backend, serversOf(owner));
    }
    for (const [file, entries] of maps) {
      await this.maps.get(file)?.deleteOthers(entries);
    }
  }

  private newOwners({ backends }: Wanted): readonly string[] {
    return [...backends.keys()].filter((owner) => !this.owners.entries.has(owner));
  }
}

function pidOf(info: string): number {
  return Number(/^Pid: (\d+)$/m.exec(info)?.[1] ?? 0);
}

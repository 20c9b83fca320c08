// The servers in a running worker. A server that leaves is retired first: it finishes its requests, and gets no new ones.
import type { CommandSocket } from './command_socket.ts';
import type { WantedServer } from './wanted.ts';

/** In `srv_admin_state`: put into maintenance by a command, as every added server is at first. */
const FORCED_MAINTENANCE = 1;

type Servers = ReadonlyMap<string, WantedServer>;

export class LoadedServers {
  private readonly socket: CommandSocket;
  /** By backend, then by name. */
  private readonly states = new Map<string, Map<string, 'ready' | 'retired'>>();
  /** What each backend was last given, so that unchanged ones are skipped. */
  private readonly settled = new Map<string, Servers | undefined>();

  constructor(socket: CommandSocket) {
    this.socket = socket;
  }

  async read(): Promise<void> {
    const [, ...rows] = await this.socket.table('show servers state');
    for (const [, backend = '', , name = '', , , admin] of rows) {
      this.statesOf(backend).set(name, Number(admin) & FORCED_MAINTENANCE ? 'retired' : 'ready');
    }
  }

  has(backend: string, wanted: Servers | undefined): boolean {
    return this.settled.get(backend) === wanted && this.settled.has(backend);
  }

  async admit(backend: string, wanted: Servers | undefined): Promise<void> {
    const states = this.statesOf(backend);
    for (const [name, { settings, checked }] of wanted ?? []) {
      if (!states.has(name)) {
        await this.socket.order(`add server ${backend}/${name} ${settings}`, /New server registered/);
      }
      if (states.get(name) !== 'ready') {
        if (checked) {
          await this.socket.order(`enable health ${backend}/${name}`);
        }
        await this.socket.order(`enable server ${backend}/${name}`);
        states.set(name, 'ready');
      }
    }
  }

  /** Follows `admit`. */
  async retireOthers(backend: string, wanted: Servers | undefined): Promise<void> {
    const states = this.statesOf(backend);
    for (const [name, state] of states) {
      if (state === 'ready' && !wanted?.has(name)) {
        await this.socket.order(`disable server ${backend}/${name}`);
        states.set(name, 'retired');
      }
    }
    this.settled.set(backend, wanted);
  }

  backendsWith(prefix: string): readonly string[] {
    const found = new Set<string>();
    for (const [backend, states] of this.states) {
      for (const name of states.keys()) {
        if (name.startsWith(prefix)) {
          found.add(backend);
        }
      }
    }
    return [...found];
  }

  /** Deletes the retired servers that no request refers to. Version 2.6 only promises to check their connections. */
  async sweep(): Promise<void> {
    const retired = [...this.states].flatMap(([backend, states]) =>
      [...states].filter(([, state]) => state === 'retired').map(([name]) => ({ backend, name })),
    );
    if (retired.length === 0) {
      return;
    }
    const inUse = new Set((await this.socket.ask('show sess')).match(/(?<= srv=)\S+/g));
    for (const { backend, name } of retired.filter((server) => !inUse.has(server.name))) {
      if ((await this.socket.ask(`del server ${backend}/${name}`)).includes('Server deleted')) {
        this.statesOf(backend).delete(name);
      }
    }
  }

  private statesOf(backend: string): Map<string, 'ready' | 'retired'> {
    return this.states.getOrInsert(backend, new Map());
  }
}

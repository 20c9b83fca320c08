// One map in a running worker, and the commands that change it.
import type { CommandSocket } from './command_socket.ts';

export class LoadedMap {
  readonly entries = new Map<string, string>();
  private readonly socket: CommandSocket;
  private readonly file: string;

  constructor(socket: CommandSocket, file: string) {
    this.socket = socket;
    this.file = file;
  }

  async read(): Promise<void> {
    for (const [, key = '', value = ''] of await this.socket.table(`show map ${this.file}`)) {
      this.entries.set(key, value);
    }
  }

  async set(key: string, value: string): Promise<void> {
    await this.socket.order(`${this.entries.has(key) ? 'set' : 'add'} map ${this.file} ${key} ${value}`);
    this.entries.set(key, value);
  }

  /** Adds before it deletes, so that a path which both maps cover always has a route. */
  async change(wanted: ReadonlyMap<string, string>, translate = (value: string) => value): Promise<void> {
    for (const [key, value] of wanted) {
      if (this.entries.get(key) !== translate(value)) {
        await this.set(key, translate(value));
      }
    }
    for (const key of this.entries.keys()) {
      if (!wanted.has(key)) {
        await this.socket.order(`del map ${this.file} ${key}`);
        this.entries.delete(key);
      }
    }
  }
}

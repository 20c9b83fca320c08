// One map in a running worker, and the commands that change it.
import type { CommandSocket } from './command_socket.ts';
import type { Entries } from './names.ts';

export class LoadedMap {
  readonly entries = new Map<string, string>();
  private readonly socket: CommandSocket;
  private readonly file: string;
  private readonly beforeChange: (() => Promise<void>) | undefined;

  constructor(socket: CommandSocket, file: string, beforeChange?: () => Promise<void>) {
    this.socket = socket;
    this.file = file;
    this.beforeChange = beforeChange;
  }

  async read(): Promise<void> {
    for (const [, key = '', value = ''] of await this.socket.table(`show map ${this.file}`)) {
      this.entries.set(key, value);
    }
  }

  async set(key: string, value: string): Promise<void> {
    await this.beforeChange?.();
    await this.socket.order(`${this.entries.has(key) ? 'set' : 'add'} map ${this.file} ${key} ${value}`);
    this.entries.set(key, value);
  }

  async setAll(wanted: Entries): Promise<void> {
    for (const [key, value] of wanted) {
      if (this.entries.get(key) !== value) {
        await this.set(key, value);
      }
    }
  }

  /** The shortest key goes first, so no request falls from a guarded path to an open route that is about to go too. */
  async deleteOthers(wanted: Entries): Promise<void> {
    const others = [...this.entries.keys()].filter((key) => !wanted.has(key));
    for (const key of others.sort((one, other) => one.length - other.length)) {
      await this.beforeChange?.();
      await this.socket.order(`del map ${this.file} ${key}`);
      this.entries.delete(key);
    }
  }
}

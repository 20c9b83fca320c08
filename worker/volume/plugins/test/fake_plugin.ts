// For tests: a volume plugin on a socket, which notes its calls and can hang or refuse. It mounts nothing.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

interface Question {
  readonly Name?: string;
  readonly ID?: string;
  readonly Opts?: Readonly<Record<string, string>>;
}

export class FakePlugin {
  readonly volumes = new Map<string, Question['Opts']>();
  /** The volumes by the ids of their mounts. */
  readonly mounts = new Map<string, string>();
  /** As `Mount data`. */
  readonly calls: string[] = [];
  /** Calls that get no answer. */
  hangs: RegExp | undefined;
  /** Errors by the call. */
  readonly errors = new Map<string, string>();
  subsystem = 'VolumeDriver';
  private readonly server = createServer(async (request, response) => {
    const question = (await json(request)) as Question;
    const method = request.url?.split('.')[1] ?? '';
    const call = `${method} ${question.Name ?? ''}`.trim();
    this.calls.push(call);
    if (!this.hangs?.test(call)) {
      const Err = this.errors.get(call);
      response.end(JSON.stringify(Err === undefined ? this.answer(method, question) : { Err }));
    }
  });

  async listen(path: string): Promise<void> {
    await once(this.server.listen(path), 'listening');
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.server.closeAllConnections();
    await closed;
  }

  private answer(method: string, { Name = '', ID = '', Opts }: Question): object {
    if (method === 'Activate') {
      return { Implements: [this.subsystem] };
    }
    if (method === 'List') {
      return { Volumes: Array.from(this.volumes.keys(), (name) => ({ Name: name })) };
    }
    if (method === 'Create') {
      this.volumes.set(Name, Opts);
    }
    if (!this.volumes.has(Name)) {
      return { Err: 'no such volume' };
    }
    if (method === 'Mount') {
      this.mounts.set(ID, Name);
    }
    if (method === 'Remove') {
      this.volumes.delete(Name);
    }
    return method === 'Unmount' && !this.mounts.delete(ID)
      ? { Err: 'unknown id' }
      : { Volume: { Name }, Mountpoint: `/mnt/fake/${Name}` };
  }
}

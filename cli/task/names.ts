// Names of nodes and services by id. Each is asked for once. An id without a name stands for itself.
import { ApiError, type Client } from '../client/client.ts';
import type { Service, SwarmNode } from '../client/types.ts';
import { ManyById } from './many_by_id.ts';

export class Names {
  private readonly api: Client;
  private readonly off: boolean;
  private readonly nodes: ManyById<SwarmNode>;
  private readonly known = new Map<string, Promise<string>>();

  constructor(api: Client, options: { readonly noResolve: boolean }) {
    this.api = api;
    this.off = options.noResolve;
    this.nodes = new ManyById<SwarmNode>(
      (id) => api.get(`/nodes/${id}`),
      () => api.get('/nodes'),
    );
  }

  node(id: string): Promise<string> {
    return this.name(`/nodes/${id}`, id, async () => {
      const { Spec, Description } = await this.nodes.get(id);
      return Spec.Name || Description?.Hostname || id;
    });
  }

  service(id: string): Promise<string> {
    return this.name(`/services/${id}`, id, async (path) => (await this.api.get<Service>(path)).Spec.Name);
  }

  private name(path: string, id: string, ask: (path: string) => Promise<string>): Promise<string> {
    if (this.off || id === '') {
      return Promise.resolve(id);
    }
    const present =
      this.known.get(path) ??
      ask(path).catch((error: unknown) => {
        if (error instanceof ApiError) {
          return id;
        }
        throw error;
      });
    this.known.set(path, present);
    return present;
  }
}

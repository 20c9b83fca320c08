// The service whose reach the benches measure, and who watches it: replicas that say when they are healthy, asked on
// each host at the virtual IP from inside a task and at the published port from outside.
import { IMAGE } from './contender.ts';
import { type TaskJson, until } from './engine.ts';
import { type Host, HOSTS, NETWORK, type ThreeManagers } from './three_managers.ts';
import { Watch, type WatchPace } from './watch.ts';

const PORT = 18_080;
const LIMIT_MS = 90_000;
const SECOND_NS = 1_000_000_000;
/** From one health check to the next. */
export const HEALTH_SECONDS = 0.25;

export interface StampedTask extends TaskJson {
  readonly UpdatedAt: string;
  readonly Status: TaskJson['Status'] & {
    readonly Timestamp: string;
    readonly ContainerStatus?: { readonly PID?: number };
  };
}

export class WebService {
  private readonly cluster: ThreeManagers;
  private readonly id: string;
  /** A task on every host, to ask from. */
  private readonly clients: string;
  private readonly virtualIp: string;

  private constructor(cluster: ThreeManagers, id: string, clients: string, virtualIp: string) {
    this.cluster = cluster;
    this.id = id;
    this.clients = clients;
    this.virtualIp = virtualIp;
  }

  /** Without replicas yet. */
  static async create(cluster: ThreeManagers, healthSeconds = HEALTH_SECONDS): Promise<WebService> {
    const engine = cluster.engine();
    const create = async (spec: unknown) =>
      (await engine.call<{ readonly ID: string }>('POST', '/services/create', spec)).ID;
    const id = await create(web(healthSeconds));
    const clients = await create({
      Name: 'bench-client',
      TaskTemplate: { ContainerSpec: { Image: IMAGE }, Networks: [{ Target: NETWORK }] },
      Mode: { Global: {} },
    });
    const { Endpoint } = await engine.service(id);
    const { Id } = await engine.call<{ readonly Id: string }>('GET', `/networks/${NETWORK}`);
    const address = Endpoint?.VirtualIPs?.find(({ NetworkID }) => NetworkID === Id)?.Addr ?? '';
    return new WebService(cluster, id, clients, address.split('/')[0] ?? '');
  }

  async scale(replicas: number): Promise<void> {
    const engine = this.cluster.engine();
    const { Version, Spec } = await engine.service(this.id);
    await engine.call('POST', `/services/${this.id}/update?version=${Version.Index}`, {
      ...Spec,
      Mode: { Replicated: { Replicas: replicas } },
    });
  }

  /** Those that are and should be running, in the eyes of a host; none while there is no leader to ask. */
  running(host: Host = 'h1'): Promise<readonly StampedTask[]> {
    return this.runningOf(this.id, host);
  }

  /** Begins to ask on these hosts: two watches each. */
  async watch(hosts: readonly Host[] = HOSTS, pace?: WatchPace): Promise<readonly Watch[]> {
    const { lab } = this.cluster;
    let clients: readonly StampedTask[] = [];
    await until(LIMIT_MS, 'a client on every host', async () => {
      clients = await this.runningOf(this.clients, 'h1');
      return clients.length === HOSTS.length;
    });
    const nodes = await this.cluster.nodes();
    const watches = hosts.flatMap((host) => {
      const node = nodes.find(({ Description }) => Description.Hostname === host);
      const client = clients.find(({ NodeID }) => NodeID === node?.ID);
      return [
        new Watch(`/run/${lab.options.name}-lab/${host}/netns/${client?.ID ?? ''}`, this.virtualIp, 80, pace),
        new Watch(`/run/netns/${lab.options.name}-client`, lab.address(host), PORT, pace),
      ];
    });
    await Promise.all(watches.map((watch) => watch.ready));
    return watches;
  }

  private async runningOf(service: string, host: Host): Promise<readonly StampedTask[]> {
    const tasks = await this.cluster
      .engine(host)
      .tasks(service)
      .catch(() => []);
    return (tasks as readonly StampedTask[]).filter(
      (task) => task.DesiredState === 'running' && task.Status.State === 'running',
    );
  }
}

const web = (healthSeconds: number) => ({
  Name: 'bench-web',
  TaskTemplate: {
    ContainerSpec: {
      Image: IMAGE,
      StopGracePeriod: SECOND_NS / 5,
      Healthcheck: {
        Test: ['CMD', '/bin/busybox', 'wget', '-q', '-O', '/dev/null', 'http://127.0.0.1/'],
        Interval: Math.round(healthSeconds * SECOND_NS),
        Timeout: 5 * SECOND_NS,
        Retries: 5,
      },
    },
    Networks: [{ Target: NETWORK }],
    RestartPolicy: { Condition: 'any', Delay: 3 * SECOND_NS },
  },
  Mode: { Replicated: { Replicas: 0 } },
  EndpointSpec: { Ports: [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: PORT, PublishMode: 'ingress' }] },
});

// A node with plain containers for tests: real containers of the kernel. Images, network and cluster are simulated.
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { seededRandom } from '../../../shared/random.ts';
import type { ContainerAddresses, LostAddress } from '../../address_claim/api.ts';
import { fakeImages, fakeNetwork } from '../../agent/test/fake_node.ts';
import { checkContainer } from '../../runtime/container_check.ts';
import { AppArmor } from '../../runtime/host/apparmor.ts';
import { readHostFacts } from '../../runtime/host/host_facts.ts';
import type { ContainerRuntime } from '../../runtime/runtime.ts';
import { type BusyboxHost, EMPTY_SPEC } from '../../runtime/test/busybox.ts';
import { LocalVolumes } from '../../volume/local_volumes.ts';
import type { ContainerConfig } from '../api.ts';
import { Containers } from '../containers.ts';

export function shell(script: string, change: Partial<ContainerConfig> = {}): ContainerConfig {
  return {
    resources: undefined,
    stdinOnce: false,
    attach: { stdin: false, stdout: true, stderr: true },
    networking: { kind: 'bridge' },
    ports: [],
    publishAll: false,
    restart: { name: 'no', maximumRetryCount: 0 },
    autoRemove: false,
    logDriver: undefined,
    binds: [],
    ...change,
    spec: { ...EMPTY_SPEC, command: ['/bin/sh', '-c', script], ...change.spec },
  };
}

/** One life of the daemon on a host. */
export class Node {
  readonly log: string[] = [];
  readonly runtime: ContainerRuntime;
  readonly containers: Containers;
  readonly volumes: LocalVolumes;
  private onLost: ((lost: LostAddress) => void) | undefined;

  constructor(host: BusyboxHost, runtime: ContainerRuntime) {
    this.runtime = runtime;
    this.volumes = new LocalVolumes({ clock: systemClock, log: silentLogger }, { root: host.root });
    const network = fakeNetwork(this.log);
    this.containers = new Containers(
      {
        clock: systemClock,
        random: seededRandom(host.root.length + this.log.length),
        runtime,
        log: silentLogger,
        images: fakeImages([host.layer], this.log),
        volumes: this.volumes,
        network: async () => network,
        addresses: this.addresses(),
        check: async (plan) =>
          checkContainer(
            { host: await readHostFacts(), appArmor: new AppArmor({ clock: systemClock }) },
            plan,
          ),
      },
      { root: host.root },
    );
  }

  static async boot(host: BusyboxHost): Promise<Node> {
    const node = new Node(host, await host.runtime());
    await node.containers.start();
    return node;
  }

  async shutDown(): Promise<void> {
    await this.containers.stop();
    await this.runtime.stop();
  }

  lose(containerId: string): void {
    this.onLost?.({ containerId, networkId: 'net1', reason: 'given up' });
  }

  /** What the node was asked for, without the ids. */
  asked(): readonly string[] {
    return this.log.map((line) => line.split(' ')[0] ?? '');
  }

  private addresses(): ContainerAddresses {
    return {
      attach: async ({ networks }) => {
        this.log.push('claim');
        return networks.map(({ target }) => ({ networkId: target, addresses: ['10.0.0.2/24'], aliases: [] }));
      },
      release: async () => {
        this.log.push('unclaim');
      },
      retain: async () => undefined,
      attached: () => [],
      onLost: (listener) => {
        this.onLost = listener;
        return () => undefined;
      },
    };
  }
}

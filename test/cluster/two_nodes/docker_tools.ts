// Tools that run as containers and talk to their node by the Docker socket that they mount: the socket is that of their own
// node, it stays theirs when skeind restarts, and the calls that their sources make are answered.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { Agent } from 'node:http';
import { Readable } from 'node:stream';
import Dockerode from 'dockerode';
import { beforeAll, describe, expect, test } from 'vitest';
import { WEB_IMAGE } from '../support/cluster.ts';
import { type Host, lab, stateOf } from '../support/lab.ts';
import { service } from '../support/services.ts';
import { cluster } from './cluster.ts';

/** Where the container of each node finds the socket, as a path of this machine. */
const sockets = new Map<Host, string>();

const bind = (Source: string, Target: string, ReadOnly: boolean) => ({
  Type: 'bind',
  Source,
  Target,
  ReadOnly,
});

beforeAll(async () => {
  await cluster.on('h1').createNetwork('agents', { Attachable: true });
  const Mounts = [
    bind('/var/run/docker.sock', '/var/run/docker.sock', true),
    bind('/var/run', '/host/run', false),
    bind('/var/lib/docker', '/var/lib/docker', true),
  ];
  const Labels = { 'swarm.cronjob.enable': 'true' };
  const tool = service('tool', { global: true, networks: ['agents'], container: { Mounts } });
  await cluster.on('h1').createService({ ...tool, Labels });
  for (const task of await cluster.whole('tool', 2)) {
    const root = `/proc/${task.Status.ContainerStatus?.PID}/root`;
    sockets.set(await cluster.hostOf(task), `${root}/var/run/docker.sock`);
  }
});

const socketIn = (host: Host): string => sockets.get(host) ?? '';
/** With an agent of its own, because the common one keeps connections to a daemon that was just killed. */
const dockerIn = (host: Host): Dockerode => {
  const options = { socketPath: socketIn(host), version: 'v1.43', agent: new Agent() };
  return new Dockerode(options);
};

describe('the Docker socket in a container', () => {
  test.each(['h1', 'h2'] as const)('is that of its own node, %s', async (host) => {
    expect((await dockerIn(host).info()).Name).toBe(host);
    const socketPath = socketIn(host).replace('/var/run/', '/host/run/');
    expect((await new Dockerode({ socketPath }).info()).Name).toBe(host);
  });

  test.each([
    ['asked to end', false],
    ['killed', true],
  ] as const)('works on when skeind is %s and started, also for who asked meanwhile', async (_how, hard) => {
    const inode = statSync(socketIn('h1')).ino;
    await lab.stop('h1', { hard });
    const meanwhile = dockerIn('h1').info();
    await lab.start('h1');
    expect((await meanwhile).Name).toBe('h1');
    expect((await dockerIn('h1').info()).Name).toBe('h1');
    expect(statSync(socketIn('h1')).ino).toBe(inode);
  });
});

test('the Docker folder in a container has the volumes of its node, unless a dockerd uses it', () => {
  const [folder, own] = [socketIn('h2').replace('/run/docker.sock', '/lib/docker'), '/var/lib/docker'];
  const isUsed = existsSync(own) && readdirSync(own).length > 0;
  const [seen, expected] = isUsed ? [folder, own] : [`${folder}/volumes`, `${stateOf('h2')}/volumes`];
  expect(statSync(seen).ino).toBe(statSync(expected).ino);
});

describe('what tools ask for', () => {
  test('Traefik: services, networks of the swarm, running tasks and their nodes', async () => {
    const docker = dockerIn('h1');
    expect((await docker.version()).ApiVersion).toMatch(/^1\.\d+$/);
    const [tool] = await docker.listServices();
    const networks = await docker.listNetworks({ filters: { scope: ['swarm'] } });
    expect(networks.map(({ Name }) => Name).toSorted()).toEqual(['agents', 'ingress']);
    const filters = { service: [tool?.ID ?? ''], 'desired-state': ['running'] };
    const tasks = await docker.listTasks({ filters });
    const nodes = await Promise.all(tasks.map(({ NodeID }) => docker.getNode(NodeID).inspect()));
    expect(nodes.map((node) => node.Description.Hostname).toSorted()).toEqual(['h1', 'h2']);
  });

  test.each(['h1', 'h2'] as const)(
    "Portainer's agent on %s: its own container, and its address in the agents' network",
    async (host) => {
      const docker = dockerIn(host);
      const [self] = await docker.listContainers();
      // The agent knows no more of itself than its host name.
      const { Config, NetworkSettings } = await docker.getContainer(self?.Id.slice(0, 12) ?? '').inspect();
      expect(Config.Hostname).toBe(self?.Id.slice(0, 12));
      expect(Config.Labels['com.docker.swarm.service.name']).toBe('tool');
      const { NetworkID, IPAddress } = NetworkSettings.Networks['agents'] ?? {};
      expect(IPAddress).toMatch(/^10\./);
      const network = await docker.getNetwork(NetworkID ?? '').inspect();
      expect(network).toMatchObject({ Name: 'agents', Scope: 'swarm', Ingress: false });
    },
  );

  test('swarm-cronjob and caddy-docker-proxy: services by label, and the events of services', async () => {
    const docker = dockerIn('h1');
    const found = await docker.listServices({ filters: { label: ['swarm.cronjob.enable'] } });
    expect(found.map(({ Spec }) => Spec?.Name)).toEqual(['tool']);
    expect(await docker.listConfigs()).toEqual([]);
    const types = ['service', 'container', 'config', 'network'];
    const scopes = ['swarm', 'local'];
    for (const filters of [{ type: ['service'] }, { type: types, scope: scopes }]) {
      const events = await docker.getEvents({ filters: JSON.stringify(filters) });
      const first = new Promise((resolve) => events.once('data', resolve));
      await cluster.on('h1').createService(service('job', { replicas: 0 }));
      expect(String(await first)).toContain('"Type":"service"');
      if (events instanceof Readable) {
        events.on('error', () => undefined).destroy();
      }
      await cluster.remove('job');
    }
  });

  test('cAdvisor: version, storage driver and images', async () => {
    const info = await dockerIn('h2').info();
    expect(info).toMatchObject({
      Driver: 'overlay2',
      ServerVersion: expect.stringMatching(/^\d+\.\d+\.\d+$/),
    });
    // The node may also keep a copy of the other node's image, which has no tag here.
    const images = await dockerIn('h2').listImages();
    expect(images.flatMap(({ RepoTags }) => RepoTags ?? [])).toContain(WEB_IMAGE);
  });
});

// For tests: a manager and a worker with the stacks `shop` and `bank`, and grants for them. Each place that may hold a secret
// has the word SECRET and its stack. The containers have records, and do not run.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:net';
import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { Overview } from '../../../../manager/watch/overview/overview.ts';
import type { WriteTransaction } from '../../../../manager/store/api.ts';
import { systemClock } from '../../../../shared/clock.ts';
import { silentLogger } from '../../../../shared/log.ts';
import { STACK_LABEL } from '../../../../shared/model/dependency.ts';
import type { ServiceSpec } from '../../../../shared/model/service.ts';
import type { ContainerTask } from '../../../../shared/model/task.ts';
import type { OverviewService } from '../../../../shared/protocol/overview.ts';
import { type ApiBed, apiBed, SELF } from '../../../../test/support/api/api_bed.ts';
import { tarOfFiles } from '../../../../test/support/images/tar.ts';
import * as make from '../../../../test/support/objects.ts';
import type { ContainerInfo } from '../../../../worker/runtime/api.ts';
import type { ContainerRuntime } from '../../../../worker/runtime/runtime.ts';
import { TaskContainers } from '../../../workload/task_containers.ts';
import { buildApi } from '../../app.ts';

export const WORKER = 'node000000000000000worker';
export const STACKS = ['shop', 'bank'] as const;

export interface Answer {
  readonly status: number;
  readonly text: string;
}

export interface TwoStacks {
  readonly here: ApiBed;
  readonly there: ApiBed;
  /** The calls that the worker got. */
  readonly forwarded: string[];
  /**
   * @param as `root`, `watcher` (view), `teller` (view of bank), `ci` and `ci2` (deploy of shop)
   * @param call such as `GET /info`. The path is sent as it is. Of an endless answer, the first lines are read
   */
  ask(as: string, call: string, body?: object, isUpgrade?: boolean): Promise<Answer>;
  close(): Promise<void>;
}

export function idOf(name: string): string {
  return name.replace(/\W|_/g, '').padEnd(25, '0');
}

function labelsOf(stack: string) {
  return { [STACK_LABEL]: stack, note: `SECRET-${stack}`, [`SECRET-${stack}`]: 'key' };
}

function specOf(stack: string): ServiceSpec {
  const secret = `SECRET-${stack}`;
  const labels = labelsOf(stack);
  const hook = JSON.stringify([{ command: [secret] }]);
  const container = make.containerSpec({
    image: `${stack}_web:1`,
    labels: { ...labels, 'skein.post-start': hook, 'skein.pre-stop': hook, 'skein.ready': secret },
    command: [secret],
    args: [secret],
    env: [`KEY=${secret}`],
    registryAuth: secret,
    healthcheck: {
      test: ['CMD', secret],
      intervalMs: 0,
      timeoutMs: 0,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 0,
    },
    mounts: [
      {
        type: 'volume',
        source: `${stack}_data`,
        target: '/data',
        readOnly: false,
        volume: {
          noCopy: false,
          labels: { ...labels, 'skein.backup.dump': secret, 'skein.files': secret },
          driver: { name: 'local', options: { type: 'tmpfs', device: secret } },
        },
      },
    ],
  });
  return make.serviceSpec({
    name: `${stack}_web`,
    labels: { ...labels, 'skein.domain': `${stack}.test:80`, 'skein.domain.header.X-Key': secret },
    task: make.taskSpec({
      container,
      networks: [{ target: idOf(`${stack}net`), aliases: [], driverOptions: { key: secret } }],
      logDriver: { name: 'json-file', options: { tag: secret } },
    }),
  });
}

function taskOf({ name, labels, task }: ServiceSpec, slot: number): ContainerTask {
  const id = idOf(`${name}task${slot}`);
  return make.task({
    id,
    name: `${name}.${slot}.${id}`,
    labels,
    serviceId: idOf(name),
    serviceName: name,
    slot,
    nodeId: slot === 1 ? SELF : WORKER,
    spec: task,
    status: { state: 'running', timestamp: 0, message: '', error: '', ports: [] },
    networks: task.networks.map(({ target }) => ({
      networkId: target,
      addresses: [],
      aliases: [],
      driverOptions: {},
    })),
  });
}

/** Each has slot 1 on the manager, and slot 2 on the worker. */
function allSpecs(): readonly ServiceSpec[] {
  const ofShop = { [STACK_LABEL]: 'shop' };
  const withContainer = (name: string, labels: Record<string, string>, parts: object) =>
    make.serviceSpec({ name, labels, task: make.taskSpec({ container: make.containerSpec(parts) }) });
  const file = { name: 'key', uid: '0', gid: '0', mode: 0o444 };
  return [
    ...STACKS.map(specOf),
    withContainer('shop_agent', ofShop, {
      mounts: [{ type: 'bind', source: '/srv', target: '/srv', readOnly: false }],
    }),
    withContainer('shop_lent', ofShop, {
      secrets: [{ secretId: idOf('lent'), secretName: 'shop_lent', file }],
    }),
    // Only its container claims to be of the shop.
    withContainer('loose', {}, { labels: ofShop, command: ['SECRET-loose'] }),
  ];
}

function fill(tx: WriteTransaction): void {
  const cluster = tx.get('cluster', 'cluster') ?? make.cluster();
  tx.update('cluster', {
    ...cluster,
    spec: {
      ...cluster.spec,
      labels: { 'skein.acme.email': 'SECRET-cluster' },
      ca: { ...cluster.spec.ca, externalCas: [{ url: 'https://me:SECRET-cluster@ca.test', caCertPem: '' }] },
      taskDefaults: { logDriver: { name: 'gelf', options: { tag: 'SECRET-cluster' } } },
    },
    rootCa: { ...cluster.rootCa, joinTokens: { worker: 'SECRET-cluster', manager: 'SECRET-cluster' } },
    unlockKey: 'SECRET-cluster',
  });
  tx.create('node', make.node({ id: WORKER }));
  tx.create(
    'secret',
    make.secret({ id: idOf('lent'), spec: { name: 'shop_lent', labels: {}, data: Buffer.from('x') } }),
  );
  for (const stack of STACKS) {
    const labels = labelsOf(stack);
    const data = Buffer.from(`SECRET-${stack}`);
    const net = make.network({ id: idOf(`${stack}net`) });
    const options = { key: `SECRET-${stack}` };
    const ipam = { ...net.spec.ipam, options };
    tx.create('network', {
      ...net,
      spec: { ...net.spec, name: `${stack}_net`, labels, driverOptions: options, ipam },
    });
    const digested = { ...labels, 'skein.stack.digest': `SECRET-${stack}` };
    tx.create(
      'secret',
      make.secret({ id: idOf(`${stack}key`), spec: { name: `${stack}_key`, labels: digested, data } }),
    );
    tx.create(
      'config',
      make.config({ id: idOf(`${stack}file`), spec: { name: `${stack}_file`, labels, data } }),
    );
    const ofRelease = {
      ...labels,
      'skein.stack.release': '1',
      'skein.stack.state': 'ready',
      'skein.stack.repository': `SECRET-${stack}`,
    };
    tx.create(
      'config',
      make.config({
        id: idOf(`${stack}release`),
        spec: { name: `${stack}_release-1`, labels: ofRelease, data },
      }),
    );
  }
  for (const spec of allSpecs()) {
    const history = [{ number: 1, createdAt: 0, task: spec.task }];
    tx.create('service', make.service({ id: idOf(spec.name), spec, previousSpec: spec, history }));
    tx.create('task', taskOf(spec, 1));
    tx.create('task', taskOf(spec, 2));
  }
}

async function furnish({ backend, images, app }: ApiBed, slot: number): Promise<void> {
  const info = (id: string): ContainerInfo => ({
    id,
    phase: 'running',
    pid: 0,
    startedAt: 1,
    stopSignal: 'TERM',
    cleaned: false,
    mounts: [],
    health: {
      status: 'healthy',
      failingStreak: 0,
      probes: [{ startedAt: 1, endedAt: 2, exitCode: 0, output: `SECRET-${id.slice(0, 4)}` }],
    },
  });
  const runtime: Pick<ContainerRuntime, 'get'> = { get: info };
  const taskContainers = new TaskContainers({
    clock: systemClock,
    runtime: runtime as ContainerRuntime,
    images,
    tasks: () => allSpecs().map((spec) => taskOf(spec, slot)),
    startTask: () => undefined,
    addressesOn: () => new Map(),
    networkName: () => undefined,
    describe: () => ({ hostname: 'h1', platform: { os: 'linux', architecture: 'x86_64' } }),
  });
  let commands = 0;
  Object.assign(backend.execs, { create: () => `command${slot}of${++commands}`, resize: () => undefined });
  Object.assign(backend, { taskContainers });
  Object.assign(backend.registries, {
    registryMirrors: ['https://me:SECRET-node@mirror.test/'],
    proxy: {
      http: 'http://proxy.test/?key=SECRET-node',
      https: 'http://me:SECRET-node@proxy.test',
      none: '',
    },
  });
  for (const stack of STACKS) {
    const secret = `SECRET-${stack}`;
    const options = { type: 'tmpfs', device: secret };
    await backend.volumes.create({
      name: `${stack}_data`,
      driver: 'local',
      labels: labelsOf(stack),
      options,
    });
    await images.import(Readable.from([tarOfFiles({ file: secret })]), {
      reference: `${stack}_web:1`,
      changes: [`ENV KEY=${secret}`, `LABEL note=${secret}`, `CMD ["${secret}"]`],
      message: secret,
      signal: new AbortController().signal,
    });
    backend.events.emit({
      type: 'container',
      action: `exec_start: ${secret}`,
      id: 'a',
      attributes: labelsOf(stack),
    });
  }
  const payload = { Image: 'shop_web:1', Cmd: ['SECRET-plain'], Labels: { [STACK_LABEL]: 'shop' } };
  await app.inject({ method: 'POST', url: '/containers/create?name=plain', payload });
}

async function listen(app: FastifyInstance): Promise<number> {
  await app.listen({ host: '127.0.0.1', port: 0 });
  return (app.server.address() as AddressInfo).port;
}

/** @param isEndless the overview, which is read up to its domains */
async function read(answer: IncomingMessage, isEndless: boolean): Promise<Answer> {
  let text = '';
  try {
    for await (const chunk of answer) {
      text += chunk;
      if (isEndless && text.includes('"Domains":{')) {
        break;
      }
    }
  } catch (error) {
    text += `cut: ${error}`;
  }
  return { status: answer.statusCode ?? 0, text };
}

export async function twoStacks(): Promise<TwoStacks> {
  const [here, there] = await Promise.all([apiBed(fill), apiBed()]);
  there.node.state = 'worker';
  await Promise.all([furnish(here, 1), furnish(there, 2)]);
  await here.addGrant({ name: 'watcher', role: 'view', stacks: ['*'] });
  await here.addGrant({ name: 'teller', role: 'view', stacks: ['bank'] });
  await here.addGrant({ name: 'ci', role: 'deploy', stacks: ['shop'] });
  await here.addGrant({ name: 'ci2', role: 'deploy', stacks: ['shop'] });
  const overview = new Overview({ ...here, hasLeader: () => true, readBarrier: async () => undefined });
  here.node.overview = () => overview as Overview & OverviewService;
  here.node.logMessages.close();
  const manager = await buildApi({ backend: here.backend, log: silentLogger }, { forwards: true });
  const worker = await buildApi({ backend: there.backend, log: silentLogger });
  const forwarded: string[] = [];
  for (const event of ['request', 'upgrade']) {
    worker.server.prependListener(event, ({ method, url }: IncomingMessage) =>
      forwarded.push(`${method} ${url}`),
    );
  }
  const [port, workerPort] = await Promise.all([listen(manager), listen(worker)]);
  here.node.channelTo = () => connect(workerPort, '127.0.0.1');
  return {
    here,
    there,
    forwarded,
    async ask(as, call, body, isUpgrade = false) {
      const [method, path = ''] = call.split(' ');
      const headers = {
        ...(as !== 'root' && { 'skein-as': as }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...(isUpgrade && { connection: 'Upgrade', upgrade: 'tcp' }),
      };
      const sent = request({ host: '127.0.0.1', port, method, path, headers, agent: false });
      sent.on('upgrade', (_answer, socket) => {
        socket.destroy();
        sent.emit('error', new Error(`${call} was upgraded`));
      });
      const [answer] = await once(sent.end(body && JSON.stringify(body)), 'response');
      return read(answer, path.startsWith('/skein/overview'));
    },
    async close() {
      await Promise.all([manager.close(), worker.close()]);
      await Promise.all([here.close(), there.close()]);
    },
  };
}

// HTTPS by domain on one lab host: requests a second and memory beside a hand-configured HAProxy and Traefik, all with the same
// rules and a log. Also an upload by HTTP/2 and HTTP/1.1, and the cost of one change among few and many domains.
// As root: bench/run.sh https
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DOMAIN_LABEL } from '../shared/api/domain_label.ts';
import { HEADER_PREFIX, ruleLabel } from '../shared/api/domain_rule_names.ts';
import { HOST, PORTS, Rivals, RULES } from './https/rivals.ts';
import { compareUploads } from './https/upload.ts';
import { IMAGE, importWebImage, run, say, webArchive } from './support/contender.ts';
import { until } from './support/engine.ts';
import { Lab, labOptions, SkeinHost } from './support/lab.ts';
import { mebibytes, median, table } from './support/numbers.ts';
import { readOptions } from './support/options.ts';
import { listProcesses, processorMs, sumMemory } from './support/processes.ts';

const LIMIT_MS = 300_000;
const CONNECTIONS = 32;
const FEW_DOMAINS = 10;
const NETWORK = 'front';
/** Between two changes, so that they share no work. */
const PAUSE_MS = 200;
const POLL_MS = 2;
const UPLOAD_HOST = 'upload.test';
const SECRET = 'staff';
const LOGIN = Buffer.from(`${RULES.user}:${RULES.password}`).toString('base64');

const { values } = readOptions({
  options: {
    rounds: { type: 'string', default: '7' },
    seconds: { type: 'string', default: '2' },
    domains: { type: 'string', default: '1000' },
    changes: { type: 'string', default: '30' },
    uploads: { type: 'string', default: '5' },
    megabytes: { type: 'string', default: '8' },
    // A program named haproxy, for skein and its rival. HTTP/2 needs version 3.0.
    haproxy: { type: 'string' },
  },
});
if (values.haproxy !== undefined) {
  process.env['PATH'] = `${dirname(values.haproxy)}:${process.env['PATH']}`;
}
const lab = new Lab(labOptions());
const host = new SkeinHost(lab);
const { engine } = host;
const execRoot = dirname(lab.socket('h1'));
const directory = await mkdtemp(`${tmpdir()}/skein-bench-`);
const rivals = new Rivals(directory);

function labelsFor(domain: string): Record<string, string> {
  return { [DOMAIN_LABEL]: `${domain}:${PORTS.application}` };
}

const RULE_LABELS = {
  [DOMAIN_LABEL]: `${HOST}:${PORTS.application}, ${UPLOAD_HOST}:${PORTS.sink}`,
  [ruleLabel('login')]: SECRET,
  [ruleLabel('allow')]: RULES.allowed,
  [`${HEADER_PREFIX}Strict-Transport-Security`]: RULES.hsts,
};

/** @returns the network namespace and the address of its one task */
async function startService(name: string, rest: object): Promise<{ namespace: string; address: string }> {
  const TaskTemplate = { ContainerSpec: { Image: IMAGE }, Networks: [{ Target: NETWORK }] };
  await engine.call('POST', '/services/create', { Name: name, TaskTemplate, ...rest });
  const running = async () => (await engine.tasks(name)).find(({ Status }) => Status.State === 'running')?.ID;
  await until(LIMIT_MS, `${name} runs`, async () => (await running()) !== undefined);
  const id = await running();
  const task = await engine.call<{ NetworksAttachments: { Addresses: string[] }[] }>('GET', `/tasks/${id}`);
  const address = task.NetworksAttachments.at(-1)?.Addresses[0]?.split('/')[0] ?? '';
  return { namespace: `${execRoot}/netns/${id}`, address };
}

function untilAnswer(domain: string, status: number, { port = 443, everyMs = 100 } = {}): Promise<void> {
  const target = {
    host: lab.address('h1'),
    port,
    headers: { host: domain, authorization: `Basic ${LOGIN}` },
    agent: false,
    rejectUnauthorized: false,
  };
  const answers = () =>
    new Promise<boolean>((resolve) => {
      get({ ...target, signal: AbortSignal.timeout(LIMIT_MS) }, (response) =>
        resolve(response.resume().statusCode === status),
      ).on('error', () => resolve(false));
    });
  return until(LIMIT_MS, `${status} from ${domain}:${port}`, answers, everyMs);
}

async function proxyPids(): Promise<readonly number[]> {
  const master = Number(await readFile(`${execRoot}/proxy/haproxy.pid`, 'utf8'));
  return [master, ...(await listProcesses()).filter(({ parent }) => parent === master).map(({ pid }) => pid)];
}

/** wrk takes the name for TLS from its URL, so it gets a hosts file of its own. */
async function load(port: number): Promise<{ rate: number; requests: number }> {
  const wrk = `wrk -t 1 -c ${CONNECTIONS} -d ${Number(values.seconds)}s -H 'Authorization: Basic ${LOGIN}' https://${HOST}:${port}/`;
  const script = `mount --bind "$0" /etc/hosts && exec ${wrk}`;
  const output = await lab.command(
    'exec',
    'client',
    'unshare',
    '-m',
    'sh',
    '-c',
    script,
    `${directory}/hosts`,
  );
  if (/Socket errors|Non-2xx/.test(output)) {
    throw new Error(output);
  }
  return {
    rate: Number(/Requests\/sec:\s+([\d.]+)/.exec(output)?.[1]),
    requests: Number(/(\d+) requests in/.exec(output)?.[1]),
  };
}

async function compareProxies(replica: string): Promise<string> {
  const Ports = [PORTS.haproxy, PORTS.traefik].map((port) => ({
    TargetPort: port,
    PublishedPort: port,
    PublishMode: 'host',
  }));
  const { namespace } = await startService('edge', { EndpointSpec: { Ports } });
  await rivals.makeCertificate();
  await writeFile(`${directory}/hosts`, `${lab.address('h1')} ${HOST}\n`);
  // skeind keeps the log, so its processor time counts. Its memory is there anyway.
  const skeind = (await host.daemons()).get('skeind') ?? 0;
  const proxies = [
    { name: 'skein', port: 443, pids: await proxyPids(), helpers: [skeind] },
    { name: 'HAProxy by hand', port: PORTS.haproxy, pids: [await rivals.haproxy(namespace, replica)] },
    { name: 'Traefik', port: PORTS.traefik, pids: [await rivals.traefik(namespace, replica)] },
  ].map((proxy) => ({
    helpers: [],
    ...proxy,
    rates: [] as number[],
    costs: [] as number[],
    helperCosts: [] as number[],
  }));
  await Promise.all(proxies.map(({ port }) => untilAnswer(HOST, 200, { port })));
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    for (const { port, pids, helpers, rates, costs, helperCosts } of proxies) {
      const spent = () => Promise.all([processorMs(pids), processorMs(helpers)]);
      const before = await spent();
      const { rate, requests } = await load(port);
      rates.push(rate);
      const [own = 0, helped = 0] = (await spent()).map(
        (ms, at) => ((ms - (before[at] ?? 0)) * 1000) / requests,
      );
      costs.push(own + helped);
      helperCosts.push(helped);
    }
    say(`round ${round}: ${proxies.map(({ rates }) => rates.at(-1)?.toFixed(0)).join(' ')}`);
  }
  const rows = [
    ['median', 'requests/s', 'skein / this', 'processor µs', 'of skeind', 'resident', 'proportional'],
  ];
  for (const { name, pids, rates, costs, helperCosts } of proxies) {
    const ratio = median(rates.map((rate, round) => (proxies[0]?.rates[round] ?? 0) / rate));
    const { rssKib, pssKib } = await sumMemory(pids);
    rows.push([
      name,
      median(rates).toFixed(0),
      ratio.toFixed(2),
      median(costs).toFixed(1),
      median(helperCosts).toFixed(1),
      mebibytes(rssKib),
      mebibytes(pssKib),
    ]);
  }
  const logged = await lab.command('exec', 'h1', ...'skein service logs --requests --summary web'.split(' '));
  return `${table(rows)}\n\nskein's access log:\n${logged.trimEnd()}`;
}

/** Each is a service with a certificate and without replicas. */
async function addDomains(from: number, to: number): Promise<void> {
  say(`growing to ${to} domains`);
  const names = Array.from({ length: to - from }, (_, index) => `site${from + index}`);
  const create = (name: string) =>
    engine.call('POST', '/services/create', {
      Name: name,
      Labels: labelsFor(`${name}.test`),
      TaskTemplate: { ContainerSpec: { Image: IMAGE } },
      Mode: { Replicated: { Replicas: 0 } },
    });
  await Promise.all(names.map(create));
  for (const name of names) {
    await untilAnswer(`${name}.test`, 503);
  }
}

/** A change gives the service another domain. It ends with the first answer under the new certificate. */
async function measureChanges(domains: number): Promise<readonly number[]> {
  const daemons = await host.daemons();
  const groups = [[daemons.get('manager') ?? 0], [daemons.get('skeind') ?? 0], await proxyPids()];
  const spent = () => Promise.all(groups.map((pids) => processorMs(pids)));
  const before = await spent();
  const times: number[] = [];
  while (times.length < Number(values.changes)) {
    const domain = `change${times.length}.among${domains}.test`;
    const { ID, Version, Spec } = await engine.service('web');
    const begin = performance.now();
    await engine.call('POST', `/services/${ID}/update?version=${Version.Index}`, {
      ...Spec,
      Labels: labelsFor(domain),
    });
    await untilAnswer(domain, 200, { everyMs: POLL_MS });
    times.push(performance.now() - begin);
    await delay(PAUSE_MS);
  }
  const costs = (await spent()).map((ms, index) => (ms - (before[index] ?? 0)) / times.length);
  return [median(times), costs.reduce((sum, ms) => sum + ms), ...costs];
}

async function compareSizes(domains: number): Promise<string> {
  await addDomains(1, FEW_DOMAINS);
  // Cold code would make the small size look dear.
  await measureChanges(0);
  const few = await measureChanges(FEW_DOMAINS);
  await addDomains(FEW_DOMAINS, domains);
  const many = await measureChanges(domains);
  say(`HAProxy with ${domains} domains: ${mebibytes((await sumMemory(await proxyPids())).rssKib)} resident`);
  return table([
    ['one change, ms', 'until served', 'processor', 'of manager', 'skeind', 'HAProxy'],
    [`${FEW_DOMAINS} domains`, ...few.map((ms) => ms.toFixed(1))],
    [`${domains} domains`, ...many.map((ms) => ms.toFixed(1))],
    ['ratio', ...many.map((ms, index) => (ms / (few[index] ?? 0)).toFixed(2))],
  ]);
}

async function clear(): Promise<void> {
  rivals.end();
  await host.stop();
  await rm(directory, { recursive: true, force: true });
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void clear().finally(() => process.exit(1)));
}
try {
  say((await run('haproxy', ['-v'])).split(' - ')[0] ?? '');
  await host.start();
  await importWebImage(engine, await webArchive(directory));
  await engine.call('POST', '/networks/create', { Name: NETWORK, Driver: 'overlay' });
  await engine.call('POST', '/secrets/create', { Name: SECRET, Data: LOGIN });
  const web = await startService('web', { Labels: RULE_LABELS });
  await rivals.application(web.namespace);
  await untilAnswer(HOST, 200);
  if (Number(values.rounds) > 0) {
    process.stdout.write(`${await compareProxies(web.address)}\n\n`);
  }
  if (Number(values.uploads) > 0) {
    rivals.sink(web.namespace);
    await untilAnswer(UPLOAD_HOST, 200);
    const uploads = await compareUploads({
      address: lab.address('h1'),
      host: UPLOAD_HOST,
      login: LOGIN,
      directory,
      megabytes: Number(values.megabytes),
      rounds: Number(values.uploads),
    });
    process.stdout.write(`${uploads}\n\n`);
  }
  if (Number(values.changes) > 0) {
    process.stdout.write(`${await compareSizes(Number(values.domains))}\n`);
  }
} finally {
  await clear();
}

// The commands that say what is going on, against real faults: `service ps --explain`, `--dry-run`, `top` and `doctor`.
import { expect, onTestFinished, test } from 'vitest';
import { mailServer, webServer } from '../support/alert_servers.ts';
import { useCluster } from './support/cluster.ts';
import { addressOf, type Host, lab, logOf, machineAddress } from './support/lab.ts';
import { service } from './support/services.ts';

const cluster = useCluster({ managers: 1, workers: 2 });

/** The output, and the exit code in a last line. */
async function skein(line: string, host: Host = 'h1'): Promise<string> {
  const { stdout, stderr, code } = await lab.exec(host, ['skein', ...line.split(' ')], { mayFail: true });
  return `${stdout}${stderr}exit ${code}`;
}

/** Waits until one output has all the parts. */
async function says(line: string, parts: readonly (string | RegExp)[], host: Host = 'h1'): Promise<void> {
  await expect
    .poll(() => skein(line, host), { timeout: 30_000 })
    .toSatisfy((text: string) =>
      parts.every((part) => (typeof part === 'string' ? text.includes(part) : part.test(text))),
    );
}

async function drop(host: Host, match: string): Promise<void> {
  await lab.exec(host, [
    'nft',
    `add table inet wall; add chain inet wall in { type filter hook input priority -10; }; add rule inet wall in ${match} drop`,
  ]);
  onTestFinished(async () => {
    await lab.exec(host, ['nft', 'delete table inet wall']);
  });
}

test('the doctor raises no alarm in a sound cluster', async () => {
  // The disk and the kernel are those of the machine that runs the test.
  await says('doctor', ['the cluster and 3 nodes', /^(?!.*\n(?:critical|warning): (?!disk|kernel))/s]);
});

test('the leader reaches the channels of alerts, the doctor names one that fails, and no address comes out', async () => {
  const web = await webServer({
    host: machineAddress,
    answer: (response, { url }) => response.writeHead(url === '/sesame/gone' ? 404 : 200).end(url),
  });
  const mail = await mailServer({ disabledCommands: ['STARTTLS'], allowInsecureAuth: true }, machineAddress);
  onTestFinished(async () => {
    await skein('alert rm mail pulse wrong');
    web.close();
    mail.close();
  });
  const add = (name: string, type: string, input: string) =>
    lab.exec('h1', ['skein', 'alert', 'add', name, `--${type}`, '-'], { input });
  await says('doctor', ['note: alerts', 'Run: skein alert add --help']);
  await add('mail', 'mail', `${mail.url}&tls=off`);
  await add('pulse', 'heartbeat', `${web.url}/sesame/pulse`);
  await expect.poll(() => web.got.map(({ url }) => url)).toContain('/sesame/pulse');
  await add('wrong', 'slack', `${web.url}/sesame/gone`);
  const outputs = [];
  for (const line of ['alert mute --for 1d --node h2', 'alert test', 'alert ls', 'doctor', 'alert unmute']) {
    outputs.push(await skein(line));
  }
  expect(outputs).toEqual([
    expect.stringContaining('Muted node h2'),
    expect.stringMatching(/Channel mail works.*channel wrong fails: .* status 404.*exit 1/s),
    expect.stringMatching(/wrong +slack +\d+ +began to fail.*MUTED.*node h2/s),
    expect.stringMatching(
      /warning: alerts\n +channel wrong takes no alerts\n +Channel wrong has failed.*skein alert test wrong/s,
    ),
    expect.stringContaining('Nothing is muted'),
  ]);
  expect(mail.got.flatMap(({ headers }) => headers)).toContain('Subject: [skein] Test: channel mail works');
  expect(JSON.stringify([outputs, await logOf('h1')])).not.toMatch(/sesame|shop\.test/);
});

test('explain, top and doctor say why a service waits', async () => {
  onTestFinished(() => cluster.remove('huge'));
  await cluster.on('h1').updateNode('h3', { Availability: 'drain' });
  await cluster.on('h1').createService(
    service('huge', {
      replicas: 2,
      container: { Image: 'localhost:1/absent:1' },
      resources: { Reservations: { MemoryBytes: 2 ** 50 } },
    }),
  );
  await says('service ps --explain huge', [
    'huge.1, huge.2: Waits because none of the 3 nodes',
    /h2 has .* the task reserves 1 PiB/,
    'h3 is drained',
  ]);
  await says('top', [/h3 +drained/, /!huge +0\/2 .* no suitable node/]);
  await says('doctor', [
    'critical: memory',
    'ps --explain huge',
    'warning: images on h3',
    'skein pull localhost:1/absent:1',
    'exit 2',
  ]);
  await cluster.on('h1').updateNode('h3', { Availability: 'active' });
});

test('explain shows the last failure of a replica that has no task', async () => {
  onTestFinished(() => cluster.remove('once'));
  await skein('service create -d --name once --restart-condition none --no-resolve-image web:1 false');
  await says('service ps --explain once', [/once\.1: Ended on h\d as failed: .*exit \(1\)/]);
});

test('a dry run shows the difference, the placement and the failure, and changes nothing', async () => {
  onTestFinished(() => cluster.remove('web'));
  await cluster.on('h1').createService(
    service('web', {
      replicas: 3,
      endpoint: { Ports: [{ TargetPort: 80, PublishedPort: 8080, PublishMode: 'host' }] },
    }),
  );
  await cluster.whole('web', 3);
  const before = await skein('service inspect web');
  await says('service scale --dry-run web=4', [
    'Replicas: 3 -> 4',
    '1 task would wait',
    'h2 has another task on host port 8080/tcp',
    'exit 1',
  ]);
  await says('service update --dry-run --env-add A=1 --update-order start-first web', [
    '+ Env: A=1',
    /h3 +1 +1 +1 +1/,
    'exit 0',
  ]);
  await says('service rollback --dry-run web', ['does not have a previous spec', 'exit 1']);
  await says('service create --dry-run --no-resolve-image --name all --mode global web:1', [
    '+ Mode.Global',
    /h3 +0 +0 +1 +1/,
    'exit 0',
  ]);
  expect(await skein('service inspect web')).toBe(before);
  expect(await skein('service ls --format {{.Name}}')).toBe('web\nexit 0');
});

test('the doctor of a worker finds the closed port of its manager', async () => {
  await drop('h1', 'tcp dport 2377 tcp flags == syn');
  await says(
    'doctor',
    ['this node only', `ports on ${addressOf('h1')}\n`, '\n  2377/tcp does not answer h2'],
    'h2',
  );
});

test('the doctor finds a wrong clock, a closed tunnel and an even number of managers', async () => {
  await lab.stop('h3');
  // The hosts share one kernel, so only the daemon's clock can be wrong.
  await lab.start('h3', {
    NODE_OPTIONS: '--import=data:text/javascript,Date.now=(now=>()=>now()+6e5)(Date.now)',
  });
  await cluster.on('h1').updateNode('h2', { Role: 'manager' });
  await drop('h2', 'udp dport 4789');
  await says(
    'doctor',
    [
      'clocks on h3\n  node h3 has a wrong clock\n  The clock is 10 minutes ahead',
      'ports on h2\n  node h2 has trouble with the network\n  4789/udp does not answer h1, h3',
      'skein node promote h3\n',
    ],
    'h2',
  );
});

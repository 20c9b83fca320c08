// Grants through real sshd, with skein and with docker: what their keys open, what they do not, and how they end.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { dockerClients } from '../support/api/docker_client.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, type Host, lab } from './support/lab.ts';
import { authorizedKeysOf, hasSshd, SshUser, sshAddressOf, startSshd } from './support/sshd.ts';

const [docker] = dockerClients();

describe.skipIf(!hasSshd || docker === undefined)('grants by ssh', () => {
  useCluster({ managers: 2 });
  const ana = new SshUser();
  const ci = new SshUser();
  afterAll(() => {
    ana.close();
    ci.close();
  });
  const root = async (line: string, host: Host = 'h1') =>
    (await lab.exec(host, ['skein', ...line.split(' ')])).stdout;
  const dockerOn = (host: Host) => [docker?.path ?? '', '-H', sshAddressOf(host)];
  const mayFail = { mayFail: true };
  /** On h1, so that h2 has to forward the calls about it. */
  let task = '';

  /** Starts a command that does not end by itself. */
  function follow(user: SshUser, [program = '', ...args]: readonly string[]) {
    const child = spawn(program, args, { env: user.env });
    onTestFinished(() => void child.kill());
    const seen = { text: '', ended: once(child, 'close') };
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        seen.text += chunk;
      });
    }
    return seen;
  }

  beforeAll(async () => {
    await Promise.all([startSshd('h1'), startSshd('h2', false)]);
    await root(`access add ana --role admin --ssh-key ${ana.publicKey}`);
    const place = [
      '--label=com.docker.stack.namespace=shop',
      '--container-label=com.docker.stack.namespace=shop',
      '--constraint=node.hostname==h1',
    ];
    const ticks = ['sh', '-c', 'while echo tick; do sleep 0.2; done'];
    const create = ['service', 'create', '-d', '--name=shop_web', '--no-resolve-image', '--stop-signal=KILL'];
    await ana.skein('h1', [...create, ...place, WEB_IMAGE, ...ticks]);
    task = await eventually('the task runs', 30_000, async () => (await root('ps -q')).trim() || undefined);
  });

  it('add says how to connect, and the key then works on each manager, with and without PAM', async () => {
    const said = await root(`access add ci --role deploy --stack shop* --ssh-key ${ci.publicKey} --ttl 90d`);
    expect(said).toContain(`docker -H ssh://skein@`);
    await expect.poll(() => authorizedKeysOf('h2')).toMatch(/^restrict,expiry-time="\d{8}",command=.* ci$/m);
    expect((await ci.skein('h2', ['service', 'ls'])).stdout).toContain('shop_web');
    expect((await ci.run([...dockerOn('h1'), 'service', 'ls'])).stdout).toContain('shop_web');
  });

  it('the key opens no shell, no other command, no sftp and no tunnel', async () => {
    const account = `skein@${addressOf('h1')}`;
    const [shell, command, sftp, tunnel] = await Promise.all([
      ana.run(['ssh', '-T', account], mayFail),
      ana.run(['ssh', account, 'skein system dial-stdio; id'], mayFail),
      ana.run(['ssh', '-s', account, 'sftp'], mayFail),
      ana.run(['ssh', '-W', `${addressOf('h2')}:22`, account], mayFail),
    ]);
    const refusal = { code: 1, stdout: '', stderr: expect.stringContaining("opens only skein's API") };
    expect([shell, command, sftp]).toMatchObject([refusal, refusal, { code: 1, stdout: '' }]);
    expect(tunnel).toMatchObject({ code: 255, stdout: '' });
  });

  it('exec, cp and build work, also on the container of another node', async () => {
    const input = 'sesame\n'.repeat(100_000);
    const [file, copy] = [join(ci.home, 'file'), join(ci.home, 'copy')];
    const echoed = await ci.run([...dockerOn('h1'), 'exec', '-i', task, 'cat'], { input });
    expect(echoed.stdout === input).toBe(true);
    expect((await ci.skein('h2', ['exec', task, 'sh', '-c', 'exit 7'], mayFail)).code).toBe(7);
    writeFileSync(file, input);
    await ci.skein('h2', ['cp', file, `${task}:/file`]);
    await ci.run([...dockerOn('h2'), 'cp', `${task}:/file`, copy]);
    expect(readFileSync(copy, 'utf8') === input).toBe(true);
    const recipe = `FROM ${WEB_IMAGE}\nLABEL by=ana\n`;
    expect((await ana.skein('h1', ['build', '-q', '-'], { input: recipe })).stdout).toMatch(/^sha256:/);
  });

  it('removing a grant ends its streams on each manager, also those of --as', async () => {
    const streams = [
      follow(ci, ['skein', '-H', sshAddressOf('h2'), 'service', 'logs', '-f', 'shop_web']),
      follow(ci, [...dockerOn('h1'), 'attach', '--no-stdin', '--sig-proxy=false', task]),
      follow(ana, ['skein', '-H', sshAddressOf('h2'), '--as', 'ci', 'logs', '-f', task]),
    ];
    const events = follow(ci, [...dockerOn('h2'), 'events', '--since=1h']);
    await expect.poll(() => streams.filter(({ text }) => text.includes('tick')).length).toBe(3);
    await expect.poll(() => events.text).toContain('service create');
    await root('access rm ci');
    await Promise.all([...streams, events].map(({ ended }) => ended));
    expect(streams[0]?.text).toContain('a grant that has ended or was removed');
    expect((await ci.skein('h2', ['service', 'ls'], mayFail)).stderr).toContain('may have been removed');
  });

  it('the audit has the calls to both managers, under the names of their users and objects', async () => {
    const format = '{{.Manager}},{{.Who}},{{.As}},{{.Action}},{{.Object}},{{.Outcome}}';
    await ana.skein('h2', ['--as', 'ana', 'node', 'update', '--label-add=a=b', 'h1']);
    const { stdout } = await ana.skein('h2', ['audit', '--format', format]);
    // A call that takes long is only `begun`.
    const lines = stdout.replace(/shop_web\.1\.\w+/g, 'task').replace(/,(?:done|begun)$/gm, '');
    expect(lines.split('\n')).toEqual(
      expect.arrayContaining([
        'h1,ana,,service create,shop_web',
        'h1,ci,,exec,task',
        'h2,ci,,exec,task',
        'h2,ci,,cp to,task',
        'h2,ci,,cp from,task',
        'h1,ci,,attach,task',
        'h2,ana,ana,node update,h1',
      ]),
    );
  });

  it('both commands say that a grant has ended', async () => {
    await root(`access add brief --role view --ssh-key ${ci.publicKey} --ttl 1ms`);
    for (const command of [dockerOn('h1'), ['skein', '-H', sshAddressOf('h1')]]) {
      const { stderr } = await ci.run([...command, 'service', 'ls'], mayFail);
      expect(stderr).toMatch(/^Error response from daemon: grant brief has ended/);
    }
  });

  it('a manager that restarts without a leader knows the last change', async () => {
    await root('access rm brief');
    await root(`access add late --role view --ssh-key ${ci.publicKey}`, 'h2');
    await Promise.all([lab.stop('h1', { hard: true }), lab.stop('h2')]);
    const [{ stdout }] = await Promise.all([ci.skein('h2', ['version']), lab.start('h2')]);
    expect(stdout).toContain('Server');
    expect((await ana.skein('h2', ['audit'])).stderr).toContain(
      `manager ${addressOf('h1')}:2377 are missing`,
    );
    await lab.start('h1');
  });

  it('a manager that is demoted has no keys', async () => {
    await expect.poll(() => root('node demote h2')).toContain('demoted');
    await expect.poll(() => authorizedKeysOf('h2')).toBe('');
  });

  it('both commands say that a manager is locked', async () => {
    await root('swarm update --autolock=true');
    await lab.stop('h1');
    await lab.start('h1');
    for (const command of [dockerOn('h1'), ['skein', '-H', sshAddressOf('h1')]]) {
      const { stderr } = await ana.run([...command, 'service', 'ls'], mayFail);
      expect(stderr).toMatch(/^Error response from daemon: this manager is locked/);
    }
  });
});

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { contextBed, managerOf, namedDaemon } from '../test/context_bed.ts';

const WORKER = { LocalNodeState: 'active', ControlAvailable: false };
const LEADERLESS = { LocalNodeState: 'active', ControlAvailable: true, Error: 'no leader' };
const LIST = '--context prod volume ls -q';

// Time passes only where a test says so.
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

/** Takes connections, and never answers. */
async function silentHost(folder: string) {
  const path = join(folder, 'silent.sock');
  const server = createServer((socket) => socket.resume()).listen(path);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { host: `unix://${path}`, asked: once(server, 'connection') };
}

describe('a context with several managers', () => {
  it('asks only the first while that one is well', async () => {
    const { run, store } = contextBed();
    const [h1, h2] = [await namedDaemon('h1', managerOf('P')), await namedDaemon('h2', managerOf('P'))];
    store.write('prod', { Addresses: [h1.host, h2.host] });
    expect(await run(LIST)).toEqual({ code: 0, stdout: 'h1\n', stderr: '' });
    expect(h2.asked).toEqual([]);
    expect(store.read('prod').ClusterID).toBe('P');
  });

  it.each([
    ['is a worker', WORKER],
    ['is a manager without a leader', LEADERLESS],
    ['is locked', { LocalNodeState: 'locked' }],
    ['belongs to cluster S, not to P', managerOf('S')],
  ])('passes over one that %s, and begins with the other next time', async (reason, swarm) => {
    const { run, store } = contextBed();
    const [h1, h2] = [await namedDaemon('h1', swarm), await namedDaemon('h2', managerOf('P'))];
    store.write('prod', { Addresses: [h1.host, h2.host], ClusterID: 'P' });
    expect(await run(LIST)).toEqual({
      code: 0,
      stdout: 'h2\n',
      stderr: `Context prod uses ${h2.host}. ${h1.host}: ${reason}\n`,
    });
    expect(new Set(h1.asked.splice(0).map(({ path }) => path))).toEqual(new Set(['/info']));
    expect(await run(LIST)).toEqual({ code: 0, stdout: 'h2\n', stderr: '' });
    expect(h1.asked).toEqual([]);
  });

  it('gives a silent one a head start of less than a second and a half', async () => {
    const { run, store, home } = contextBed();
    const [h1, h2] = [await silentHost(home), await namedDaemon('h2', managerOf('P'))];
    store.write('prod', { Addresses: [h1.host, h2.host] });
    const ran = run(LIST);
    await h1.asked;
    vi.advanceTimersByTime(1_500);
    expect(await ran).toMatchObject({ stdout: 'h2\n', stderr: expect.stringContaining('does not answer') });
  });

  it('names each address with its reason if none answers', async () => {
    const { run, store, home } = contextBed();
    const [h1, h3] = [await namedDaemon('h1', LEADERLESS), await silentHost(home)];
    store.write('prod', { Addresses: [h1.host, 'unix:///nonexistent/h2', h3.host] });
    const ran = run(LIST);
    await h3.asked;
    vi.advanceTimersByTime(15_000);
    expect((await ran).stderr.split('\n')).toEqual([
      'no manager of context prod answers:',
      `  ${h1.host}: is a manager without a leader`,
      expect.stringMatching(/h2: no skein daemon/),
      `  ${h3.host}: does not answer`,
      `To find out why, run \`skein -H ${h1.host} doctor\``,
      '',
    ]);
  });

  it('does not repeat a change whose answer was lost', async () => {
    const { run, store } = contextBed();
    const [h1, h2] = [await namedDaemon('h1', managerOf('P')), await namedDaemon('h2', managerOf('P'))];
    const cut = () => {
      throw new Error('the host dies');
    };
    h1.answers = { ...h1.answers, 'POST /volumes/create': cut };
    store.write('prod', { Addresses: [h1.host, h2.host] });
    expect((await run('--context prod volume create data')).code).toBe(1);
    expect([...h1.asked, ...h2.asked].filter(({ method }) => method === 'POST')).toHaveLength(1);
  });

  it('lets no manager that happens to answer leave the cluster', async () => {
    const { run, store } = contextBed();
    const h1 = await namedDaemon('h1', managerOf('P'));
    store.write('prod', { Addresses: [h1.host, 'unix:///nonexistent/h2'] });
    expect((await run('--context prod swarm leave --force')).stderr).toContain('name the host with -H');
    expect(h1.asked).toEqual([]);
  });
});

it('a context with one address takes any daemon, but no other cluster', async () => {
  const { run, store } = contextBed();
  store.write('prod', { Addresses: [(await namedDaemon('h1', WORKER)).host], ClusterID: 'P' });
  expect((await run(LIST)).stdout).toBe('h1\n');
  store.write('prod', { Addresses: [(await namedDaemon('h1', managerOf('S'))).host], ClusterID: 'P' });
  expect(await run(LIST)).toMatchObject({ code: 1, stderr: expect.stringContaining('belongs to cluster S') });
});

describe('ssh', () => {
  /** Notes each login. The host `new` works only if ssh may ask. */
  const SSH = `#!/bin/sh
case " $* " in *' -G '*) echo "$SETTINGS"; exit ;; *BatchMode=yes*) way=batch ;; *) way=asks ;; esac
case $* in *ControlPath=*) way="$way shared" ;; esac
while [ "$1" != -- ]; do shift; done
echo "$2 $way" >>"$HOME/logins"
case "$2 $way" in 'new batch'*) echo 'Host key verification failed.' >&2; exit 255 ;; esac
exec "${process.execPath}" -e 'process.stdin.pipe(net.connect(process.argv[1].slice(7))).pipe(process.stdout)' "$5"
`;

  async function loginsFor(hosts: readonly string[], env: Record<string, string>): Promise<string> {
    const { run, store, home, write } = contextBed();
    const { socket } = await namedDaemon('h1', managerOf('P'));
    write('bin/ssh', SSH);
    store.write('prod', { Addresses: hosts.map((host) => `ssh://${host}${socket}`) });
    expect((await run(LIST, { env: { PATH: join(home, 'bin'), ...env } })).stdout).toBe('h1\n');
    return readFileSync(join(home, 'logins'), 'utf8');
  }

  it('logs in once for the probe and the command', async () => {
    expect(await loginsFor(['h1', 'h2'], {})).toBe('h1 batch shared\n');
  });

  it('asks its question for one host alone', async () => {
    expect(await loginsFor(['new', 'h2'], { SSH_ASKPASS: 'ask' })).toBe(
      'new batch shared\nnew asks shared\n',
    );
  });

  it('says once what is wrong with all hosts', async () => {
    const { run, store, home, write } = contextBed();
    write('bin/ssh', "#!/bin/sh\necho 'Permission denied (publickey).' >&2; exit 255\n");
    store.write('prod', { Addresses: ['ssh://h1', 'ssh://h2'] });
    const { stderr } = await run(LIST, { env: { PATH: join(home, 'bin') } });
    expect(stderr).toMatch(/^each manager of context prod fails in the same way: .+\n$/);
  });

  it('lets completion rest for a minute after a refused login', async () => {
    const { run, store, home, write } = contextBed();
    write(
      'bin/ssh',
      `#!/bin/sh\necho >>${home}/logins; echo 'Permission denied (publickey).' >&2; exit 255\n`,
    );
    store.write('prod', { Addresses: ['ssh://h1'] });
    store.use('prod');
    const callsAfter = async (line: string) => {
      await run(line, { env: { PATH: join(home, 'bin') } });
      return readFileSync(join(home, 'logins')).length;
    };
    const TAB = '__complete service logs w';
    const first = await callsAfter(TAB);
    expect(await callsAfter(TAB)).toBe(first);
    expect(await callsAfter('volume ls')).toBe(2 * first);
    store.noteRefusal('prod', store.refusedAt('prod') - 60_000);
    expect(await callsAfter(TAB)).toBe(3 * first);
  });

  it("keeps the user's own sharing of logins", async () => {
    expect(await loginsFor(['h1'], { SETTINGS: 'controlpath /home/me/.ssh/c' })).toBe('h1 batch\n');
  });
});

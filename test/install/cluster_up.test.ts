// `skein cluster up` on Debian servers with real sshd, sudo, apt and systemd. Each test goes on where the one before ended.
// They take minutes, so only the long run has them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { SKEIN_VERSION } from '../../cli/version.ts';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { namedPackage } from './shared_packages.ts';

const THREE = ['root@h1', 'admin@h2', 'root@h3'];
const NEWER = '99.0.0';
/** The same package, but it and its daemon tell a higher version. */
const MAKE_NEWER = `
dpkg-deb -R "$1" "$2.tree" && cd "$2.tree"
sed -i 's/^Version: .*/Version: ${NEWER}/' DEBIAN/control
sed -i 's/"${SKEIN_VERSION}"/"${NEWER}"/' usr/lib/skein/dist/daemon/bundle.js
dpkg-deb --root-owner-group -Znone -b . "$2"`;

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')('cluster up', { timeout: SERVER_LIMIT_MS }, () => {
  let folder = '';
  let newer = '';
  let servers: Servers;
  const up = (...args: readonly string[]) =>
    run('nsenter', servers.asUser(...servers.clusterUp(...args)), {
      mayFail: true,
      timeoutMs: SERVER_LIMIT_MS,
    });
  const succeeds = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await up(...args);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout + stderr).not.toMatch(/SWMTKN|SWMKEY/);
    return stdout;
  };
  const fails = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await up(...args);
    expect(code, stdout + stderr).toBe(1);
    return stderr;
  };
  const nodes = async (format: string) =>
    (await servers.sh(1, `skein node ls --format '{{.Hostname}} ${format}' | sort`)).split('\n');
  const onAll = (script: string) => Promise.all([1, 2, 3, 4].map((number) => servers.sh(number, script)));

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skt-up-'));
    servers = new Servers(projectRoot, folder, 4);
    const file = await namedPackage(folder);
    newer = file.replace(`_${SKEIN_VERSION}_`, `_${NEWER}_`);
    await run('sh', ['-ec', MAKE_NEWER, 'sh', file, newer], { timeoutMs: BUILD_LIMIT_MS });
    await servers.start();
  }, BUILD_LIMIT_MS + SERVER_LIMIT_MS);
  afterAll(async () => {
    await servers.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it('refuses an unknown host key, whatever the configuration says', async () => {
    const lax = join(folder, 'lax');
    const settings = `StrictHostKeyChecking no\nUserKnownHostsFile ${folder}/none\n`;
    writeFileSync(lax, settings + readFileSync(servers.sshConfig, 'utf8'));
    expect(await fails('-F', lax, 'root@h1')).toMatch(/^root@h1: .*Host key verification failed.*Log in/s);
  });

  it('names a taken port and closed paths, and installs nothing', async () => {
    expect(await fails('--listen-port=22', ...THREE)).toContain('admin@h2: port 22/tcp is in use');
    await servers.sh(
      3,
      'iptables -A INPUT -p udp --dport 4789 -j DROP; iptables -A INPUT -p tcp --dport 2377 -j DROP',
    );
    const said = await fails(...THREE).finally(() => servers.sh(3, 'iptables -F INPUT'));
    expect(said.split('\n').map((line) => line.replace(/: open .*/, ''))).toEqual([
      'root@h1: it cannot reach 10.0.0.3:2377',
      'admin@h2: it cannot reach 10.0.0.3:2377',
      'root@h3: no packet arrives at 10.0.0.3:4789',
      'Nothing was changed.',
      '',
    ]);
    expect(await succeeds('--dry-run', ...THREE)).toMatch(
      /^admin@h2 +10.0.0.2 +manager +install \S+, join$/m,
    );
    const { Hosts } = JSON.parse(await succeeds('--dry-run', '--format=json', ...THREE));
    expect(Hosts[1]).toMatchObject({
      Host: 'admin@h2',
      Role: 'manager',
      Entry: 'join',
      InstalledVersion: '',
    });
    expect(await onAll('command -v skein || true')).toEqual(['', '', '', '']);
  });

  it('forms the cluster when it is run again after a failure', async () => {
    // The package's last script fails, so dpkg leaves it half configured.
    await servers.sh(3, 'mv /usr/sbin/groupadd /root');
    const said = await fails(...THREE).finally(() => servers.sh(3, 'mv /root/groupadd /usr/sbin'));
    expect(said).toMatch(/^root@h3: apt could not install.*groupadd.*same command again/s);
    const output = await succeeds(...THREE);
    expect(output.match(/^\S+(?=: installing)/gm)).toEqual(['root@h3']);
    expect(output).toContain('Examined the cluster and 3 nodes');
    expect(await nodes('{{.Status}} {{if .ManagerStatus}}manager{{end}}')).toEqual([
      'h1 Ready manager',
      'h2 Ready manager',
      'h3 Ready manager',
    ]);
  });

  it('changes nothing the next time', async () => {
    const daemons = () => onAll('systemctl show -P MainPID skeind');
    const before = await daemons();
    expect((await succeeds(...THREE)).match(/nothing to do/g)).toHaveLength(3);
    expect(await daemons()).toEqual(before);
  });

  it('asks on a terminal for the password of sudo, and before it begins', async () => {
    await servers.sh(
      4,
      "echo 'admin:open sesame' | chpasswd; echo 'admin ALL=(ALL) ALL' >/etc/sudoers.d/admin",
    );
    expect(await fails('admin@h4')).toContain('sudo wants a password');
    const line = servers.clusterUp('admin@h4').join(' ');
    const terminal = spawn('nsenter', servers.asUser('script', '-qec', line, '/dev/null'));
    let screen = '';
    terminal.stdout.on('data', (chunk) => {
      screen += chunk;
    });
    try {
      await expect.poll(() => screen).toContain('Password for sudo on admin@h4');
      terminal.stdin.write('open sesame\r');
      await expect.poll(() => screen).toContain('Go on?');
      terminal.stdin.write('y\r');
      expect(await once(terminal, 'close'), screen).toEqual([0, null]);
    } finally {
      terminal.kill();
    }
    expect(screen).toContain('Examined the cluster and 1 node');
    expect(screen + (await servers.sh(4, 'journalctl -a -t sudo'))).not.toContain('sesame');
  });

  it('leaves a host of another cluster alone, and adds it once it has left', async () => {
    const identity = () => servers.sh(4, "skein info --format '{{.Swarm.Cluster.ID}} {{.ServerVersion}}'");
    const before = await identity();
    expect(await fails('--package', newer, ...THREE, 'root@h4')).toContain(
      'root@h4: it belongs to another cluster',
    );
    expect(await identity()).toBe(before);
    await servers.sh(4, 'apt-get remove -y skein');
    expect(await fails('root@h1', 'root@h4')).toContain(
      'root@h4: /var/lib/skein holds the state of a cluster',
    );
    await servers.sh(4, 'apt-get purge -y skein');
    expect(await succeeds('admin@h2', 'root@h4')).toContain('root@h4: joining as a worker');
    expect(await nodes('{{.Status}}')).toContain('h4 Ready');
  });

  it('upgrades one node at a time and the leader last, with autolock, while containers run on', async () => {
    await succeeds(...THREE, 'root@h4');
    await run(`${projectRoot}deploy/web-image.sh`, [join(folder, 'web.tar')]);
    await servers.put(1, join(folder, 'web.tar'));
    await servers.sh(
      1,
      `skein image import web.tar web:1
      skein service create --name idle --mode global web:1 /bin/sleep 9999
      skein swarm update --autolock`,
    );
    const before = await onAll('pgrep -x sleep');
    const leader = (await nodes('{{.ManagerStatus}}')).find((line) => line.endsWith('Leader'))?.slice(0, 2);
    const output = await succeeds('--package', newer, ...THREE, 'root@h4');
    const order = ['h4', ...['h1', 'h2', 'h3'].filter((host) => host !== leader), leader];
    expect(output.match(/h\d: (upgrading|ready)/g)).toEqual(
      order.flatMap((host) => [`${host}: upgrading`, `${host}: ready`]),
    );
    expect(await nodes('{{.EngineVersion}}')).toEqual([1, 2, 3, 4].map((number) => `h${number} ${NEWER}`));
    expect(await onAll('pgrep -x sleep')).toEqual(before);
    expect(await fails(...THREE)).toContain('the package is older');
  });

  it('brings a cluster back from its backups', async () => {
    const keys = join(folder, 'backup.env');
    const two = ['--package', newer, 'root@h1', 'admin@h2'];
    const newDisk = 'systemctl stop skeind && rm -rf /var/lib/skein && systemctl start skeind';
    const wipe = () => onAll(`skein swarm leave --force && ${newDisk} || true`);
    writeFileSync(keys, 'RESTIC_PASSWORD=of-restic\nSKEIN_PASSPHRASE=of-the-managers\n');
    await run(`${projectRoot}deploy/web-image.sh`, [join(folder, 'web.tar')]);
    await servers.put(1, keys, join(folder, 'key'), servers.knownHosts, join(folder, 'web.tar'));
    await wipe();
    await succeeds(...two);
    const target =
      'sftp:root@10.0.0.3:backups --keys-file backup.env --ssh-key key --known-hosts known_hosts';
    const set = `skein backup set ${target}`;
    await servers.sh(
      1,
      `rsync --version
      skein image import web.tar web:1
      skein service create --name db --init --constraint node.role==manager --mount src=data,dst=/data web:1 /bin/sleep 9999
      echo kept >/var/lib/skein/volumes/data/_data/file
      ${set}
      skein backup now`,
    );
    await wipe();
    expect(await servers.sh(1, 'skein volume ls -q; skein images -q')).toBe('');
    const restore = () => succeeds('--restore', ...target.split(' '), ...two);
    expect(await restore()).toContain('Restored volume data on h1');
    await expect.poll(() => servers.sh(1, 'skein exec db.1 /bin/busybox cat /data/file')).toBe('kept');
    expect(await restore()).not.toContain('Restored volume');
    await onAll('skein swarm leave --force && skein system prune -af && skein volume rm data || true');
    expect(await restore()).toContain('Restored volume data on h1');
    await expect.poll(() => servers.sh(1, 'skein exec db.1 /bin/busybox cat /data/file')).toBe('kept');
  });

  it('has put no token or key into arguments, and leaves no package behind', async () => {
    // sudo logs the arguments of everything that ran on this host.
    const log = await servers.sh(2, 'journalctl -a -o cat -t sudo');
    expect(log).toContain('dial-stdio');
    expect(log).not.toMatch(/SWMTKN|SWMKEY/);
    expect(await onAll("find /var/tmp -name 'skein.*'")).toEqual(['', '', '', '']);
  });
});

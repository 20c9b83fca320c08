// `skein cluster up` on two servers that need different packages: one has apt, and the other one's apt is taken away.
// It takes minutes, so only the long run has it. Each test goes on where the one before ended.
import { copyFileSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { SKEIN_VERSION } from '../../cli/version.ts';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { copyPackages } from './shared_packages.ts';

const DEB = `skein_${SKEIN_VERSION}_amd64.deb`;
const ARCHIVE = `skein-${SKEIN_VERSION}-linux-amd64.tar.gz`;
const isWanted = process.env['SKEIN_LONG_TESTS'] === '1' && process.arch === 'x64';

describe.runIf(isWanted)('cluster up with a host without apt', { timeout: SERVER_LIMIT_MS }, () => {
  let folder = '';
  let servers: Servers;
  const up = (...flags: readonly string[]) =>
    run('nsenter', servers.asUser(...servers.clusterUp(...flags, 'root@h1', 'admin@h2')), {
      mayFail: true,
      timeoutMs: SERVER_LIMIT_MS,
    });

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skt-up-'));
    servers = new Servers(projectRoot, folder, 2);
    await copyPackages(folder);
    renameSync(join(folder, 'skein.deb'), join(folder, DEB));
    await servers.start();
    await servers.sh(2, 'mv /usr/bin/apt-get /usr/bin/dpkg-query /root');
  }, BUILD_LIMIT_MS + SERVER_LIMIT_MS);
  afterAll(async () => {
    await servers.stop();
    rmSync(folder, { recursive: true, force: true });
  }, SERVER_LIMIT_MS);

  it('names the missing archive and programs, and changes no host', async () => {
    const { code, stderr } = await up();
    expect(code).toBe(1);
    expect(stderr).toContain(`admin@h2: it needs ${ARCHIVE}`);
    expect(stderr).toMatch(/^admin@h2: it lacks crun, nftables, conmon, libatomic,/m);
    expect(await servers.sh(1, 'command -v skein || true')).toBe('');
    await servers.sh(2, 'PATH=$PATH:/root apt-get install -y runc conmon nftables tini procps libatomic1');
  });

  it('unpacks nothing of an archive whose name is not true', async () => {
    const other = 'skein-99.0.0-linux-amd64.tar.gz';
    copyFileSync(join(folder, 'skein.tar.gz'), join(folder, other));
    const line = servers.asUser(...servers.clusterUp('--package', other, 'admin@h2'));
    const { stderr } = await run('nsenter', line, { mayFail: true, timeoutMs: SERVER_LIMIT_MS });
    expect(stderr).toContain('the file is not the archive of skein 99.0.0 for amd64');
    expect(await servers.sh(2, 'find /usr -name "skein*"')).toBe('');
  });

  it('sends each host its own package, and repeats an install that failed', async () => {
    renameSync(join(folder, 'skein.tar.gz'), join(folder, ARCHIVE));
    await servers.sh(2, 'mv /usr/sbin/groupadd /root; ln -s /bin/false /usr/sbin/groupadd');
    const failed = await up().finally(() => servers.sh(2, 'mv /root/groupadd /usr/sbin'));
    expect(failed.stdout).toContain(`Package: ${DEB} for root@h1\nPackage: ${ARCHIVE} for admin@h2\n`);
    expect(failed.stderr).toContain('admin@h2: the archive could not be installed');
    const { code, stdout, stderr } = await up();
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain('Examined the cluster and 2 nodes');
    expect(stderr).toContain('admin@h2: it has no restic');
    expect(await servers.sh(2, 'systemctl is-enabled skeind')).toBe('enabled');
    expect((await up()).stdout.match(/nothing to do/g)).toHaveLength(2);
  });

  it('upgrades a host by the archive if it has one, also when it has apt', async () => {
    const daemon = () => servers.sh(2, 'systemctl show -P MainPID skeind');
    const before = await daemon();
    await servers.sh(
      2,
      `mv apt-get dpkg-query /usr/bin; sed -i 's/"version": "[^"]*"/"version": "1.1.0"/' /usr/lib/skein/package.json`,
    );
    const { code, stdout, stderr } = await up();
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toContain(`upgrade 1.1.0 to ${SKEIN_VERSION}\n\nPackage: ${ARCHIVE}\n`);
    expect(await daemon()).not.toBe(before);
    expect((await up()).stdout.match(/nothing to do/g)).toHaveLength(2);
  });
});

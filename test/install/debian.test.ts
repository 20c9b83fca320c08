// Installs, upgrades, removes and purges the Debian package on Debian 12 and 13 with systemd. It also replaces an installation
// by hand. Each test goes on where the one before ended. They take minutes, so only the long run has them.
// SKEIN_PACKAGE=FILE.deb tests a package that is already built. Otherwise the package gets the Node.js that runs this test.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { BUILD_LIMIT_MS, documentedTarCommands } from './packages.ts';
import { copyPackages } from './shared_packages.ts';

const HOST = `${projectRoot}test/install/debian_host.sh`;
const ADDRESS = '10.0.0.1';
const REPLICAS = 2;
/** The first time a root of the release is made, and packages are fetched for it. */
const UP_LIMIT_MS = 900_000;
const APT_LIMIT_MS = 400_000;
const READY_LIMIT_MS = 60_000;

const apt = (...args: readonly string[]) =>
  run(HOST, ['exec', 'apt-get', '-y', '-q', '--no-install-recommends', ...args], { timeoutMs: APT_LIMIT_MS });
/** A shell line on the host: its output. */
const sh = async (line: string): Promise<string> =>
  (await run(HOST, ['exec', 'sh', '-c', line], { timeoutMs: READY_LIMIT_MS })).stdout.trim();
const exists = async (...paths: readonly string[]): Promise<string> =>
  await sh(`for path in ${paths.join(' ')}; do if [ -e "$path" ]; then echo "$path"; fi; done`);

/** Answers also while skeind restarts, because systemd keeps its socket. */
const ready = () => eventually('skeind answers', READY_LIMIT_MS, async () => (await sh('skein info')) !== '');
const replicas = () => sh("pgrep -x busybox | sort -n | tr '\\n' ' '");
const whole = () =>
  eventually('the service is whole', READY_LIMIT_MS, async () =>
    (await sh("skein service ls --format '{{.Replicas}}'")).startsWith(`${REPLICAS}/${REPLICAS}`),
  );
const containerIds = () =>
  sh(
    'curl -fsS --unix-socket /run/skein/skein.sock http://skein/containers/json | grep -o \'"Id":"[^"]*"\' | sort',
  );

async function serve(): Promise<void> {
  await ready();
  await sh(`skein swarm init --advertise-addr ${ADDRESS}`);
  await sh(
    `skein image import --change 'CMD ["/bin/busybox","httpd","-f","-p","0.0.0.0:80","-h","/www"]' /root/web.tar web:1`,
  );
  await sh(`skein service create --name web --init --replicas ${REPLICAS} --publish 8080:80 web:1`);
}

/** The same package with a higher version: what apt and the maintainer scripts see of an upgrade. */
async function makeNewer(folder: string, from: string, to: string): Promise<void> {
  const tree = join(folder, 'newer');
  await run('dpkg-deb', ['-R', from, tree], { timeoutMs: BUILD_LIMIT_MS });
  await run('sed', ['-i', 's/^Version: .*/Version: 99.0.0/', join(tree, 'DEBIAN/control')]);
  await run('dpkg-deb', ['--root-owner-group', '-Znone', '-b', tree, to], { timeoutMs: BUILD_LIMIT_MS });
}

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')('the Debian package', () => {
  let folder = '';

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skt-debian-'));
    const built = process.env['SKEIN_PACKAGE'];
    await copyPackages(folder);
    if (built !== undefined) {
      await run('cp', [built, join(folder, 'skein.deb')]);
    }
    await makeNewer(folder, join(folder, 'skein.deb'), join(folder, 'newer.deb'));
    await run(`${projectRoot}deploy/web-image.sh`, [join(folder, 'web.tar')]);
  }, 2 * BUILD_LIMIT_MS);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  describe.each(['bookworm', 'trixie'])('on %s', (suite) => {
    beforeAll(async () => {
      await run(HOST, ['up', suite], { timeoutMs: UP_LIMIT_MS });
      await run(HOST, [
        'put',
        ...['skein.deb', 'skein.tar.gz', 'newer.deb', 'web.tar'].map((name) => join(folder, name)),
      ]);
    }, UP_LIMIT_MS);
    afterAll(() => run(HOST, ['down'], { timeoutMs: APT_LIMIT_MS }), APT_LIMIT_MS);

    it('installs with what it needs, and runs a service', { timeout: 2 * APT_LIMIT_MS }, async () => {
      await apt('install', '/root/skein.deb');
      await serve();
      await whole();
      expect(await sh(`curl -fsS http://${ADDRESS}:8080/`)).toMatch(/^replica=/);
      expect(await sh('systemctl is-enabled skeind.service skeind.socket')).toBe('enabled\nenabled');
      expect(await sh('stat -c %G /run/skein/skein.sock')).toBe('docker');
    });

    it('brings manual pages and completion', async () => {
      expect(await sh('cat /usr/share/doc/skein/docs/operating.md')).toMatch(/^# Install/);
      expect(await sh('man skein-service-create; man skeind')).toMatch(
        /skein service create[\s\S]*--advertise-addr|--exec-root/,
      );
      const completion = '/usr/share/bash-completion';
      expect(
        await sh(
          `bash -c '. ${completion}/bash_completion; . ${completion}/completions/skein; complete -p skein'`,
        ),
      ).toMatch(/ skein$/);
    });

    it('keeps containers through an upgrade', { timeout: 2 * APT_LIMIT_MS }, async () => {
      const before = [await replicas(), await containerIds()];
      expect(before[0]?.split(' ')).toHaveLength(REPLICAS);
      const daemon = await sh('systemctl show -P MainPID skeind');
      await apt('install', '/root/newer.deb');
      expect(await sh('systemctl show -P MainPID skeind')).not.toBe(daemon);
      await ready();
      await whole();
      expect([await replicas(), await containerIds()]).toEqual(before);
    });

    it('gives skeind the flags in skeind.env', async () => {
      await sh(`echo 'SKEIND_FLAGS=--label zone=east' >/etc/skein/skeind.env; systemctl restart skeind`);
      await ready();
      expect(await sh("tr '\\0' ' ' </proc/$(systemctl show -P MainPID skeind)/cmdline")).toMatch(
        /--label zone=east$/,
      );
    });

    it('ends containers and keeps data when it is removed', { timeout: 3 * APT_LIMIT_MS }, async () => {
      await apt('remove', 'skein');
      expect(await sh('pgrep -l "skeind|conmon|busybox" || true')).toBe('');
      expect(await exists('/run/skein', '/usr/lib/skein', '/var/lib/skein', '/etc/skein/skeind.env')).toBe(
        '/var/lib/skein\n/etc/skein/skeind.env',
      );
      await apt('install', '/root/newer.deb');
      await ready();
      await whole();
    });

    it('deletes data and settings when it is purged', { timeout: 2 * APT_LIMIT_MS }, async () => {
      await apt('purge', 'skein');
      expect(await exists('/run/skein', '/usr/lib/skein', '/var/lib/skein', '/etc/skein')).toBe('');
    });

    describe('over an installation by hand', () => {
      it('the unit says how to name a Node.js that systemd does not find', async () => {
        // What a clone has after deploy/prepare.sh, with the Node.js of the package elsewhere.
        await sh(
          [
            'dpkg-deb -x /root/skein.deb /root/tree',
            'mkdir -p /opt/node/bin && mv /root/tree/usr/lib/skein/node /opt/node/bin/node',
            'mv /root/tree/usr/lib/skein /opt/skein && rm -r /root/tree /opt/skein/bin',
          ].join(' && '),
        );
        await run('sh', ['-c', `tar -C "${projectRoot}" -cf "${folder}/clone.tar" bin deploy/systemd`]);
        await run(HOST, ['put', join(folder, 'clone.tar')]);
        await sh(
          [
            'tar -C /opt/skein -xf /root/clone.tar --no-same-owner',
            'ln -s /opt/skein/bin/skein /opt/skein/bin/skeind /usr/local/bin/',
            'cp /opt/skein/deploy/systemd/* /etc/systemd/system/',
            'systemctl daemon-reload',
          ].join(' && '),
        );
        await sh('systemctl start skeind || true');
        expect(await sh('journalctl -u skeind -o cat')).toMatch(
          /^node is not in \S+: add PATH=FOLDER-OF-NODE:\S+ to \/etc\/skein\/skeind.env$/m,
        );
        await sh(
          'mkdir -p /etc/skein; echo PATH=/opt/node/bin:/usr/sbin:/usr/bin >/etc/skein/skeind.env; systemctl restart skeind',
        );
        await sh('ln -s /opt/node/bin/node /usr/local/bin/node');
        await serve();
        await whole();
      });

      it('the package takes its place, and containers run on', { timeout: 2 * APT_LIMIT_MS }, async () => {
        const before = [await replicas(), await containerIds()];
        // Its settings stay as they are.
        await apt('-o', 'Dpkg::Options::=--force-confold', 'install', '/root/skein.deb');
        await ready();
        await whole();
        expect([await replicas(), await containerIds()]).toEqual(before);
        expect(await sh('readlink -f "$(command -v skein)"')).toBe('/usr/lib/skein/bin/skein');
        expect(await sh('systemctl show -P FragmentPath skeind')).toMatch(
          /^(\/usr)?\/lib\/systemd\/system\/skeind.service$/,
        );
        expect(await sh('readlink /proc/$(systemctl show -P MainPID skeind)/exe')).toBe(
          '/usr/lib/skein/node',
        );
        expect(await exists('/usr/local/bin/skein', '/etc/systemd/system/skeind.service')).toBe('');
      });
    });

    it('the tar archive installs and upgrades as the manual says', {
      timeout: 2 * APT_LIMIT_MS,
    }, async () => {
      const install = () => sh(`set -e\n${documentedTarCommands('/root/skein.tar.gz')}`);
      await apt('purge', 'skein');
      await install();
      await serve();
      await whole();
      const before = await replicas();
      await install();
      await sh('systemctl restart skeind');
      await whole();
      expect(await replicas()).toBe(before);
      expect(await sh('readlink /lib')).toBe('usr/lib');
    });
  });
});

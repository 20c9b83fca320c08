// A signed repository on Debian 12 and 13, with the real apt, unattended-upgrades and needrestart. h1 begins with the package
// of 1.2.0, and h2 is bare. Each test goes on where the one before ended. They take minutes, so only the long run has them.
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { SKEIN_VERSION } from '../../cli/version.ts';
import { beside, run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { hasCommit } from '../cluster/upgrade/build.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { documentedCommands, OWNER, Owner, STRANGER } from './releases.ts';

const RELEASE_1_2_0 = 'b123ec6b';
/** On the servers' switch. */
const WEB_SERVER = '10.0.0.254:80';
const URL = `http://${WEB_SERVER}`;
const DOMAIN = 'web.example.test';
const WAIT_MS = 120_000;
const SOURCE = '/etc/apt/sources.list.d/skein.sources';

/** The tests say when an upgrade runs. needrestart restarts without a question, as on Ubuntu. */
const SET_UP = `
systemctl stop apt-daily.timer apt-daily-upgrade.timer
echo 'Acquire::Retries "0"; APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/test
echo '$nrconf{restart} = "a";' >/etc/needrestart/conf.d/test.conf`;
/**
 * The package of 1.2.0 gets the Node.js of this test, which needs libatomic. The released one did not. So a host without it
 * borrows the library behind dpkg's back, and the upgrade must bring its package.
 */
const BORROW_LIBATOMIC = `
! ldconfig -p | grep -q libatomic || exit 0
dpkg -x /var/cache/apt/archives/libatomic1_*.deb borrowed
cp borrowed/usr/lib/*/libatomic.so.1 /usr/local/lib && ldconfig`;
const SERVE = `
skein swarm update --autolock
skein swarm unlock-key -q >unlock.key
skein image import web.tar web:1
skein service create --name web --init --publish 8080:80 --label skein.domain=${DOMAIN}:80 web:1 /bin/sh -c "$1"
skein service create --name echo --init --publish 7007:7 web:1 /bin/nc -ll -p 7 -e /bin/cat`;
/** The image's server, with an answer that never ends. */
const WEB = `
printf '%s\\n' '#!/bin/sh' 'echo Content-Type: text/plain; echo' 'while echo tick; do sleep 0.1; done' >/www/cgi-bin/stream
chmod +x /www/cgi-bin/stream
exec httpd -f -p 0.0.0.0:80 -h /www`;
/** What a mend of the system does: new files take the place of those that skeind, HAProxy and the monitors have open. */
const MEND_SYSTEM = `
library=$(readlink -f /usr/lib/*-linux-gnu/libstdc++.so.6)
cp $library $library.new && mv $library.new $library
apt-get install --reinstall haproxy conmon 2>&1`;
const REINSTALL = 'apt-get install --reinstall skein 2>&1';

const isWanted = process.env['SKEIN_LONG_TESTS'] === '1' && hasCommit(RELEASE_1_2_0);

describe.runIf(isWanted)('a repository for apt', { timeout: SERVER_LIMIT_MS }, () => {
  let owner: Owner;
  let oldPackage = '';

  beforeAll(async () => {
    process.env['SKEIN_DEBIAN_PACKAGES'] = 'unattended-upgrades,needrestart';
    owner = new Owner(mkdtempSync(join(tmpdir(), 'skt-apt-')));
    await owner.start(readFileSync(process.execPath));
    await owner.sh('clone/deploy/release.sh site "$1" "$2"; clone/deploy/web-image.sh web.tar', OWNER, URL);
    oldPackage = await owner.oldPackage(RELEASE_1_2_0);
  }, 3 * BUILD_LIMIT_MS);
  afterAll(async () => {
    delete process.env['SKEIN_DEBIAN_PACKAGES'];
    await owner.stop();
    await rm(owner.folder, { recursive: true, force: true });
  });

  /** Changes a file of the repository for the time of the work. */
  async function whileChanged(file: string, change: string, work: () => Promise<void>): Promise<void> {
    await owner.sh(`cp ${file} kept; ${change}`, STRANGER);
    await work().finally(() => owner.sh(`cp kept ${file}`));
  }

  describe.each(['bookworm', 'trixie'])('on %s', (suite) => {
    let servers: Servers;
    let webServer: ChildProcess | undefined;
    let folder = '';
    const addSource = () => documentedCommands('operating.md', 'apt install skein', URL);
    const state = (host: number) =>
      servers.sh(host, "skein info --format '{{.ServerVersion}} {{.Swarm.LocalNodeState}}'");
    const daemon = (host: number) => servers.sh(host, 'systemctl show -P MainPID skeind');
    const journal = (host: number) =>
      servers.sh(host, 'journalctl --sync; journalctl -q -o cat -t skein -p err');
    const clusterUp = (...hosts: readonly string[]) =>
      run('nsenter', servers.asUser(...servers.clusterUp(...hosts)), {
        mayFail: true,
        timeoutMs: SERVER_LIMIT_MS,
      });
    const bothManage = () =>
      eventually('both managers work', WAIT_MS, async () => {
        const nodes = await servers.sh(1, 'skein node ls');
        return nodes.match(/ Ready +Active +(Leader|Reachable)/g)?.length === 2;
      });

    /** Fails if a request fails meanwhile, a connection is cut, or a container of h1 is replaced. */
    async function underRequests(work: () => Promise<void>): Promise<void> {
      const containers = () => servers.sh(1, 'pgrep -x conmon');
      const before = await containers();
      const words = [process.execPath, `${projectRoot}test/install/visitor.mjs`, '10.0.0.1', DOMAIN];
      const visitor = beside(servers.asUser(...words), ['pipe', 'pipe', 'inherit']);
      const closed = once(visitor, 'close');
      let said = '';
      visitor.stdout?.on('data', (chunk) => {
        said += chunk;
      });
      try {
        await expect.poll(() => said).toContain('begun');
        await work();
      } finally {
        visitor.stdin?.end();
        await closed;
      }
      const report = said.replace('begun\n', '');
      process.stdout.write(`${suite}: ${report}`);
      expect(JSON.parse(report)).toMatchObject({ failures: [] });
      expect(await containers()).toBe(before);
    }

    beforeAll(async () => {
      folder = mkdtempSync(join(owner.folder, 'user-'));
      servers = new Servers(projectRoot, folder, 2);
      await servers.start(suite);
      const site = join(owner.folder, 'site');
      webServer = beside(servers.asUser('busybox', 'httpd', '-f', '-p', WEB_SERVER, '-h', site), 'ignore');
      await Promise.all([1, 2].map((host) => servers.sh(host, SET_UP)));
      await eventually('the web server answers', WAIT_MS, () => servers.sh(2, `curl -fsS ${URL}/skein.asc`));
      copyFileSync(join(site, 'skein.sources'), join(folder, 'skein.sources'));
    }, 2 * SERVER_LIMIT_MS);
    afterAll(async () => {
      webServer?.kill();
      await servers.stop();
    }, SERVER_LIMIT_MS);

    it('is refused by cluster up and by apt if another key has signed it', async () => {
      const index = 'site/dists/stable/InRelease';
      const signAnew = `gpg -q --decrypt kept | gpg --local-user "$1" --clearsign >${index}`;
      await whileChanged(index, signAnew, async () => {
        expect(await clusterUp('root@h2')).toMatchObject({
          code: 1,
          stderr: expect.stringMatching(/apt could not fetch skein.*is not signed/s),
        });
        expect(await servers.sh(2, `find ${SOURCE} /usr/bin/skein 2>/dev/null || true`)).toBe('');
        await expect(servers.sh(2, addSource())).rejects.toThrow('is not signed');
        await expect(servers.sh(2, 'apt-get install skein')).rejects.toThrow('Unable to locate package');
      });
    });

    it('gives no package that was changed after the signature', async () => {
      const architecture = process.arch.replace('x64', 'amd64');
      const file = `site/releases/${SKEIN_VERSION}/skein_${SKEIN_VERSION}_${architecture}.deb`;
      // The date in the header of the package's first member. dpkg itself would take such a file.
      await whileChanged(file, `printf 2 | dd of=${file} bs=1 seek=24 conv=notrunc`, async () => {
        expect((await clusterUp('root@h2')).stderr).toContain('Hash Sum mismatch');
        await expect(servers.sh(2, addSource())).rejects.toThrow('Hash Sum mismatch');
        expect(await servers.sh(2, 'command -v skein || true')).toBe('');
      });
    });

    it('installs as the manual says, with compiled code that V8 accepts, and leaves nothing at a purge', async () => {
      await servers.sh(2, addSource());
      expect(await state(2)).toBe(`${SKEIN_VERSION} inactive`);
      const code = 'require("./bin/cached_script.js").load("dist/cli/bundle.js").script.cachedDataRejected';
      expect(await servers.sh(2, 'cd /usr/lib/skein; ./node --print "$1"', code)).toBe('false');
      await servers.sh(2, `apt-get purge skein; rm ${SOURCE}`);
      expect(await servers.sh(2, 'find /usr/lib /etc/needrestart -name "skein*"')).toBe('');
    });

    it('upgrades a manager of 1.2.0 with autolock by unattended-upgrades, and cuts no connection', async () => {
      await servers.put(1, join(owner.folder, 'web.tar'));
      await servers.sh(1, BORROW_LIBATOMIC);
      await run('nsenter', servers.asUser(...servers.clusterUp('--package', oldPackage, 'root@h1')), {
        timeoutMs: SERVER_LIMIT_MS,
      });
      await servers.sh(1, SERVE, WEB);
      const visit = `curl -fsSk --resolve ${DOMAIN}:443:10.0.0.1 https://${DOMAIN}`;
      await eventually('the domain answers', WAIT_MS, async () => (await servers.sh(1, visit)) !== '');
      await servers.sh(1, addSource().replace('apt install skein', ''));
      // The timer's own unit. Its stamp would keep it from a second run on this day.
      const nightly = 'rm -f /var/lib/apt/periodic/*; systemctl start apt-daily-upgrade.service';
      await servers.sh(1, nightly);
      expect(await state(1), 'before the user allows it').toBe('1.2.0 active');
      await servers.sh(1, documentedCommands('upgrades.md', 'Origins-Pattern', URL));
      await underRequests(async () => {
        await servers.sh(1, nightly);
        expect(await state(1)).toBe(`${SKEIN_VERSION} active`);
        await servers.sh(
          1,
          'skein service create --name later --init web:1 /bin/sleep 9999; skein service rm later',
        );
        await expect.poll(() => servers.sh(1, 'pgrep -xc conmon')).toBe('2');
      });
      await servers.sh(1, 'rm -f /usr/local/lib/libatomic.so.1; ldconfig');
      expect(await state(1)).toBe(`${SKEIN_VERSION} active`);
      expect(await journal(1)).toBe('');
      const logs = 'journalctl -a; cat /var/log/apt/* /var/log/unattended-upgrades/*';
      expect(await servers.sh(1, `{ ${logs}; } | grep -ac SWMKEY || true`)).toBe('0');
    });

    it('keeps needrestart from skeind when programs and libraries of the system are mended', async () => {
      const before = await daemon(1);
      await underRequests(async () => {
        expect(await servers.sh(1, MEND_SYSTEM)).toMatch(/being deferred:.*skeind\.service/s);
      });
      expect([await daemon(1), await state(1)]).toEqual([before, `${SKEIN_VERSION} active`]);
      expect(await servers.sh(1, 'systemctl is-active haproxy || true')).toBe('inactive');
    });

    it('says so if a manager stays locked, as needrestart leaves it without the exception', async () => {
      const exception = '/etc/needrestart/conf.d/skein.conf';
      await underRequests(async () => {
        await servers.sh(1, `mv ${exception} .; needrestart; mv skein.conf ${exception}`);
        expect(await state(1)).toBe(`${SKEIN_VERSION} locked`);
        expect(await servers.sh(1, REINSTALL)).toContain('still locked: run skein swarm unlock');
        expect(await journal(1)).toContain('still locked');
        await servers.sh(1, 'skein swarm unlock <unlock.key');
      });
    });

    it('serves cluster up, which leaves the source on the host', async () => {
      const { code, stdout, stderr } = await clusterUp('root@h1', 'admin@h2');
      expect(code, stdout + stderr).toBe(0);
      expect(stdout).toContain(`install ${SKEIN_VERSION}, join\n\nPackage: skein.sources\n`);
      expect(await servers.sh(2, 'apt-get update; apt list --all-versions skein')).toContain(
        `skein/stable,now ${SKEIN_VERSION}`,
      );
    });

    it('unlocks two managers that are upgraded at the same time', async () => {
      await servers.sh(1, 'skein node promote h2');
      await bothManage();
      const upgrade = async (host: number) => {
        const before = await daemon(host);
        await servers.sh(host, REINSTALL);
        expect(await daemon(host)).not.toBe(before);
        expect(await state(host)).toBe(`${SKEIN_VERSION} active`);
      };
      await Promise.all([1, 2].map(upgrade));
      await bothManage();
    });

    it('lets the old skeind run on if no leader gives the key, and its advice works', async () => {
      await servers.sh(2, 'systemctl stop skeind.socket skeind');
      const before = await daemon(1);
      await servers.sh(1, REINSTALL);
      expect(await daemon(1)).toBe(before);
      expect(await journal(1)).toMatch(
        /old skeind runs on.*systemctl restart skeind, then skein swarm unlock/,
      );
      await servers.sh(2, REINSTALL);
      expect(await servers.sh(2, 'systemctl is-active skeind || true')).toBe('inactive');
      writeFileSync(join(folder, 'unlock.key'), await servers.sh(1, 'cat unlock.key'));
      await servers.put(2, join(folder, 'unlock.key'));
      await Promise.all(
        [1, 2].map((host) => servers.sh(host, 'systemctl restart skeind; skein swarm unlock <unlock.key')),
      );
      await bothManage();
    });

    it('lets cluster up upgrade a cluster of 1.2.0', async () => {
      await servers.sh(2, `apt-get purge skein; rm ${SOURCE}`);
      expect(await clusterUp('--package', oldPackage, 'root@h2')).toMatchObject({ code: 0 });
      const { code, stdout, stderr } = await clusterUp('root@h2');
      expect(code, stdout + stderr).toBe(0);
      expect(stdout).toContain(
        `upgrade 1.2.0 to ${SKEIN_VERSION}\n\nPackage: skein.sources\nNodes are upgraded`,
      );
      expect(await state(2)).toBe(`${SKEIN_VERSION} active`);
    });
  });
});

// The account of grants on a Debian server with the real package, systemd and sshd, whose settings stay as Debian has them.
// Each test goes on where the one before ended. They take minutes, so only the long run has them.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { run } from '../cluster/support/command.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { dockerClients } from '../support/api/docker_client.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { namedPackage } from './shared_packages.ts';

const KEYS = '/var/lib/skein-ssh/.ssh/authorized_keys';

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1')(
  'grants with the package',
  { timeout: SERVER_LIMIT_MS },
  () => {
    let folder = '';
    let install = '';
    let servers: Servers;
    const sh = (script: string) => servers.sh(1, script);
    const listNodes = async (program = `${projectRoot}bin/skein`) => {
      const words = servers.asUser(program, '-H', 'ssh://skein@h1', 'node', 'ls');
      return (
        await run('nsenter', words, { env: { HOME: folder, PATH: `${folder}:${process.env['PATH']}` } })
      ).stdout;
    };
    const grant = () =>
      sh(
        'skein swarm init --advertise-addr 10.0.0.1; skein access add ana --role view --ssh-key key.pub --ttl 1d 2>&1',
      );

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'skt-access-'));
      servers = new Servers(projectRoot, folder, 1);
      const file = await namedPackage(folder);
      install = `apt-get install -y -q ./${basename(file)} 2>&1`;
      await servers.start();
      await servers.put(1, file, join(folder, 'key.pub'));
      const ssh = `#!/bin/sh\nexec /usr/bin/ssh -F ${servers.sshConfig} -o BatchMode=yes "$@"\n`;
      writeFileSync(join(folder, 'ssh'), ssh, { mode: 0o755 });
    }, BUILD_LIMIT_MS + SERVER_LIMIT_MS);
    afterAll(async () => {
      await servers.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    it('a grant works with both commands, and the server has no docker', async () => {
      await sh(install);
      expect(await grant()).not.toContain('WARNING');
      expect(await listNodes()).toContain('Leader');
      expect(await listNodes(dockerClients()[0]?.path ?? 'docker')).toContain('Leader');
      expect(await sh(`command -v docker || stat -c '%U %a' ${KEYS}`)).toBe('root 644');
    });

    it('it works right after a restart of skeind, and without PAM', async () => {
      await sh("echo 'UsePAM no' >/etc/ssh/sshd_config.d/test.conf; systemctl restart ssh skeind");
      expect(await listNodes()).toContain('Leader');
    });

    it('a restore says that it brings back a removed grant', async () => {
      const passphrase = '--passphrase-file <(echo open sesame now)';
      await sh(`skein swarm backup ${passphrase} swarm.skein; skein access rm ana`);
      await expect(listNodes()).rejects.toThrow('may have been removed');
      const restore = `skein swarm restore --advertise-addr 10.0.0.1 ${passphrase} swarm.skein 2>&1`;
      expect(await sh(`skein swarm leave --force; ${restore}`)).toContain('removed since: ana');
      await expect.poll(() => listNodes()).toContain('Leader');
    });

    it('a node that leaves has no keys, and a purge removes the account', async () => {
      await sh('skein swarm leave --force');
      await expect.poll(() => sh(`cat ${KEYS}`)).toBe('');
      await sh('apt-get purge -y -q skein');
      expect(await sh('getent passwd skein || ls -d /var/lib/skein* 2>/dev/null || true')).toBe('');
    });

    it("a person's account of that name is neither used nor purged, and the doctor's advice helps", async () => {
      await sh('useradd -m skein');
      expect(await sh(install)).toContain("the account skein is not skein's");
      await sh('apt-get purge -y -q skein; id skein');
      await sh(install);
      expect(await grant()).toContain('WARNING: grants cannot log in');
      expect(await sh('ls -A /home/skein')).not.toContain('.ssh');
      const { Findings } = JSON.parse(await sh('skein doctor --format json || true'));
      await sh(Findings.find(({ Check }: { Check: string }) => Check === 'access').Command);
      expect(await sh('skein doctor || true')).not.toContain('Grants');
      expect(await listNodes()).toContain('Leader');
    });
  },
);

// The packed command on a laptop and in CI, with grants of the role `deploy`, through real sshd on three managers.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { useCluster } from './support/cluster.ts';
import { addressOf, type Host, lab, projectRoot } from './support/lab.ts';
import { Laptop } from './support/laptop.ts';
import { hasSshd, sshAddressOf, startSshd } from './support/sshd.ts';
import { BOX } from './support/stack_bed.ts';

const HOSTS: readonly Host[] = ['h1', 'h2', 'h3'];
const MANAGERS = HOSTS.map(sshAddressOf).join(' ');
const mayFail = { mayFail: true };

const project = (command: string) => ({
  'shop/Dockerfile': 'FROM web:1\nCOPY Dockerfile /built\n',
  'shop/site/index.html': 'shipped',
  'shop/compose.yaml': JSON.stringify({
    'x-skein-context': 'prod',
    services: {
      web: {
        ...BOX,
        image: undefined,
        build: '.',
        command,
        volumes: ['./site:/www:ro'],
        labels: { 'skein.domain': '$DOMAIN:80' },
      },
      db: { ...BOX, profiles: ['data'], volumes: ['./data:/data'] },
    },
  }),
});
const SERVER = 'busybox httpd -f -p 80 -h /www';

describe.skipIf(!hasSshd)('a laptop and a CI job', () => {
  useCluster({ managers: 3 });
  const laptop = new Laptop();
  afterAll(() => laptop.remove());
  const said = async (line: string) => (await laptop.shell(line)).stdout;
  const root = async (line: string) => (await lab.exec('h2', ['skein', ...line.split(' ')])).stdout;
  const read = (name: string) => readFileSync(join(laptop.home, name), 'utf8');

  /** The job has neither the user's ssh settings nor the installed command, unless `env` says so. */
  const job = (words: string, key: string, env: Readonly<Record<string, string>> = {}) =>
    laptop.shell(`cd shop; PATH=\${PATH#*:}; DEPLOY_SSH_KEY=$(cat ~/${key}) ~/deploy.sh ${words}`, {
      mayFail: true,
      env: {
        DEPLOY_STACK: 'shop',
        DEPLOY_CONTEXT: 'prod',
        DEPLOY_DOMAIN: 'shop.test',
        DEPLOY_PREVIEW_DOMAIN: 'preview.test',
        DEPLOY_MANAGERS: MANAGERS,
        DEPLOY_KNOWN_HOSTS: read('pinned'),
        ...env,
      },
    });
  const succeeded = (stdout: RegExp) => ({
    code: 0,
    stdout: expect.stringMatching(stdout),
    stderr: expect.any(String),
  });

  beforeAll(async () => {
    await Promise.all([laptop.install(), ...HOSTS.map((host) => startSshd(host))]);
    const settings = ['IdentityFile ~/live', 'UserKnownHostsFile ~/known', 'LogLevel ERROR'];
    await laptop.write({
      ...project(SERVER),
      'deploy.sh': readFileSync(`${projectRoot}deploy/examples/ci/deploy.sh`, 'utf8'),
      // ssh looks for its settings in the account's home, whatever HOME says.
      config: settings.join('\n').replaceAll('~', laptop.home),
      'bin/ssh': '#!/bin/sh\nexec /usr/bin/ssh -F "$HOME/config" "$@"\n',
      'bin/answer': '#!/bin/sh\necho "$1" >>"$HOME/questions"\necho yes\n',
    });
    await laptop.shell(`for key in live preview; do ssh-keygen -q -t ed25519 -N '' -f $key; done
      ssh-keyscan -t ed25519 ${HOSTS.map(addressOf).join(' ')} >pinned`);
    await root(`access add live --role deploy --stack shop --ssh-key ${laptop.home}/live.pub`);
    await root(`access add preview --role deploy --stack shop-* --ssh-key ${laptop.home}/preview.pub`);
    await root('access allow shop domain=shop.test');
    await root('access allow shop-* domain=*.preview.test');
  });

  it('the package has no dependency, no script and none of the calls of Linux', async () => {
    expect(readdirSync(laptop.installed)).not.toContain('node_modules');
    expect(readFileSync(join(laptop.installed, 'package.json'), 'utf8')).not.toMatch(/scripts|ependencies/);
    // A script that `cluster up` sends to hosts looks for the folder koffi-linux-ARCH in their package.
    expect(readFileSync(join(laptop.installed, 'dist/cli/bundle.js'), 'utf8')).not.toMatch(
      /koffi(?!-linux-\$)|libc\.so|\/proc\/self/,
    );
  });

  it('ssh asks about each new host once, and a job refuses a host that is not pinned', async () => {
    const env = { SSH_ASKPASS: 'answer', SSH_ASKPASS_REQUIRE: 'force' };
    expect(
      await laptop.shell(`skein context create prod ${MANAGERS}; skein context use prod`, { env }),
    ).toEqual({
      code: 0,
      stdout: 'prod\nprod\n',
      stderr: '',
    });
    expect(read('questions').match(/authenticity of host/g)).toHaveLength(HOSTS.length);
    expect(await said('skein version')).toContain('darwin/');
    expect(await job('up main', 'live', { DEPLOY_KNOWN_HOSTS: '# none' })).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /no manager of context prod answers:(?:\n.*Host key verification failed.*){3}/,
      ),
    });
  });

  it('a job deploys the main branch and another one, each with its build, files and domain', async () => {
    const [main, branch] = await Promise.all([
      job('up main', 'live', { DEPLOY_PACKAGE: laptop.archive }),
      job(`up 'Fix/$(id)'`, 'preview', { COMPOSE_PROFILES: 'data' }),
    ]);
    expect(main).toEqual(succeeded(/Cluster: prod \(ssh:\/\/skein@[\d.]+\)\nPlan for stack shop:/));
    expect(branch).toEqual(succeeded(/https:\/\/fix-id-\w{16}\.preview\.test/));
    expect(await said('cd shop; skein stack exec web cat /www/index.html /built')).toMatch(/^shippedFROM/);
    expect(await job('up main', 'live', { DEPLOY_MANAGERS: sshAddressOf('h3') })).toEqual(
      succeeded(/nothing to change/),
    );
  });

  it('cp, top and the web page work', async () => {
    const [copied, top, page] = await Promise.all([
      said('skein cp shop/site shop_web.1:/copy; skein cp shop_web.1:/copy back; cat back/index.html'),
      said('skein top --no-stream'),
      said(`mkfifo link; skein ui --listen 127.0.0.1:0 >link & trap "kill $!" EXIT
        curl -fsS "$(grep -m1 -o 'http://[^#]*' link)"`),
    ]);
    expect(copied).toBe('shipped');
    expect(top).toContain('shop_web');
    expect(page).toContain('<script');
  });

  it('a job takes a failed deploy back, and removes the stack of a branch that is gone', async () => {
    await laptop.write(project('false'));
    const [failed, removed] = await Promise.all([job('up main', 'live'), job(`down 'Fix/$(id)'`, 'preview')]);
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('run as before') });
    expect(removed).toEqual(succeeded(/Removing service shop-fix-id-.*Removing volume shop-fix-id-/s));
    expect(await root('stack ls --format {{.Name}}')).toBe('shop\n');
  });

  it('a command answers while the first manager is dead', async () => {
    await lab.kill('h1');
    const { stdout, stderr } = await laptop.shell('skein service ls', mayFail);
    expect(stderr).toMatch(/^Context prod uses \S+ ssh:\/\/skein@[\d.]+\.1: /);
    expect(stdout).toContain('shop_web');
  });
});

// The DNS challenge on three managers, with Debian 13's pebble and knot: by acme.sh's hook, and by an own program while the
// leader dies. Each test continues from the one before.
import { X509Certificate } from 'node:crypto';
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasAcmeTools, hasKnot, Knot, NEWER_PEBBLE } from '../support/knot.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { addressOf, clientAddress, lab, logOf, namespaceOf } from './support/lab.ts';
import { Pebble } from './support/pebble.ts';

/** Two orders may take turns at one record, and each waits 30 seconds for it to spread. */
const PATIENCE = { timeout: 180_000, interval: 250 };
const BINDING = { id: 'kid-1', key: Buffer.alloc(32, 0xfb).toString('base64url') };
const BRANCH = 'pr-12.shop.test';

describe.runIf(process.env['SKEIN_LONG_TESTS'] === '1' && hasKnot && hasAcmeTools)(
  'the DNS challenge',
  () => {
    let folder: string;
    let knot: Knot;
    let pebble: Pebble;
    const inClient = [`--net=${namespaceOf('client')}`];

    beforeAll(() => {
      folder = mkdtempSync('/tmp/skt-dns-');
      knot = new Knot(folder, clientAddress, 53);
      pebble = new Pebble(folder);
      // The daemons inherit it, and find acme.sh there.
      process.env['PATH'] = `${knot.programs}:${process.env['PATH']}`;
    });

    const cluster = useCluster({ managers: 3 });
    let living = cluster.hosts;

    beforeAll(async () => {
      knot.start(`@ A ${addressOf('h2')}\n_acme-challenge.a.closed CNAME proofs`, ['nsenter', ...inClient]);
      await pebble.start(90 * 86_400, {
        program: NEWER_PEBBLE,
        nameServer: `${clientAddress}:53`,
        binding: BINDING,
      });
    });

    afterAll(() => {
      pebble.signal('SIGKILL');
      knot.stop();
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    });

    async function skein(line: string, input = ''): Promise<string> {
      const mayFail = /^(?:doctor|domain ls)/.test(line);
      const { stdout, stderr } = await lab.exec(living[0] ?? 'h1', ['skein', ...line.split(' ')], {
        input,
        mayFail,
      });
      return stdout + stderr;
    }

    /** Waits until all hosts serve one certificate of pebble, other than the former. */
    async function served(name: string, former = ''): Promise<string> {
      const serialAt = async (address: string) => {
        const line = `curl -fsS -m 5 --noproxy * --cacert ${pebble.root} --resolve ${name}:443:${address} -w %{certs} https://${name}/`;
        const { stdout } = await run('nsenter', [...inClient, ...line.split(' ')]);
        return new X509Certificate(stdout.slice(stdout.indexOf('-----BEGIN'))).serialNumber;
      };
      let serials: readonly string[] = [];
      await expect
        .poll(async () => {
          serials = await Promise.all(living.map((host) => serialAt(addressOf(host))));
          return new Set(serials).size === 1 && !serials.includes(former);
        }, PATIENCE)
        .toBe(true);
      return serials[0] ?? '';
    }

    async function records(): Promise<string> {
      const questions = ['_acme-challenge.shop.test', 'TXT', 'proofs.shop.test', 'TXT'];
      return (
        await run('nsenter', [...inClient, 'kdig', '+short', `@${clientAddress}`, ...questions])
      ).stdout.trim();
    }

    test('a missing binding and a missing hook are faults that say what to do', async () => {
      await skein(
        `swarm update --acme-directory ${pebble.directory} --acme-root ${pebble.serverRoot} --acme-dns ${folder}/slow-hook --acme-dns-resolver ${clientAddress}`,
      );
      await skein('service create -d --name web --mode global --domain *.shop.test:80 web:1');
      await expect.poll(() => skein('domain ls'), PATIENCE).toMatch(/external\s+account\s+binding/);
      await skein(`swarm update --acme-eab-kid ${BINDING.id} --acme-eab-key-file -`, BINDING.key);
      await expect.poll(() => skein('domain ls'), PATIENCE).toMatch(/install\s+it\s+on\s+every\s+manager/);
      expect((await skein('doctor --format json')).match(/could not run the DNS hook/g)).toHaveLength(3);
    });

    test("acme.sh's hook proves a wildcard, its domain and a name behind a CNAME. HTTP proves a name elsewhere", async () => {
      await skein('swarm update --acme-dns dns_nsupdate --acme-dns-keys-file -', knot.acmeShKeys);
      const names = ['shop.test', 'a.closed.shop.test', 'other.test'];
      await skein(
        `service create -d --name site ${names.map((name) => `--domain ${name}:80`).join(' ')} web:1`,
      );
      for (const name of ['a.shop.test', ...names]) {
        await served(name);
      }
      await expect.poll(records, PATIENCE).toBe('');
      expect(pebble.issued).toBe(4);
    });

    test('a host under the wildcard has its certificate without an order', async () => {
      const { orders } = pebble;
      await skein(`service create -d --name branch --mode global --domain ${BRANCH}:80 web:1`);
      expect(await served(BRANCH)).toBe(await served('a.shop.test'));
      expect(pebble.orders).toBe(orders);
    });

    test('a new leader finishes the renewal whose record a dead one has set, and removes the record', async () => {
      const former = await served(BRANCH);
      const { issued, orders } = pebble;
      copyFileSync(knot.ownHook, `${folder}/slow-hook`);
      const pause = `touch ${folder}/set; while [ -e ${folder}/hold ]; do sleep 0.1; done\n`;
      writeFileSync(`${folder}/slow-hook`, readFileSync(knot.ownHook, 'utf8') + pause);
      writeFileSync(`${folder}/hold`, '');
      await skein(
        `swarm update --acme-dns ${folder}/slow-hook --acme-dns-keys-file -`,
        `TSIG_SECRET=${knot.secret}`,
      );
      await skein('domain renew *.shop.test');
      await expect.poll(() => existsSync(`${folder}/set`), PATIENCE).toBe(true);
      expect(await records()).not.toBe('');
      const leader = await cluster.leader();
      await lab.kill(leader);
      living = living.filter((host) => host !== leader);
      rmSync(`${folder}/hold`);
      await served(BRANCH, former);
      await expect.poll(records, PATIENCE).toBe('');
      expect([pebble.orders, pebble.issued]).toEqual([orders + 1, issued + 1]);
    });

    test('no key is in an answer, an event or a log', async () => {
      const texts = await Promise.all([
        ...['/swarm', '/info', '/skein/domains'].map((path) =>
          cluster.on(living[0] ?? 'h1').call('GET', path),
        ),
        ...cluster.hosts.map(logOf),
        skein('events --since 1h --until 0s'),
      ]);
      for (const key of [knot.secret, BINDING.key]) {
        expect(JSON.stringify(texts)).not.toContain(key);
      }
    });
  },
);

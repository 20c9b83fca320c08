// Hosts whose firewall drops forwarded packets. skein opens the chains of iptables for its uplinks, and reports others.
// Root only; legacy iptables where it is installed.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { createNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { sh } from '../test/fabric.ts';
import { HostForwarding } from './host_forwarding.ts';

const root = process.getuid?.() === 0;
const hasLegacy = execFileSync('sh', ['-c', 'command -v ip6tables-legacy || true']).length > 0;

const own = (target: string) =>
  ['-o', '-i'].map((side) => `${side} sk-+ -m comment --comment skein -j ${target}`);
const [ACCEPT_IN, ACCEPT_OUT] = own('ACCEPT');
/** Commands of iptables, and the FORWARD chain that skein makes of them. */
const CHAINS = [
  ['-A FORWARD -i eth7 -j DROP', ['-i eth7 -j DROP']],
  ['-P FORWARD DROP', own('ACCEPT')],
  ['-A FORWARD -m state --state NEW -j REJECT', [...own('ACCEPT'), expect.stringContaining('REJECT')]],
  ['-N end; -A end -j LOG; -A end -j DROP; -A FORWARD -j end', [...own('ACCEPT'), '-j end']],
  ['-N some; -A some -p tcp -j RETURN; -A some -j DROP; -A FORWARD -j some', ['-j some']],
  ['-N DOCKER-USER', own('DOCKER-USER')],
  [
    '-N ufw-before-forward; -P FORWARD DROP; -A FORWARD -j ufw-before-forward',
    ['-j ufw-before-forward', ...own('ACCEPT')],
  ],
  ['-N DOCKER-USER; -P FORWARD DROP', [own('DOCKER-USER')[0], ACCEPT_IN, own('DOCKER-USER')[1], ACCEPT_OUT]],
  [
    `-N DOCKER-USER; -P FORWARD DROP; -A FORWARD ${ACCEPT_IN}; -A FORWARD ${ACCEPT_OUT}; -A FORWARD -j DOCKER-USER`,
    ['-j DOCKER-USER', ...own('ACCEPT')],
  ],
  ['-P FORWARD DROP; -A FORWARD -o sk-+ -p tcp -j DROP', [ACCEPT_OUT, '-o sk-+ -p tcp -j DROP', ACCEPT_IN]],
  ['-P FORWARD DROP; -A FORWARD -o sk-+ -p tcp -j ACCEPT', [ACCEPT_OUT, '-o sk-+ -p tcp -j ACCEPT']],
] as const;

describe.runIf(root)('a host that drops forwarded packets', { timeout: 30_000 }, () => {
  let directory = '';
  let path = '';
  let forwarding: HostForwarding;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    path = join(directory, 'host');
    createNamespace(path);
    forwarding = new HostForwarding({ clock: systemClock, log: silentLogger }, path);
  });

  afterEach(() => {
    removeNamespace(path);
    rmSync(directory, { recursive: true, force: true });
  });

  describe.runIf(hasLegacy).each(['iptables-nft', 'ip6tables-nft', 'iptables-legacy', 'ip6tables-legacy'])(
    'by %s',
    (tool) => {
      const rules = () => sh(path, `${tool} -S FORWARD`).trim().split('\n-A FORWARD ').slice(1);

      it.each([
        ['-A INPUT -i eth7 -j DROP', ['DROP']],
        ['-P INPUT DROP; -A INPUT -i eth7 -j DROP', ['DROP', '80', '443']],
        ['-A INPUT -p tcp --dport 80 -j ACCEPT; -A INPUT -j DROP', ['80', '443', 'DROP']],
      ])('opens the ports of domains behind %s', async (commands, expected) => {
        sh(path, `${tool} ${commands.replaceAll(';', ` && ${tool}`)}`);
        const input = () => sh(path, `${tool} -S INPUT`).split('\n-A INPUT ').slice(1);
        const before = input();
        await forwarding.admitEntry(true);
        await forwarding.open();
        expect(input().map((rule) => /80|443|DROP/.exec(rule)?.[0])).toEqual(expected);
        await forwarding.admitEntry(false);
        expect(input()).toEqual(before);
      });

      it.each(CHAINS)('%s', async (commands, expected) => {
        sh(path, `${tool} ${commands.replaceAll(';', ` && ${tool}`)}`);
        const others = rules().filter((rule) => !rule.includes('skein'));
        await Promise.all([forwarding.open(), forwarding.open()]);
        expect(forwarding.problems).toEqual([]);
        expect(rules()).toEqual(expected);
        await forwarding.close();
        expect(rules()).toEqual(others);
      });
    },
  );

  it.runIf(hasLegacy)(
    "by rules of DOCKER-USER for Docker's addresses: says that they miss our ports",
    async () => {
      sh(path, 'iptables -N DOCKER-USER && iptables -A DOCKER-USER -d 172.16.0.0/12 -j DROP');
      await forwarding.open();
      expect(forwarding.problems).toEqual([expect.stringContaining('repeat them with -o sk-+')]);
      sh(path, 'iptables -A DOCKER-USER -o sk-+ -j DROP');
      await forwarding.open();
      expect(forwarding.problems).toEqual([]);
    },
  );

  it.runIf(hasLegacy)('by legacy iptables whose command is missing: reports the package', async () => {
    sh(path, 'iptables-legacy -P FORWARD DROP');
    const { PATH } = process.env;
    execFileSync('sh', ['-c', `ln -s "$(command -v nft)" ${directory}/nft`]);
    process.env['PATH'] = directory;
    try {
      await forwarding.open();
      expect(forwarding.problems).toEqual([expect.stringContaining('install the package iptables')]);
      await forwarding.close();
    } finally {
      process.env['PATH'] = PATH;
    }
  });

  it.each([
    ['policy drop; ct state established,related accept', 'send and get'],
    ['policy drop; ct state vmap { established : accept, invalid : drop }', 'send and get'],
    ['policy drop; iifname "eth7" oifname "eth8" accept', 'send and get'],
    ['policy drop; iifname "sk-*" accept', 'get'],
    ['policy drop; jump empty', 'send and get'],
    ['policy drop; jump open', undefined],
    ['policy drop; tcp dport 443 accept', undefined],
    ['ct status dnat accept; iifname "lo" accept; ip protocol icmp accept; reject', 'send'],
    ['ip saddr 10.8.0.0/24 accept; counter log prefix "no accept " drop', 'send'],
    ['tcp dport 25 reject', undefined],
  ])('by a table of its own with: %s', async (rules, lost) => {
    const forward = `chain forward { type filter hook forward priority 0; ${rules}; }`;
    sh(path, `nft 'table inet own { chain empty { }; chain open { accept; }; ${forward}; }'`);
    await forwarding.open();
    const [problem, remedy = 'true'] = forwarding.problems[0]?.split(': ') ?? [];
    expect(problem).toBe(lost && `chain forward of table inet own drops what containers ${lost}`);
    sh(path, remedy);
    await forwarding.open();
    expect(forwarding.problems).toEqual([]);
  });
});

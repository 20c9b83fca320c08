// Rows for hosts with a firewall. Each also runs the commands of docs/firewalls.md that limit a port.
import { existsSync, readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { address6Of, addressOf, type Host, lab } from '../support/lab.ts';
import { doctor, expectMainJob, expectNoAlarm, PORT, type Shape } from './shape.ts';

/** deploy/firewall-root.sh unpacks them. */
const lacksPrograms = !existsSync('/var/cache/skein-test/firewalls');
const TIMED_OUT = 28;

const onH2 = async (script: string) => (await lab.exec('h2', ['sh', '-ec', script])).stdout.trim();

/** The exit code of curl. */
async function request(from: Host | 'client', address: string): Promise<number | null> {
  return (await lab.exec(from, ['curl', '-gfs', '-m1', `http://${address}:${PORT}/`], { mayFail: true }))
    .code;
}

async function expectWayOut(): Promise<void> {
  const ping = `skein exec $(skein ps -q | head -1) ping -c1 -W1 ${addressOf('h1')}`;
  await expect.poll(() => onH2(ping)).toContain('1 packets received');
}

/** Only h1 may call h2, also after the reload. */
async function expectLimit(heading: string, reload = 'true'): Promise<void> {
  const page = readFileSync(new URL('../../../docs/firewalls.md', import.meta.url), 'utf8');
  const commands = page.split(`### ${heading}\n`)[1]?.split('```')[1] ?? 'false';
  await expectWayOut();
  await onH2(`${commands.replaceAll('192.0.2.7', addressOf('h1'))}${reload}`);
  await expect.poll(() => request('h1', addressOf('h2'))).toBe(0);
  await expectWayOut();
  await expectNoAlarm();
  const barred = [addressOf('h2'), `[${address6Of('h2')}]`].map((address) => request('client', address));
  expect(await Promise.all(barred)).toEqual([TIMED_OUT, TIMED_OUT]);
}

export const FIREWALL_SHAPES: readonly Shape[] = [
  {
    name: 'ufw',
    isLong: true,
    isSkipped: lacksPrograms,
    shapes: ['h2 ufw'],
    after: () => expectLimit('ufw', 'ufw default reject routed; ufw reload'),
  },
  {
    name: 'firewalld',
    isSkipped: lacksPrograms,
    shapes: ['h2 firewalld'],
    after: () => expectLimit('firewalld'),
  },
  {
    name: 'a FORWARD chain that ends in REJECT',
    isLong: true,
    shapes: ['h1 forward-reject', 'h2 forward-reject'],
    after: () => expectLimit('iptables', 'iptables-save | iptables-restore; nft delete table inet skein'),
  },
  {
    name: 'a table of nftables that rejects',
    isLong: true,
    shapes: ['h2 nftables'],
    broken: /chain forward of table inet filter drops what containers send and get/,
    after: async () => {
      await onH2(/nft '.*?'/.exec(await doctor())?.[0] ?? 'false');
      await expectMainJob();
      await expectLimit('nftables');
    },
  },
];

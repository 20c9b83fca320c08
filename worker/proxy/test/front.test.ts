// The real HAProxy behind a CDN or a balancer, for which a second HAProxy stands in. Also the paths that it answers itself.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inNamespace } from '../../kernel/namespace.ts';
import { FILE } from '../names.ts';
import { HEALTH_PATH } from '../rules/well_known.ts';
import { ALL_PROGRAMS, canRun, Rig, redirect, route, ruled } from './rig.ts';

const CDN = '10.9.0.1';
const CLIENT = '192.0.2.7';
const TRUSTED = ['10.9.0.0/16', 'fd09::/64'];

/** It listens on port 8000, and its connections come from the address `CDN`. */
async function startCdn(rig: Rig, program: string, lines: string): Promise<void> {
  const file = join(rig.root, 'cdn.cfg');
  rig.own(CDN);
  writeFileSync(file, `listen cdn\n  bind :8000\n${lines}\n`);
  const child = inNamespace(rig.host, () =>
    spawn(program, ['-db', '-n', '100', '-f', file], { stdio: 'ignore' }),
  );
  onTestFinished(() => void child.kill('SIGKILL'));
  await expect.poll(() => once(rig.tcp(8000).end().resume(), 'end')).toBeDefined();
}

describe.each(ALL_PROGRAMS)('%s', (program) => {
  const test = it.runIf(canRun(program));

  test('a CDN that ends TLS names the client and the scheme, and strangers cannot', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const routes = [
      route('a.test', 'web', web),
      ruled(route('b.test', 'b', web), { allowed: [`${CLIENT}/32`] }),
    ];
    await rig.apply(routes);
    await rig.apply(routes, { front: { trusted: TRUSTED, speaksProxyProtocol: false } });
    await startCdn(
      rig,
      program,
      `mode http\noption forwardfor\nhttp-request set-header X-Forwarded-Proto https\nserver entry ${CDN}:80`,
    );
    const from = (address: string, port: number) => rig.agent(() => rig.tcp(port, rig.own(address)));
    const headers = { 'x-forwarded-for': CLIENT, 'x-forwarded-proto': 'https' };
    expect(await rig.who('b.test', { agent: from(CLIENT, 8000) })).toBe('web');
    expect(web.seen[0]?.headers).toMatchObject({ ...headers, 'x-real-ip': CLIENT });
    expect(await rig.who('b.test', { agent: from('192.0.2.8', 8000), headers })).toBe(403);
    expect(await rig.who('b.test', { agent: from('192.0.2.8', 80), headers })).toBe(308);
    expect(await rig.who('b.test', { headers })).toBe(403);
    expect(await rig.who('a.test', { agent: from(CDN, 80) })).toBe(308);

    const clients = {
      '1.1.1.1, 2.2.2.2': '2.2.2.2',
      '1.1.1.1, 2.2.2.2, fd09::1, 10.9.3.3': '2.2.2.2',
      '10.9.3.3, 2001:db8::1': '2001:db8::1',
      '1.1.1.1, unknown, 10.9.3.3': '10.9.3.3',
      '1.1.1.1:", 2.2.2.2': '2.2.2.2',
      '1.1.1.1, 2.2.2.2:4711': '2.2.2.2',
      '': CDN,
    };
    const agent = from(CDN, 80);
    for (const [chain, client] of Object.entries(clients)) {
      await rig.ask('a.test', { agent, headers: { ...headers, 'x-forwarded-for': chain } });
      expect.soft(web.seen.at(-1)?.headers['x-forwarded-for'], chain).toBe(client);
    }
    const mapped = { ...headers, 'x-forwarded-for': `::ffff:${CLIENT}` };
    expect(await rig.who('b.test', { agent, headers: mapped })).toBe('web');
    expect(await rig.who('b.test', { agent, headers: { 'x-forwarded-proto': 'https' } })).toBe(403);
  });

  test('a client is read in every usual form, and one that cannot be read passes no allow list', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    const routes = [
      route('a.test', 'web', web),
      ruled(route('all.test', 'all', web), { allowed: ['0.0.0.0/0', '::/0'] }),
      ruled(route('inner.test', 'inner', web), { allowed: TRUSTED }),
    ];
    await rig.apply(routes, { front: { trusted: TRUSTED, speaksProxyProtocol: false } });
    const agent = rig.agent(() => rig.tcp(80, rig.own(CDN)));
    /** What the open site is told, and what the two allow lists say. */
    const outcome = async (named: Readonly<Record<string, string>>) => {
      const question = { agent, headers: { 'x-forwarded-proto': 'https', ...named } };
      await rig.ask('a.test', question);
      const told = web.seen.at(-1)?.headers['x-forwarded-for'];
      return [told, await rig.who('all.test', question), await rig.who('inner.test', question)];
    };
    const expectChain = async (chain: string, expected: readonly unknown[]) =>
      expect.soft(await outcome({ 'x-forwarded-for': chain }), chain).toEqual(expected);

    const forms = {
      [CLIENT]: [CLIENT, `${CLIENT}:50000`, `"${CLIENT}:80"`],
      [`::ffff:${CLIENT}`]: [`[::ffff:${CLIENT}]:1`, `::ffff:${CLIENT}:443`],
      'fd00::9': ['FD00::9', '[fd00::9]', '[fd00::9]:443', '"[fd00::9]:443"', 'fd00::9:50000'],
      'fd00::9:443': ['fd00::9:443'],
      'fe80::9': ['fe80::9%eth0', '[fe80::9%12]:443'],
      '1:2:3:4:5:6:7:8': ['1:2:3:4:5:6:7:8', '1:2:3:4:5:6:7:8:443'],
    };
    for (const [client, spellings] of Object.entries(forms)) {
      for (const form of spellings) {
        await expectChain(form, [client, 'web', 403]);
        await expectChain(`10.9.1.1,${form} , [fd09::1]:80, 10.9.3.3:80`, [client, 'web', 403]);
      }
    }
    for (const form of [
      'unknown',
      '_hidden',
      'a.test',
      '[fd00::9',
      '[fd00::9]:x',
      '1.2.3',
      '1.2.3.256',
      '"',
    ]) {
      await expectChain(form, [CDN, 403, 403]);
      await expectChain(`10.9.1.1, ${form}, 10.9.3.3`, ['10.9.3.3', 403, 403]);
      await expectChain(`${form}, ${CLIENT}`, [CLIENT, 'web', 403]);
    }
    await expectChain('', [CDN, 403, 403]);
    await expectChain(`${CLIENT}${', 10.9.3.3'.repeat(7)}`, [CLIENT, 'web', 403]);
    await expectChain(`${CLIENT}${', 10.9.3.3'.repeat(8)}`, ['10.9.3.3', 403, 403]);
    expect(await outcome({ forwarded: `for=${CLIENT}` })).toEqual([CDN, 403, 403]);
    expect(await outcome({ 'x-real-ip': CLIENT })).toEqual([CDN, 403, 403]);
    // A client may lie in a trusted range, and a proxy may ask for itself.
    const inner = { 'x-forwarded-for': '10.9.3.3', 'x-real-ip': '10.9.3.3' };
    expect(await outcome(inner)).toEqual(['10.9.3.3', 'web', 'web']);
    expect(await outcome({})).toEqual([CDN, 'web', 'web']);
  });

  test('no port closes an idle connection before a CDN does, after 15 minutes', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web')]);
    const config = readFileSync(join(rig.directory, FILE.config), 'utf8');
    expect(config.match(/(?<=timeout http-keep-alive ).*/g)).toEqual(['16m']);
  });

  test('a balancer names the client by the PROXY protocol, and strangers cannot', async () => {
    const rig = new Rig(program);
    const web = rig.replica('web');
    await rig.apply([route('a.test', 'web', web)], {
      front: { trusted: TRUSTED, speaksProxyProtocol: true },
    });
    await startCdn(rig, program, `mode tcp\nserver entry ${CDN}:443 send-proxy-v2`);
    const agent = rig.agent(() => rig.tls({ address: rig.own(CLIENT), port: 8000 }));
    expect(await rig.who('a.test', { agent, headers: { 'x-forwarded-for': '1.1.1.1' } })).toBe('web');
    expect(web.seen[0]?.headers).toMatchObject({ 'x-forwarded-for': CLIENT, 'x-forwarded-proto': 'https' });
    const head = (port: number) =>
      `PROXY TCP4 10.9.3.3 1.1.1.1 1 ${port}\r\nGET / HTTP/1.1\r\nHost: a.test\r\nX-Forwarded-For: 1.1.1.1`;
    expect(await rig.status(head(80), rig.tcp(80, CDN))).toBe(308);
    expect(await rig.status(head(443), rig.tcp(80, CDN))).toBe(200);
    expect(web.seen[1]?.headers['x-forwarded-for']).toBe('10.9.3.3');
    expect(await rig.status(head(443), rig.tcp(80))).toBe(400);
    expect(await rig.who('a.test')).toBe('web');
  });

  test('clients without SNI are served, and a health check by address gets 200', async () => {
    const rig = new Rig(program);
    await rig.apply([route('a.test', 'web', rig.replica('web'))]);
    expect(await rig.who('a.test', { agent: rig.agent(() => rig.tls({ servername: '' })) })).toBe('web');
    for (const rest of ['HTTP/1.0', 'HTTP/1.1\r\nHost: 10.0.0.1', 'HTTP/1.1\r\nHost: [fd00::1]:443']) {
      for (const socket of [rig.tcp(80), rig.tls({ servername: '' })]) {
        expect(await rig.status(`GET ${HEALTH_PATH} ${rest}`, socket), rest).toBe(200);
      }
    }
  });

  test("the cluster's challenges pass all rules on both ports, and others reach the application", async () => {
    const rig = new Rig(program);
    const routes = [ruled(route('a.test', 'web', rig.replica('web')), { logins: [], allowed: [] })];
    const rest = { thumbprint: 'print', redirects: [redirect('www.test', route('a.test', 'web'))] };
    const answers = async (way: object) => [
      await rig.who('a.test/.well-known/acme-challenge/ours', way),
      await rig.who('www.test/.well-known/acme-challenge/ours', way),
      await rig.who('a.test/.well-known/acme-challenge/theirs', way),
    ];
    for (const way of [{}, { agent: rig.agent(() => rig.tcp(80)) }]) {
      await rig.apply(routes, rest);
      expect(await answers(way)).toEqual(['ours.print', 'ours.print', 'theirs.print']);
      await rig.apply(routes, { ...rest, tokens: ['ours'] });
      expect(await answers(way)).toEqual(['ours.print', 'ours.print', 'web']);
      await rig.apply(routes, { ...rest, tokens: [] });
      expect(await answers(way)).toEqual(['web', 308, 'web']);
      expect(await rig.who('a.test/.well-known/acme-challenge/missing', way)).toBe('missing.print');
      await rig.apply(routes, { thumbprint: '' });
      expect(await rig.who('a.test/.well-known/acme-challenge/missing', way)).toBe(404);
    }
  });
});

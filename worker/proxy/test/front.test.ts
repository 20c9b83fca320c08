// The real HAProxy behind a CDN or a balancer, for which a second HAProxy stands in. Also the paths that it answers itself.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inNamespace } from '../../kernel/namespace.ts';
import { HEALTH_PATH } from '../rules/well_known.ts';
import { ALL_PROGRAMS, canRun, Rig, route, ruled } from './rig.ts';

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
    const rest = { thumbprint: 'print', redirects: [{ host: 'www.test', to: 'a.test' }] };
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

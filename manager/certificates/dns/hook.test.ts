import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { ACME_SH, hasAcmeTools } from '../../../test/support/knot.ts';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { hookRunner } from './hook.ts';

const RECORD = { name: '_acme-challenge.shop.test', value: 'digest' };
const KEY = 'hunter 2/$(x)';

function rig(script = '') {
  const folder = mkdtempSync('/tmp/skt-hook-');
  const ended = new AbortController();
  onTestFinished(() => {
    ended.abort();
    rmSync(folder, { recursive: true, force: true });
  });
  const program = `${folder}/hook`;
  writeFileSync(program, `#!/bin/sh\ncd ${folder}\n${script}\n`, { mode: 0o755 });
  const clock = new VirtualClock();
  const runner = hookRunner({
    clock,
    hostname: 'h1',
    searchPath: `${folder}:${dirname(ACME_SH)}:/usr/bin:/bin`,
  });
  return {
    clock,
    folder,
    program,
    run: (hook = program, keys = `KEY=${KEY}`) =>
      runner('present', RECORD, { hook, keys, resolver: '' }, ended.signal),
    written: (name: string) => readFileSync(`${folder}/${name}`, 'utf8').trim(),
  };
}

function stateOf(pid: string): string {
  return existsSync(`/proc/${pid}`)
    ? (/\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1] ?? '')
    : 'gone';
}

it("a program gets the record, its keys and nothing of the manager's environment, and its home goes", async () => {
  const { run, written } = rig(
    'echo "$@" "$KEY" >got; env | cut -d= -f1 >names; echo $HOME >home; echo "$KEY" >~/saved',
  );
  await run();
  expect(written('got')).toBe(`present _acme-challenge.shop.test. digest ${KEY}`);
  expect(written('names').split('\n').sort()).toEqual(['HOME', 'KEY', 'OLDPWD', 'PATH', 'PWD', 'TMPDIR']);
  expect(existsSync(written('home'))).toBe(false);
});

it('an error quotes the output without the keys', async () => {
  const { run } = rig(
    'echo "bad $KEY"; printf %s "$KEY" | base64; printf %s "user:$KEY" | base64 >&2; exit 3',
  );
  await expect(run()).rejects.toThrow(
    'the DNS hook fails on manager h1: it has ended with status 3 (bad *** ***== ***)',
  );
});

it('of long output, an error quotes a short part', async () => {
  const { run } = rig('yes "again $KEY" | head -c 3000000; exit 1');
  await expect(run()).rejects.toThrow(/\([agin* ]{200,240}\)$/);
});

it('a program that hangs is ended with its children', async () => {
  const { run, clock, written } = rig('echo $HOME >home; sleep 600 & echo $! >pid; wait');
  const failed = expect(run()).rejects.toThrow('has not ended within 180 seconds');
  await expect.poll(() => written('pid'), { timeout: 60_000 }).not.toBe('');
  await clock.advance(180_000);
  await failed;
  await expect.poll(() => stateOf(written('pid'))).toMatch(/gone|Z/);
  expect(existsSync(written('home'))).toBe(false);
});

it('a program that is missing, or that others can change, does not run', async () => {
  const { run, program } = rig();
  await expect(run(`${program}-2`)).rejects.toThrow(
    /manager h1: there is no executable file .* install it on every manager/,
  );
  chmodSync(program, 0o777);
  await expect(run()).rejects.toThrow('other users than root can change');
});

it.runIf(hasAcmeTools)('a hook that acme.sh lacks is named', async () => {
  await expect(rig().run('nobody')).rejects.toThrow(/acme.sh has no \S+dnsapi\/dns_nobody.sh/);
});

it.runIf(hasAcmeTools)("acme.sh's curl sends the key, and has it in no argument", async () => {
  const login = Buffer.from('anna:a long password').toString('base64');
  const requests: unknown[] = [];
  let curls: readonly string[] = [];
  const server = createServer(async (request, response) => {
    curls = readdirSync('/proc')
      .map(commandOf)
      .filter((line) => line.startsWith('curl') && line.includes('skein-dns-'));
    const body = await text(request);
    requests.push([request.url, request.headers.authorization, JSON.parse(body)]);
    response.end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await rig().run(
    'dns_acmeproxy',
    `ACMEPROXY_ENDPOINT=${endpoint}\nACMEPROXY_USERNAME=anna\nACMEPROXY_PASSWORD=a long password`,
  );
  expect(requests).toEqual([['/present', `Basic ${login}`, { fqdn: `${RECORD.name}.`, value: 'digest' }]]);
  expect(curls).toEqual([expect.not.stringContaining(login)]);
});

it.runIf(hasAcmeTools)("acme.sh's signatures need no openssl with the key as an argument", async () => {
  const { run, folder, written } = rig();
  copyFileSync(ACME_SH, `${folder}/acme.sh`);
  mkdirSync(`${folder}/dnsapi`);
  const sign = `printf text | _hmac sha256 "$KEY" hex; printf text | _hmac sha1 "$KEY" | od -An -tx1 | tr -d ' \\n'`;
  writeFileSync(
    `${folder}/dnsapi/dns_sign.sh`,
    `openssl() { return 1; }\ndns_sign_add() { { ${sign}; } >${folder}/macs; }\n`,
  );
  await run('sign', 'KEY=00ff10');
  const macs = ['sha256', 'sha1'].map((hash) =>
    createHmac(hash, Buffer.from('00ff10', 'hex')).update('text').digest('hex'),
  );
  expect(written('macs').split('\n')).toEqual(macs);
});

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}

// External accounts and ARI with the real library, against Debian 13's pebble on loopback. It checks no challenge here.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AcmeSettings } from '../../../shared/api/https_labels.ts';
import { systemClock } from '../../../shared/clock.ts';
import { createKey } from '../../../shared/identity/keys.ts';
import { freePort } from '../../../test/support/free_port.ts';
import { hasAcmeTools, NEWER_PEBBLE } from '../../../test/support/knot.ts';
import { selfSigned } from '../../../test/support/self_signed.ts';
import { readBundle } from '../bundle.ts';
import { requestFor } from '../signing.ts';
import type { AcmeCa, Login } from './api.ts';
import { connectAcme } from './client.ts';

const BINDING = { id: 'kid-1', key: Buffer.alloc(32, 0xfb).toString('base64url') };
const HOST = '*.shop.test';
const PATIENCE = { timeout: 60_000, interval: 50 };

describe.runIf(hasAcmeTools)('pebble', () => {
  let folder: string;
  let child: ChildProcess;
  let settings: AcmeSettings;
  let output = '';

  beforeAll(async () => {
    folder = mkdtempSync('/tmp/skt-pebble-');
    const { cert, key } = await selfSigned('ca');
    const listenAddress = `127.0.0.1:${await freePort()}`;
    const pebble = {
      listenAddress,
      certificate: 'server.pem',
      privateKey: 'server.pem',
      externalAccountBindingRequired: true,
      externalAccountMACKeys: { [BINDING.id]: BINDING.key },
    };
    writeFileSync(`${folder}/server.pem`, `${cert}\n${key}`);
    writeFileSync(`${folder}/pebble.json`, JSON.stringify({ pebble }));
    child = spawn(NEWER_PEBBLE, ['-config', 'pebble.json', '-dnsserver', listenAddress], {
      cwd: folder,
      env: { PEBBLE_VA_ALWAYS_VALID: '1', PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0' },
    });
    child.stdout?.on('data', (text) => {
      output += text;
    });
    settings = { email: '', directory: `https://${listenAddress}/dir`, rootPem: cert };
    await vi.waitUntil(() => output.includes('ACME directory available'), PATIENCE);
  });

  afterAll(() => {
    child.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  });

  async function open(binding?: typeof BINDING) {
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    const ca = await connectAcme(systemClock, { ...settings, ...(binding && { binding }) }, ended.signal);
    const keyPem = await createKey();
    return { ca, login: { keyPem, ...(await ca.openAccount(keyPem)) } };
  }

  async function issue(ca: AcmeCa, login: Login, replacedPem?: string) {
    const keyPem = await createKey();
    const url = await ca.placeOrder(login, HOST, replacedPem);
    const chainPem = await vi.waitUntil(async () => {
      const state = await ca.readOrder(login, url);
      if (state.kind === 'unproven') {
        await state.dns?.askForCheck();
      } else if (state.kind === 'proven') {
        await state.finalize(await requestFor(HOST, keyPem));
      }
      return state.kind === 'issued' && state.chainPem;
    }, PATIENCE);
    return readBundle(`${chainPem}\n${keyPem}`);
  }

  it.each([
    [undefined, 'needs an external account binding: get one from the CA'],
    [{ ...BINDING, id: 'other' }, 'check --acme-eab-kid and --acme-eab-key-file'],
    [{ ...BINDING, key: 'a'.repeat(43) }, 'check --acme-eab-kid and --acme-eab-key-file'],
  ])('refuses the external account %j', async (binding, message) => {
    await expect.poll(() => open(binding).catch(String), PATIENCE).toContain(message);
  });

  it('takes the right one, advises a renewal, and learns what an order replaces', async () => {
    const { ca, login } = await open(BINDING);
    const first = await issue(ca, login);
    const advice = await ca.askAdvice(first.pem);
    expect(advice?.start).toBeGreaterThan(first.notBefore);
    expect(advice?.end).toBeLessThan(first.notAfter);
    expect(advice?.retryAfterMs).toBe(6 * 3_600_000);
    await issue(ca, login, first.pem);
    await expect.poll(() => output, PATIENCE).toMatch(/is a replacement of/);
    // pebble lets no second order replace it.
    expect((await issue(ca, login, first.pem)).names).toEqual([HOST]);
  });
});

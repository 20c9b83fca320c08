// The real hooks and the real questions, against knot on loopback.
import { mkdtempSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { freePort } from '../../../test/support/free_port.ts';
import { hasAcmeTools, hasKnot, Knot } from '../../../test/support/knot.ts';
import { hookRunner } from './hook.ts';
import { nameServers } from './name_servers.ts';

const RECORDS = `
_acme-challenge.moved CNAME first
first CNAME proofs.shop.test.
_acme-challenge.circle CNAME _acme-challenge.circle
*.preview CNAME other.test.`;

describe.runIf(hasKnot && hasAcmeTools)('with knot', async () => {
  const port = await freePort();
  const { signal } = new AbortController();
  const servers = nameServers(port);
  const settings = { hook: '', keys: '', resolver: `127.0.0.1:${port}` };
  let folder: string;
  let knot: Knot;

  beforeAll(async () => {
    folder = mkdtempSync('/tmp/skt-knot-');
    knot = new Knot(folder, '127.0.0.1', port);
    knot.start(RECORDS);
    for (const zone of ['shop.test', 'other.test']) {
      while ((await servers.look({ name: `a.${zone}`, value: '' }, settings, signal)) !== 'missing') {
        await systemClock.sleep(50);
      }
    }
  });

  afterAll(() => {
    knot.stop();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });

  it.each([
    ['*.shop.test', '_acme-challenge.shop.test'],
    ['moved.other.test', 'proofs.shop.test'],
    ['*.preview.shop.test', '_acme-challenge.preview.shop.test'],
  ])('the record of %s is %s', async (host, name) => {
    expect(await servers.recordName(host, settings, signal)).toBe(name);
  });

  it('a circle of CNAMEs is an error', async () => {
    await expect(servers.recordName('circle.shop.test', settings, signal)).rejects.toThrow('form a circle');
  });

  it('nothing is known of a zone without name servers', async () => {
    expect(await servers.look({ name: 'a.unknown.test', value: '' }, settings, signal)).toBe('unknown');
  });

  it.each(['acme.sh', 'an own program'])(
    '%s sets and removes a record, and fails outside its zone',
    async (kind) => {
      const run = hookRunner({
        clock: systemClock,
        hostname: 'h1',
        searchPath: `${knot.programs}:/usr/bin:/bin`,
      });
      const own = { hook: knot.ownHook, keys: `TSIG_SECRET=${knot.secret}` };
      const hooked = {
        ...settings,
        ...(kind === 'acme.sh' ? { hook: 'nsupdate', keys: knot.acmeShKeys } : own),
      };
      const record = { name: '_acme-challenge.preview.shop.test', value: '-a_b' };
      await run('present', record, hooked, signal);
      await expect.poll(() => servers.look(record, settings, signal)).toBe('shown');
      expect(await servers.look({ ...record, value: 'other' }, settings, signal)).toBe('missing');
      await run('cleanup', record, hooked, signal);
      await expect.poll(() => servers.look(record, settings, signal)).toBe('missing');
      await expect(run('present', { ...record, name: 'a.other.test' }, hooked, signal)).rejects.toThrow(
        'NOTZONE',
      );
    },
  );
});

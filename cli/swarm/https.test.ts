import { expect, it, onTestFinished } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const ACME = { 'skein.acme.directory': 'https://ca.test', 'skein.acme.root': 'pem' };
const ENTRY = { 'skein.entry-constraints': 'node.role==worker' };

async function swarm(line: string, stdin = '') {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  daemon.answers = {
    'GET /swarm': { json: { Version: { Index: 1 }, Spec: { Labels: { ...ACME, ...ENTRY } } } },
    'POST /swarm/update': {},
  };
  const { stderr } = await skein(['swarm', ...line.split(' ')], { host: daemon.host, stdin });
  return { stderr, body: daemon.asked.find(({ method }) => method === 'POST')?.body };
}

it.each([
  ['--acme-email a@example.com', { ...ACME, ...ENTRY, 'skein.acme.email': 'a@example.com' }],
  ['--acme=false', ENTRY],
  ['--acme-directory= --acme-root=', ENTRY],
  ['--entry-constraint=', ACME],
  ['--trusted-proxy=', { ...ACME, ...ENTRY }],
  [
    '--trusted-proxy 192.0.2.0/24 --trusted-proxy ::1 --proxy-protocol',
    { ...ACME, ...ENTRY, 'skein.trusted-proxies': '192.0.2.0/24,::1', 'skein.proxy-protocol': 'true' },
  ],
  ['--entry-constraint a==1 --entry-constraint b==2', { ...ACME, 'skein.entry-constraints': 'a==1\nb==2' }],
])('swarm update %s changes only its own labels', async (flags, labels) => {
  expect((await swarm(`update ${flags}`)).body).toHaveProperty('Labels', labels);
});

it.each([
  ['update --acme=false --acme-email a@example.com', 'cannot be combined'],
  ['update --acme=false --acme-dns dns_cf', 'cannot be combined'],
  ['update --acme-dns-keys-file - --acme-eab-key-file -', 'only one option'],
  ['update --acme-dns-keys-file -', 'is empty'],
  ['update --proxy-protocol', 'needs --trusted-proxy'],
  ['update --trusted-proxy cdn', 'is no address or range'],
  ['init --acme', 'needs --acme-email'],
  ['init --force-new-cluster --acme=false', 'change them afterwards'],
])('swarm %s is refused', async (line, message) => {
  expect(await swarm(line)).toEqual({ stderr: expect.stringContaining(message), body: undefined });
});

it('keys travel beside the labels', async () => {
  const dns = await swarm('update --acme-dns dns_cf --acme-dns-keys-file -', 'CF_Token=word\r\n');
  expect(dns.body).toHaveProperty('Labels', { ...ACME, ...ENTRY, 'skein.acme.dns': 'dns_cf' });
  expect(dns.body).toHaveProperty('AcmeKeys', { DNS: 'CF_Token=word\n' });
  const binding = await swarm(
    'update --acme-eab-kid kid --acme-eab-key-file - --acme-dns-keys-file=',
    'key\n',
  );
  expect(binding.body).toHaveProperty('AcmeKeys', { DNS: '', EAB: 'key' });
});

it('a doubtful line of the DNS keys is sent, with a warning that names its key', async () => {
  const { stderr, body } = await swarm('update --acme-dns dns_cf --acme-dns-keys-file -', 'CF_Token= word\n');
  expect(body).toHaveProperty('AcmeKeys', { DNS: 'CF_Token= word\n' });
  expect(stderr).toMatch(/^WARNING: --acme-dns-keys-file: line 1 .* CF_Token is taken as it stands/);
  expect(stderr).not.toContain('word');
});

it('a key that is given in place of its file is not repeated', async () => {
  const { stderr, body } = await swarm('update --acme-eab-key-file c2VjcmV0');
  expect([stderr.includes('never an argument'), stderr.includes('c2VjcmV0'), body]).toEqual([
    true,
    false,
    undefined,
  ]);
});

it('domain ls says once why private names are not ordered', async () => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  const Certificate = { Source: 'local', NotAfter: 0, Note: 'Only public names' };
  const Domains = ['a.test', 'b.test'].map((Name) => ({ Name, Certificate, Order: null }));
  daemon.answers = { 'GET /skein/domains': { json: { Domains, Nodes: [], Faults: [] } } };
  const { stderr } = await skein(['domain', 'ls'], { host: daemon.host });
  expect(stderr.match(/Only public names/g)).toHaveLength(1);
});

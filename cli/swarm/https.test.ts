import { expect, it, onTestFinished } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

const ACME = { 'skein.acme.directory': 'https://ca.test', 'skein.acme.root': 'pem' };
const ENTRY = { 'skein.entry-constraints': 'node.role==worker' };

async function swarm(line: string) {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  daemon.answers = {
    'GET /swarm': { json: { Version: { Index: 1 }, Spec: { Labels: { ...ACME, ...ENTRY } } } },
    'POST /swarm/update': {},
  };
  const { stderr } = await skein(['swarm', ...line.split(' ')], { host: daemon.host });
  return { stderr, body: daemon.asked.find(({ method }) => method === 'POST')?.body };
}

it.each([
  ['--acme-email a@example.com', { ...ACME, ...ENTRY, 'skein.acme.email': 'a@example.com' }],
  ['--acme=false', ENTRY],
  ['--acme-directory= --acme-root=', ENTRY],
  ['--entry-constraint=', ACME],
  ['--entry-constraint a==1 --entry-constraint b==2', { ...ACME, 'skein.entry-constraints': 'a==1\nb==2' }],
])('swarm update %s changes only its own labels', async (flags, labels) => {
  expect((await swarm(`update ${flags}`)).body).toHaveProperty('Labels', labels);
});

it.each([
  ['update --acme=false --acme-email a@example.com', 'cannot be combined'],
  ['init --acme', 'needs --acme-email'],
  ['init --force-new-cluster --acme=false', 'change them afterwards'],
])('swarm %s is refused', async (line, message) => {
  expect(await swarm(line)).toEqual({ stderr: expect.stringContaining(message), body: undefined });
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

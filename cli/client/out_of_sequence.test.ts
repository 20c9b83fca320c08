import { expect, it, onTestFinished } from 'vitest';
import { FakeDaemon, skein } from '../test/fake_daemon.ts';

/** Each refusal stands for a write of the managers, which adds a label. */
async function changedMeanwhile(times: number, message = 'update out of sequence') {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  const updates = () => daemon.asked.filter(({ method }) => method === 'POST');
  const service = (Index: number) => ({
    ID: 's1',
    Version: { Index },
    Spec: {
      Name: 'db',
      Labels: { written: String(Index) },
      TaskTemplate: { ContainerSpec: { Image: 'db:1' } },
      Mode: { Replicated: { Replicas: 1 } },
    },
  });
  const other = (Index: number) => ({
    ID: 'n1',
    Version: { Index },
    Spec: { Labels: { written: String(Index) }, EncryptionConfig: { AutoLockManagers: true } },
    JoinTokens: { Worker: 'token' },
  });
  const update = () => (updates().length <= times ? { status: 500, json: { message } } : { json: {} });
  daemon.answers = {
    'GET /services/db': () => ({ json: service(updates().length) }),
    'GET /nodes/h1': () => ({ json: other(updates().length) }),
    'GET /swarm': () => ({ json: other(updates().length) }),
    'POST /services/s1/update': update,
    'POST /nodes/n1/update': update,
    'POST /swarm/update': update,
    'GET /swarm/unlockkey': () => ({ json: { UnlockKey: 'key' } }),
  };
  return { updates, type: (line: string) => skein(line.split(' '), { host: daemon.host }) };
}

it.each(['service scale -d db=2', 'service update -d --replicas 2 db'])(
  '%s applies its change to what the managers wrote meanwhile',
  async (line) => {
    const { updates, type } = await changedMeanwhile(2);
    expect(await type(line)).toMatchObject({ code: 0, stderr: '' });
    expect(updates().map(({ query }) => query.get('version'))).toEqual(['0', '1', '2']);
    expect(updates().at(-1)?.body).toMatchObject({
      Labels: { written: '2' },
      Mode: { Replicated: { Replicas: 2 } },
    });
  },
);

it.each([
  'node drain --cancel h1',
  'node update --availability pause h1',
  'node promote h1',
  'swarm update --task-history-limit 3',
  'swarm ca --rotate -d',
  'swarm join-token --rotate -q worker',
  'swarm unlock-key --rotate -q',
])('%s keeps what the managers wrote meanwhile', async (line) => {
  const { updates, type } = await changedMeanwhile(2);
  expect(await type(line)).toMatchObject({ code: 0, stderr: '' });
  expect(updates().map(({ query }) => query.get('version'))).toEqual(['0', '1', '2']);
  expect(updates().at(-1)?.body).toMatchObject({ Labels: { written: '2' } });
});

it.each([
  ['service scale -d db=2', 'update out of sequence', 10],
  ['service scale -d db=2', 'no leader', 1],
  ['service update -d --rollback db', 'update out of sequence', 1],
])('%s fails with "%s" after %i tries', async (line, message, tries) => {
  const { updates, type } = await changedMeanwhile(Infinity, message);
  expect(await type(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect(updates()).toHaveLength(tries);
});

it('node demote goes on after an election has written the node', async () => {
  const daemon = await FakeDaemon.start();
  onTestFinished(() => daemon.stop());
  const updates = () => daemon.asked.filter(({ method }) => method === 'POST');
  const refusal = { status: 500, json: { message: 'update out of sequence' } };
  daemon.answers = {
    'GET /nodes/h3': () => ({
      json: { ID: 'n3', Version: { Index: updates().length }, Spec: { Role: 'manager' } },
    }),
    'POST /nodes/n3/update': () => (updates().length === 1 ? refusal : { json: {} }),
  };
  expect(await skein(['node', 'demote', 'h3'], { host: daemon.host })).toMatchObject({ code: 0 });
  expect(updates().map(({ query }) => query.get('version'))).toEqual(['0', '1']);
});

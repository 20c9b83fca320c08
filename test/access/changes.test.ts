// Each change by the role `deploy` stays in its stacks, before and after.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { guardedTransaction } from '../../manager/access/guarded_transaction.ts';
import { wardenOf } from '../../manager/access/warden.ts';
import { putCopy } from '../support/put_copy.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import { SELF } from '../support/api/api_bed.ts';
import { node } from '../support/objects.ts';
import { DATA, IMAGE, inStack, ROOT, type RoleBed, roleBed, serviceOf } from './role_bed.ts';

let bed: RoleBed;
beforeAll(async () => {
  bed = await roleBed();
});
afterEach(() => bed.disallowAll());
afterAll(() => bed.close());

const BOUND = { Container: { Mounts: [{ Type: 'bind', Source: '/srv/shop', Target: '/srv' }] } };
const OTHER_DATA = Buffer.from('you:secret').toString('base64');

/** Also proves that the store is as it was. */
async function refused(call: string, payload?: object): Promise<string> {
  let commits = 0;
  const stop = bed.store.watch(() => commits++);
  const { status, message } = await bed.ask('ci', call, payload).finally(stop);
  expect({ status, commits }, `${call}: ${message}`).toEqual({ status: 403, commits: 0 });
  return message;
}

describe('services', () => {
  it("leaves another's service alone", async () => {
    const takeover = serviceOf('db_main', { Labels: inStack('shop') });
    expect(await refused(`POST ${bed.updateOf('db_main')}`, takeover)).toBe(
      'service db_main belongs to stack db, and ci has only shop',
    );
    await refused(`POST /skein/dry-run${bed.updateOf('db_main')}`, takeover);
    await refused('POST /skein/services/db_main/rebalance?dryRun=1');
    await refused('DELETE /services/db_main');
  });

  it('scales its own service, and cannot take it out of its stack', async () => {
    await bed.must('ci', 'POST /services/create', serviceOf('shop_a'));
    await bed.must(
      'ci',
      `POST ${bed.updateOf('shop_a')}`,
      serviceOf('shop_a', { Mode: { Replicated: { Replicas: 3 } } }),
    );
    await refused(`POST ${bed.updateOf('shop_a')}`, serviceOf('shop_a', { Labels: inStack('db') }));
    await refused(`POST ${bed.updateOf('shop_a')}`, { ...serviceOf('shop_a'), Labels: {} });
  });

  it('cannot change a service that an admin has let reach outside, or return to such a spec', async () => {
    await bed.must(ROOT, 'POST /services/create', serviceOf('shop_b', BOUND));
    await refused(`POST ${bed.updateOf('shop_b')}`, serviceOf('shop_b'));
    await refused('DELETE /services/shop_b');
    await bed.must(ROOT, `POST ${bed.updateOf('shop_b')}`, serviceOf('shop_b'));
    await refused(`POST ${bed.updateOf('shop_b')}&rollback=1`, serviceOf('shop_b'));
    const rollback = `POST ${bed.updateOf('shop_b')}&rollback=previous`;
    await bed.followAdvice(await refused(rollback, serviceOf('shop_b')));
    await bed.must('ci', rollback, serviceOf('shop_b'));
  });

  it('cannot reach outside through the volume or the network of such a service', async () => {
    const Options = { type: 'none', o: 'bind', device: '/etc' };
    const plain = { Type: 'volume', Source: 'shop_etc', Target: '/mnt' };
    const Mounts = [{ ...plain, VolumeOptions: { DriverConfig: { Name: 'local', Options } } }];
    const closed = serviceOf('shop_c', {
      Container: { Mounts },
      Task: { Networks: [{ Target: 'db_back' }] },
    });
    await bed.must(ROOT, 'POST /services/create', closed);
    const guest = serviceOf('shop_d', {
      Container: { Mounts: [plain], Labels: { 'skein.network-of': 'service:shop_c' } },
      Task: { Networks: [{ Target: 'none' }] },
    });
    expect(await refused('POST /services/create', guest)).toMatch(/network db_back.*binds \/etc/s);
  });

  it('shares things among the stacks of one grant', async () => {
    await bed.addGrant({ name: 'both', role: 'deploy', stacks: ['shop', 'db'] });
    const spec = serviceOf('shop_e', { Task: { Networks: [{ Target: 'db_back', Aliases: ['store'] }] } });
    await bed.must('both', 'POST /services/create', spec);
  });
});

describe('secrets, configs and networks', () => {
  it.for(['secret', 'config'] as const)('changes only its own %s', async (kind) => {
    const update = async (Name: string) => {
      const { json } = await bed.must(ROOT, `GET /${kind}s/${Name}`);
      return `POST /${kind}s/${Name}/update?version=${json.Version.Index}`;
    };
    for (const Data of [undefined, OTHER_DATA]) {
      await refused(await update('db_back'), { Name: 'db_back', Labels: inStack('shop'), Data });
      await refused(await update('shop_back'), { Name: 'shop_back', Labels: inStack('db'), Data });
      await bed.must('ci', await update('shop_back'), { Name: 'shop_back', Labels: inStack('shop'), Data });
    }
    await refused(`DELETE /${kind}s/db_back`);
    await bed.must('ci', `DELETE /${kind}s/shop_back`);
  });

  it('removes only its own network', async () => {
    await bed.must(ROOT, 'POST /networks/create', {
      Name: 'db_idle',
      Driver: 'overlay',
      Labels: inStack('db'),
    });
    await refused('DELETE /networks/db_idle');
    await bed.must('ci', 'DELETE /networks/shop_back');
  });

  it('backs up the cluster only with the advised allowance', async () => {
    const peer = { kind: 'local', grantId: bed.backend.accessBook.grants.get('ci')?.id ?? '' } as const;
    const begin = () => wardenOf(bed.store.view, peer, 0)?.requireBackups();
    await bed.must(ROOT, 'POST /skein/access/allowances?stack=db&kind=backup');
    expect(begin).toThrow('skein access allow shop backup');
    await bed.must(ROOT, 'POST /skein/access/allowances?stack=shop&kind=backup');
    expect(begin).not.toThrow();
  });

  it('cannot write a table that has no rule', async () => {
    const peer = { kind: 'local', grantId: bed.backend.accessBook.grants.get('ci')?.id ?? '' } as const;
    const write = bed.store.update((tx) => {
      const warden = wardenOf(tx, peer, tx.now);
      return warden && guardedTransaction(tx, warden).remove('node', SELF);
    });
    await expect(write).rejects.toThrow('changing a node needs the role admin');
  });
});

describe('rollouts', () => {
  const rollout = (wish: object) => ({ Release: { Specs: DATA, Cause: 'deploy' }, ...wish });
  const create = (Spec: object) => ({ Action: 'create', Spec });

  it('refuses a whole plan for any part of it', async () => {
    await bed.must(ROOT, 'POST /services/create', serviceOf('shop_closed', BOUND));
    const source = await bed.must('ci', 'POST /secrets/create', {
      Name: 'shop_next',
      Labels: inStack('shop'),
      Data: DATA,
    });
    const closed = bed.idOf('service', 'shop_closed');
    for (const wish of [
      { Services: [create(serviceOf('shop_fine')), create(serviceOf('shop_bound', BOUND))] },
      { Handovers: [create(serviceOf('shop_bound', BOUND))] },
      { Services: [{ Action: 'replace', ID: closed, Spec: serviceOf('shop_other') }] },
      { RemovedFirst: [closed] },
      { RemovedLast: [closed] },
      { Networks: [{ Name: 'db_new', Driver: 'overlay', Labels: inStack('db') }] },
      { DisplacedNetworks: [bed.idOf('network', 'db_front')] },
      { PrunedNetworks: [bed.idOf('network', 'db_front')] },
      { Watched: [{ Name: 'db_main' }] },
      {
        Data: [
          { Kind: 'secret', ID: bed.idOf('secret', 'db_back'), SourceID: source.id, Labels: inStack('shop') },
        ],
      },
    ]) {
      await refused('POST /skein/stacks/shop/rollouts', rollout(wish));
    }
    const byName = await bed.ask(
      'ci',
      'POST /skein/stacks/shop/rollouts',
      rollout({ PrunedNetworks: ['db_front'] }),
    );
    expect(byName.status).toBe(404);
  });

  it('cancels and removes only its own', async () => {
    const submit = async (as: string, stack: string) => {
      const wish = { Services: [create(serviceOf(`${stack}_new`))] };
      return (await bed.must(as, `POST /skein/stacks/${stack}/rollouts`, rollout(wish))).json.OperationID;
    };
    await refused(`POST /skein/operations/${await submit(ROOT, 'db')}/cancel`);
    await refused('GET /skein/stacks/db?awaited=1');
    await bed.must('ci', `POST /skein/operations/${await submit('ci', 'shop')}/cancel`);
    await bed.must('ci', 'DELETE /skein/stacks/shop');
  });
});

describe('data and domains', () => {
  const NAMES = ['db_data', 'shop_eu_data', '/srv/shop'];

  beforeAll(() =>
    bed.store.update((tx) => {
      const other = node({ id: 'h2' });
      const engine = { version: '1.2.0', labels: {}, plugins: FEATURE_PLUGINS };
      tx.create('node', {
        ...other,
        ...(other.description && { description: { ...other.description, engine } }),
      });
      for (const name of [...NAMES, 'shop_data', 'shop_cache']) {
        putCopy(tx, name, {
          nodeId: SELF,
          hostname: 'h1',
          state: 'home',
          storage: 'local',
          writers: [],
          apart: [],
        });
      }
    }),
  );

  it.for(NAMES)('does not release or read %s, whatever it may mount', async (name) => {
    await bed.run('access', 'allow', 'shop', 'volume=*', 'bind=/srv/shop');
    await refused('POST /skein/volumes/release', { Names: ['shop_data', name] });
    await refused('POST /skein/volumes/release?dryRun=1', { Names: [name] });
    await refused('POST /skein/volumes/use', { Names: ['shop_data', name] });
    await refused('POST /skein/volumes/use?dryRun=1', { Names: [`${name}.before-abcd1234`] });
    await refused('POST /skein/backups/dump', { Names: [name] });
  });

  it.for(NAMES)('does not mirror or promote %s', async (name) => {
    await refused('POST /skein/mirrors', { Name: name, SizeBytes: 2 ** 30 });
    await refused('POST /skein/mirrors', { Name: name, Off: true, Force: true });
    await refused('POST /skein/mirrors/promote', { Name: name });
    await refused('POST /skein/mirrors/promote?dryRun=1', { Name: name });
  });

  it('may ask for a mirror of its own volume, and learns what the cluster lacks', async () => {
    const asked = bed.must('ci', 'POST /skein/mirrors', { Name: 'shop_data', SizeBytes: 2 ** 30 });
    await expect(asked).rejects.toThrow('a mirror needs three managers');
  });

  it('is told that the label of a mirror does nothing on a new volume', async () => {
    const volume = { Name: 'shop_new', Labels: { 'skein.mirror': '1g' } };
    await expect(bed.must('ci', 'POST /volumes/create', volume)).rejects.toThrow('skein volume mirror');
  });

  it('moves and releases its own volumes', async () => {
    await bed.must('ci', 'POST /skein/volumes/moves', { Name: 'shop_data', To: 'h2' });
    await bed.must('ci', 'DELETE /skein/volumes/moves/shop_data');
    await bed.must('ci', 'POST /skein/volumes/release', { Names: ['shop_cache'] });
    await refused('POST /skein/volumes/moves', { Name: 'db_data', To: 'h2' });
    await bed.must(ROOT, 'POST /skein/volumes/moves', { Name: 'db_data', To: 'h2' });
    await refused('DELETE /skein/volumes/moves/db_data');
  });
});

describe('skein stack deploy', () => {
  async function dryRun(folder: string, ...more: readonly string[]) {
    const flags = ['--dry-run', '--resolve-image', 'never', '-c', join(folder, 'compose.yaml')];
    return bed.run('--as', 'site', 'stack', 'deploy', ...flags, ...more, 'site');
  }

  beforeAll(() => bed.addGrant({ name: 'site', role: 'deploy', stacks: ['site'] }));

  it('takes the guest book, with its shipped file and its ./data', async () => {
    const folder = join(bed.directory, 'guestbook');
    cpSync('deploy/examples/guestbook', folder, { recursive: true });
    writeFileSync(join(folder, '.env'), 'DB_PASSWORD=secret\n');
    const { code, stderr } = await dryRun(folder);
    expect(code, stderr).toBe(0);
  });

  it('takes an ordinary file', async () => {
    const folder = join(bed.directory, 'ordinary');
    cpSync('test/compat/compose/shop.yml', join(folder, 'compose.yaml'));
    const { code, stderr } = await dryRun(folder);
    expect(code, stderr).toBe(0);
  });

  it('names all missing allowances at once', async () => {
    const services = {
      web: { image: IMAGE, ports: ['25:25'], networks: ['front'], secrets: ['key'], configs: ['page'] },
      agent: { image: IMAGE, cap_add: ['NET_ADMIN'], volumes: ['/srv/site:/srv'], networks: ['lan'] },
    };
    const file = {
      services,
      networks: {
        front: { external: true, name: 'db_front' },
        lan: { ipam: { config: [{ subnet: '192.168.7.0/25' }] } },
      },
      secrets: { key: { external: true, name: 'db_back' } },
      configs: { page: { content: 'hello', name: 'page' } },
    };
    writeFileSync(join(bed.directory, 'compose.yaml'), JSON.stringify(file));
    const { code, stderr } = await dryRun(bed.directory);
    expect(code).toBe(1);
    expect((await bed.followAdvice(stderr)).toSorted()).toEqual([
      'bind=/srv/site',
      'capability=NET_ADMIN',
      'config=page',
      'network=db_front',
      'port=25',
      'secret=db_back',
      'subnet=192.168.7.0/25',
    ]);
    const again = await dryRun(bed.directory);
    expect(again.code, again.stderr).toBe(0);
  });
});

it('skein stack rm removes nothing of a stack in which an admin has let a service reach outside', async () => {
  await bed.addGrant({ name: 'blog', role: 'deploy', stacks: ['blog'] });
  await bed.must(ROOT, 'POST /services/create', serviceOf('blog_web'));
  const Container = { Mounts: [{ Type: 'bind', Source: '/srv/blog', Target: '/srv' }] };
  await bed.must(ROOT, 'POST /services/create', serviceOf('blog_agent', { Container }));
  const { code, stderr } = await bed.run('--as', 'blog', 'stack', 'rm', 'blog');
  expect([code, stderr]).toEqual([1, expect.stringContaining('Nothing was changed.')]);
  await bed.must(ROOT, 'GET /services/blog_web');
});

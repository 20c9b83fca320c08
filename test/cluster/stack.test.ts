// Deploys and rollbacks on three hosts. The tests have a stack each and mostly wait, so they run at the same time.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, cpSync, readFileSync, rmSync } from 'node:fs';
import { describe, expect } from 'vitest';
import { Docker, docker29 } from '../support/api/docker_client.ts';
import { useCluster } from './support/cluster.ts';
import { run } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { addressOf, lab, projectRoot, socketOf } from './support/lab.ts';
import { hasServers, makeServerImages } from './support/server_images.ts';
import { BOX, compose, QUICK, test } from './support/stack_bed.ts';
import type { StackFolder } from './support/stack_folder.ts';

const WAIT_MS = 120_000;
const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const cluster = useCluster({ managers: 1, workers: 2 });

async function trustLocalCa(folder: StackFolder): Promise<void> {
  folder.write({ 'root.pem': await folder.skein('domain ca') });
}

/** Through h2, with a verified certificate. */
async function curl(folder: StackFolder, ...words: readonly string[]): Promise<string> {
  const way = ['--cacert', `${folder.path}/root.pem`, '--connect-to', `::${addressOf('h2')}:`];
  return (await lab.exec('client', ['curl', '-fsS', '--noproxy', '*', ...way, ...words])).stdout;
}

describe.concurrent('skein stack', { timeout: 400_000 }, () => {
  test.runIf(hasServers)(
    'deploys, changes, breaks and rolls back the example, and loses no row',
    async ({ folder }) => {
      const rows: string[] = [];
      const sign = async (title: string) => {
        await eventually('the domain', WAIT_MS, () => curl(folder, 'https://book.test/health'));
        rows.push(`it's row ${rows.length}`);
        const stdout = await curl(folder, 'https://book.test', '-d', rows.at(-1) ?? '');
        expect(stdout).toBe(`${title} ${rows.length}\n${rows.join('\n')}\n`);
      };
      await makeServerImages((...words) => folder.skein('image', ...words));
      cpSync(`${projectRoot}deploy/examples/guestbook`, folder.path, { recursive: true });
      folder.write({ '.env': 'DB_PASSWORD=hush-hush\nDOMAIN=book.test\n' });
      const first = await folder.skein('stack deploy book');
      expect(first).toMatch(/\.\/data \(volume .*\) of db: on h\d/);
      expect(first).toContain('\nhttps://book.test (certificate: local CA, until ');
      await trustLocalCa(folder);
      await sign('Guest book, visit');
      expect(await folder.skein('stack deploy book')).toContain('nothing to change');

      folder.write({
        'title.txt': 'Visitors\n',
        'app/page.sh': readFileSync(`${folder.path}/app/page.sh`, 'utf8')
          .replace('visit %s', 'call %s')
          .replace('by id', 'by at, id'),
        'app/migrations/002.sql': 'alter table entries add if not exists at timestamp default now();',
      });
      expect(await folder.skein('stack deploy book')).toMatch(/unchanged: (db, cache|cache, db)/);
      await sign('Visitors, call');

      folder.write({
        'title.txt': 'Broken\n',
        'app/migrations/003.sql': 'delete from entries; select nonsense;',
      });
      const broken = await folder.attempt('stack deploy book');
      expect(broken.code).toBe(1);
      expect(broken.stderr).toMatch(
        /book_migrate failed: .*exit \(3\).*\| .*"nonsense" does not exist.*stack rollback book/s,
      );
      await sign('Visitors, call');
      if (isLong) {
        const [old] = await cluster.running('book_web');
        await folder.skein('kill book_web.1');
        await eventually('the old release restarts', WAIT_MS, async () =>
          (await cluster.running('book_web')).some(({ ID }) => ID !== old?.ID),
        );
        await sign('Visitors, call');
        await folder.skein('stack rollback book');
        await sign('Visitors, call');
      }

      expect(await folder.attempt('stack rollback --to 1 book')).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('a rollback undoes no migration'),
      });
      await sign('Guest book, visit');
      const history = await folder.skein('stack history book --format json');
      expect(history).toMatch(/"rollback to 1".*"failed".*"deployed".*"deployed"/s);
      expect(first + broken.stdout + broken.stderr + history).not.toContain('hush');
    },
  );

  test('ships files to a worker, keeps what the application wrote, and deletes data only when told', async ({
    folder,
  }) => {
    const volumes = [
      './site:/site:ro',
      './large:/large:ro',
      './work:/work',
      './one.conf:/one.conf',
      './data:/data',
      'named:/named',
    ];
    const deploy = { ...QUICK, placement: { constraints: ['node.hostname==h3'] } };
    const inApp = (line: string) => folder.skein('exec files_app.1 sh -c', line);
    const read = () =>
      inApp('cat /site/a/b /large/v /work/ours /work/theirs /one.conf /run/secrets/key /data/in/row');
    const version = (v: string) =>
      folder.write({ 'site/a/b': v, 'large/v': v, 'work/ours': v, 'work/theirs': v, 'one.conf': v, key: v });
    const app = {
      ...BOX,
      deploy,
      volumes,
      secrets: ['key', 'none'],
      tmpfs: ['/t:exec,uid=7'],
      environment: { T: '{{.x}}' },
    };
    const secrets = { key: { file: 'key' }, none: { file: 'none' } };
    folder.write({
      ...compose({ app, side: { ...BOX, volumes: ['./data/in:/in'] } }, { secrets, volumes: { named: {} } }),
      none: '',
      'large/noise': randomBytes(1_200_000),
    });
    version('1');
    await folder.skein('stack deploy files');
    await folder.skein('exec files_side.1 sh -c', 'printf R >/in/row');
    expect(await inApp('printf X >/work/theirs; cat /run/secrets/none; echo $T $(stat -c %u /t)')).toBe(
      '{{.x}} 7\n',
    );
    version('2');
    folder.write({ 'data/in/row': 'from the laptop' });
    expect(await folder.attempt('stack deploy files')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('unchanged: side'),
      stderr: expect.stringContaining("./work on h3 keeps the application's version of theirs."),
    });
    expect(await read()).toBe('222X22R');
    const plan = JSON.parse(await folder.skein('stack rollback --format json files'));
    expect(plan.Objects).toContainEqual(expect.objectContaining({ Action: 'update', Name: 'files_app' }));
    expect(await read()).toBe('111X11R');

    expect(await folder.skein('stack rm files')).toContain('Keeping the data of files_data-');
    const { Data } = JSON.parse(await folder.skein('stack deploy --format json files'));
    expect(Data).toContainEqual(expect.objectContaining({ Path: './data', Nodes: ['h3'] }));
    expect(await read()).toBe('222X22R');
    expect(await folder.attempt('stack rm --volumes files', { input: 'n\n' })).toMatchObject({ code: 1 });
    const { code, stderr } = await folder.attempt('stack rm --volumes files', { input: 'y\n' });
    const advice = [...stderr.matchAll(/`skein (volume rm --node h3 \S+)`/g)].map(([, line = '']) => line);
    expect([code, advice.length]).toEqual([0, 3]);
    await Promise.all(advice.map((line) => folder.skein(line)));
    for (const [host, path] of [
      ['h3', '/volumes'],
      ['h1', '/configs'],
      ['h1', '/secrets'],
      ['h1', '/networks'],
    ] as const) {
      expect(JSON.stringify(await cluster.on(host).call('GET', path))).not.toMatch(/"files[_.]/);
    }
  });

  test('keeps uploads that a checkout lacks', async ({ folder }) => {
    const services = { app: { ...BOX, volumes: ['./site:/site'] } };
    const uploads = Object.fromEntries(
      Array.from({ length: 12 }, (_, at) => [`site/up/${at}`, randomBytes(100_000)]),
    );
    const count = () => folder.skein('exec ups_app.1 sh -c', 'set -- /site/up/*; echo $# $(cat /site/code)');
    folder.write({ ...compose(services), 'site/code': '1' });
    await folder.skein('stack deploy ups');
    folder.write(uploads);
    await folder.skein('stack deploy ups');
    expect((await folder.attempt('stack rollback ups')).stderr).toMatch(/lose\s+12\s+of\s+its\s+13/);

    await folder.skein('stack rm ups');
    rmSync(`${folder.path}/site/up`, { recursive: true });
    folder.write({ 'site/code': '2' });
    const { code, stdout, stderr } = await folder.attempt('stack deploy ups');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/removes 12 files .*replaces 1 file/)]);
    const [, advised = ''] = /`x-skein-data:\s+(\S+)`/.exec(stderr) ?? [];
    folder.write(compose(services, { 'x-skein-data': JSON.parse(advised) }));
    await folder.skein('stack deploy ups');
    expect(await count()).toBe('12 2\n');

    folder.write({ ...compose(services), 'site/code': '3' });
    await folder.skein('stack deploy --remove-files ups');
    expect(await folder.skein('exec ups_app.1 sh -c', 'echo /site/*')).toBe('/site/code\n');
  });

  test('tells of files that a deploy or a rollback leaves behind, until a person gives them up', async ({
    folder,
  }) => {
    const using = (volume: string) =>
      compose({ app: { ...BOX, volumes: [`${volume}:/d`] } }, { volumes: { [volume]: {} } });
    const doctor = async () => (await folder.attempt('doctor')).stdout.replace(/\s+/g, ' ');
    const left = /typo_app leaves its files behind in volume typo_data/;
    // Until then a new volume may have files, for all the leader knows.
    const seenEmpty = (change: string) =>
      eventually('the node sees an empty volume', WAIT_MS, () =>
        folder.skein(`stack ${change} --dry-run --keep-data typo`),
      );
    folder.write(using('data'));
    await folder.skein('stack deploy typo');
    folder.write(using('dada'));
    await seenEmpty('deploy');

    await folder.skein('exec typo_app.1 touch /d/file');
    await eventually('the node sees the file', WAIT_MS, async () =>
      left.test((await folder.attempt('stack deploy --dry-run typo')).stderr),
    );
    expect(await folder.attempt('stack deploy --keep-data typo')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('--keep-data forbids'),
    });
    await folder.skein('exec typo_app.1 test -e /d/file');
    await folder.skein('stack deploy typo');
    expect(await doctor()).toMatch(left);

    await seenEmpty('rollback');
    await folder.skein('stack rollback --keep-data typo');
    expect(await doctor()).not.toMatch(left);

    await folder.skein('stack deploy typo');
    const [, advised = ''] = /`skein (volume release --node \S+ typo_data)`/.exec(await doctor()) ?? [];
    await folder.skein(`${advised} --force`);
    expect(await doctor()).not.toMatch(left);
  });

  test("keeps an image's volume, the hostname and a volume that became external", async ({ folder }) => {
    const build = { dockerfile_inline: 'FROM web:1\nVOLUME /db' };
    const db = (V: string) => ({
      ...BOX,
      image: undefined,
      build,
      environment: { V },
      volumes: ['old:/db/old'],
    });
    const inDb = (line: string) => folder.skein('exec last_db.1 sh -c', line);
    const idle = { ...BOX, volumes: ['idle:/idle'] };
    folder.write(compose({ db: db('1'), idle }, { volumes: { old: {}, idle: {} } }));
    // `old` gives it a home already, so the label for caches would let it start without that too.
    expect(await folder.attempt('stack deploy last')).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('wait-for-data'),
    });
    await inDb('busybox hostname >/db/name');
    const volumes = {
      old: { external: true, name: 'last_old' },
      idle: { external: true, name: 'last_idle' },
    };
    folder.write(compose({ db: db('2'), idle: { ...idle, scale: 0 } }, { volumes }));
    await folder.skein('stack deploy last');
    expect(await inDb('cat /db/name; busybox hostname')).toBe('last-db-1\n'.repeat(2));

    const image = (
      await folder.skein('stack services --format {{.Image}} --filter name=last_db last')
    ).trim();
    const create = `service create --dry-run --name plain ${image}`;
    const [, mount] = /To keep it, add (.*)/.exec((await folder.attempt(create)).stderr) ?? [];
    expect(await folder.attempt(create.replace('--name', `${mount} --name`))).toMatchObject({
      code: 0,
      stderr: expect.not.stringContaining('keeps data'),
    });

    await folder.skein('stack rm last');
    const removed = await folder.skein('stack rm --volumes --yes last');
    expect(removed.match(/volume \S+/g)).toEqual([expect.stringMatching(/^volume last_db-db-/)]);
  });

  test('swaps ports in one deploy', async ({ folder }) => {
    const at = (hostname: string, port: number) => ({ ...BOX, hostname, ports: [`${port}:80`] });
    folder.write(compose({ a: at('a', 8092), b: at('b', 8093) }));
    await folder.skein('stack deploy hand');
    folder.write(compose({ a: at('a', 8093), b: at('b', 8092) }));
    expect(await folder.skein('stack deploy hand')).toContain('port 8092/tcp moves from hand_a');
    await eventually('the moved port', WAIT_MS, async () =>
      (await lab.exec('h2', ['curl', '-fsS', '-m2', 'http://127.0.0.1:8092/'])).stdout.includes('host=b'),
    );
  });

  test('hands a subnet to another network, migrates a new database, and shares a network', async ({
    folder,
  }) => {
    const ipam = { config: [{ subnet: '172.29.5.0/24' }, { subnet: 'fd00:29:0::/64' }] };
    const write = (network: string, volume: string) =>
      folder.write(
        compose(
          {
            db: { ...BOX, networks: [network], volumes: [`${volume}:/db`] },
            job: { image: 'web:1', command: 'true', depends_on: ['db'], deploy: { mode: 'replicated-job' } },
          },
          { networks: { [network]: { name: network, enable_ipv6: true, ipam } }, volumes: { [volume]: {} } },
        ),
      );
    write('net-a', 'one');
    await folder.skein('stack deploy nets');
    await folder.skein('exec nets_db.1 touch /db/row');
    write('net-b', 'one');
    await folder.skein('run -d --name nets-guest --network net-a web:1');
    expect((await folder.attempt('stack deploy nets')).stderr).toMatch(/a\s+container\s+outside/);
    await folder.skein('rm -f nets-guest');
    await eventually('the free network', WAIT_MS, () => folder.skein('stack deploy --dry-run nets'));
    expect(await folder.attempt('stack deploy nets')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('remove network net-a'),
      stderr: '',
    });
    await folder.skein('exec nets_db.1 test -e /db/row');
    write('net-b', 'two');
    await folder.skein('stack deploy nets');
    expect((await folder.skein('service runs nets_job')).match(/complete/g)).toHaveLength(2);

    await folder.skein('stack deploy guest');
    write('net-c', 'two');
    expect((await folder.attempt('stack deploy nets')).stderr).toMatch(/service\s+guest_db\s+outside/);
    expect(await folder.skein('stack rm nets')).toContain('Keeping network net-b');
    expect(await folder.skein('stack rm guest')).toContain('Removing network net-b');
  });

  test('advises commands that make an overlay of a bridge, and that run a service once more', async ({
    folder,
  }) => {
    const advice = (text: string) =>
      [...text.matchAll(/`skein\s+([^`]+)`/g)].map(([, line = '']) => line.replace(/\s+/g, ' '));
    const write = (path: string) =>
      folder.write(
        compose(
          {
            db: { ...BOX, networks: ['edge'], volumes: [`${path}:/db`] },
            once: { image: 'web:1', command: 'true', depends_on: ['db'], deploy: QUICK },
          },
          { networks: { edge: { external: true } } },
        ),
      );
    await folder.skein('network create -d bridge edge');
    write('./one');
    for (const line of advice((await folder.attempt('stack deploy told')).stderr)) {
      await folder.skein(line);
    }
    await folder.skein('stack deploy told');
    write('./two');
    const [again = ''] = advice((await folder.attempt('stack deploy told')).stderr);
    await folder.skein(again);
    await eventually('the second run', WAIT_MS, async () => {
      const states = await folder.skein('service ps --format {{.CurrentState}} told_once');
      return states.match(/Complete/g)?.length === 2;
    });
  });

  test('runs a migration again after a deploy of the database alone has given it new data', async ({
    folder,
  }) => {
    const write = (volume: string) => {
      const db = { ...BOX, volumes: [`${volume}:/db`] };
      const deploy = { mode: 'replicated-job' };
      const migrate = { image: 'web:1', command: 'true', depends_on: ['db'], deploy };
      folder.write(compose({ db, migrate }, { name: 'fresh', volumes: { [volume]: {} } }));
    };
    write('old');
    await folder.skein('stack deploy');
    write('new');
    await folder.skein('stack deploy --service db');
    expect(await folder.skein('stack deploy')).toContain('the data of fresh_db is newer');
    expect(await folder.skein('stack deploy')).toContain('nothing to change');
  });

  test('swaps domains without a restart, and refuses one that is taken', async ({ folder }) => {
    const at = (hostname: string, domain: string) => ({
      ...BOX,
      hostname,
      labels: { 'skein.domain': domain },
    });
    folder.write(compose({ a: at('a', 'one.test:80'), b: at('b', 'two.test:80') }));
    await folder.skein('stack deploy swap');
    const before = await folder.taskIds('swap');
    folder.write(compose({ a: at('a', 'two.test:80'), b: at('b', 'one.test:80') }));
    const { Addresses } = JSON.parse(await folder.skein('stack deploy --format json swap'));
    expect(Addresses).toContainEqual({ URL: 'https://one.test', Service: 'swap_b' });
    await trustLocalCa(folder);
    await eventually('the moved domain', WAIT_MS, async () =>
      (await curl(folder, 'https://one.test')).includes('host=b'),
    );
    expect(await folder.taskIds('swap')).toEqual(before);
    expect((await folder.attempt('stack deploy rival')).stderr).toMatch(
      /one\.test belongs to service swap_b.*Nothing was changed/s,
    );
    expect((await folder.attempt('run --rm --label skein.domain=three.test web:1 true')).stderr).toContain(
      'only services have domains',
    );
  });

  test('keeps a site up through a broken release, which a rollback then leaves', async ({ folder }) => {
    const web = {
      ...BOX,
      labels: { 'skein.domain': 'safe.test:80' },
      deploy: { update_config: { monitor: '1s' } },
    };
    const running = async () => (await cluster.running('safe_web')).map(({ ID }) => ID);
    folder.write(compose({ web }));
    await folder.skein('stack deploy safe');
    const before = await running();
    const command = ['sh', '-c', 'echo no luck; exit 3'];
    folder.write(compose({ web: { ...web, command, healthcheck: { ...BOX.healthcheck, test: 'false' } } }));
    expect(await folder.attempt('stack deploy safe')).toMatchObject({
      code: 1,
      stdout: expect.not.stringContaining('Gaps'),
      stderr: expect.stringMatching(/safe_web failed: rolled back.*\| no luck\nThe services run as before/s),
    });
    await folder.skein('stack rollback safe');
    expect(await running()).toEqual(before);
    expect(await folder.skein('stack history --format {{.Cause}}:{{.State}} safe')).toBe(
      'rollback to 1:deployed\ndeploy:failed\ndeploy:deployed\n',
    );
  });

  test('changes nothing for a wrong file, and explains a service that fails', async ({ folder }) => {
    folder.write(compose({ good: BOX, bad: { ...BOX, cap_add: ['NONSENSE'] } }));
    expect(await folder.attempt('stack deploy wrong')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/wrong_bad: .*NONSENSE/),
    });
    expect((await folder.attempt('stack rm wrong')).stderr).toContain('nothing found');

    const once = (line: string) => ({ image: 'web:1', restart: 'no', command: ['sh', '-c', line] });
    folder.write(compose({ good: once('echo fine'), bad: once('echo no luck; exit 4') }));
    const { code, stdout, stderr } = await folder.attempt('stack deploy wrong');
    expect([code, stdout, stderr]).toEqual([
      1,
      expect.stringMatching(/ok +wrong_good +completed/),
      expect.stringMatching(/exit \(4\)\n {2}\| no luck/),
    ]);
    const logs = (await folder.skein('stack logs wrong')).trimEnd().split('\n');
    expect(logs.sort().join('\n')).toMatch(/wrong_bad\.1.*no luck\nwrong_good\.1.*fine/);
    folder.write(
      compose(
        { bad: { ...once('true'), deploy: QUICK, volumes: ['outer:/v'] } },
        { volumes: { outer: { external: true } } },
      ),
    );
    await cluster.on('h2').call('POST', '/volumes/create', { Name: 'outer' });
    await eventually('the report of the volume', WAIT_MS, async () =>
      JSON.stringify(await cluster.on('h1').call('GET', '/skein/volumes')).includes('"outer"'),
    );
    await folder.skein('stack deploy --prune wrong');
    expect(await folder.skein('stack services --format {{.Name}} wrong')).toBe('wrong_bad\n');
    folder.write(compose({ bad: { image: '127.0.0.1:1/typo' } }));
    expect((await folder.attempt('stack deploy wrong')).stderr).toMatch(
      /finds no image.*Nothing was changed/s,
    );
    expect(await folder.skein('stack rm --volumes --yes wrong')).toContain('Keeping the data of outer');
  });

  test('lets the cluster judge a detached release, undo a failed one, and wait at a canary', async ({
    folder,
  }) => {
    const write = (V: string, labels: object = {}, more: object = {}) => {
      const deploy = { ...QUICK, replicas: 2, labels };
      folder.write(compose({ web: { ...BOX, environment: { V }, deploy }, ...more }));
    };
    const ends = (state: string) =>
      eventually(`a release that is ${state}`, WAIT_MS, async () =>
        (await folder.skein('stack history --format {{.State}} own')).startsWith(state),
      );
    write('1');
    await folder.skein('stack deploy --detach own');
    await ends('deployed');

    write('2', {}, { bad: { image: 'web:1', restart: 'no', command: ['sh', '-c', 'echo no luck; exit 4'] } });
    expect(await folder.attempt('stack deploy --rollback-on-failure own')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/own_bad failed: .*\| no luck\nThe services run as before/s),
    });
    expect(await folder.skein('stack services --format {{.Name}} own')).toBe('own_web\n');
    expect(await folder.skein('service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Env}} own_web')).toBe(
      '[V=1]\n',
    );
    expect(await folder.skein('stack rollback own')).toContain('nothing to change');

    for (const [verb, state] of [
      ['abort', 'failed'],
      ['promote', 'deployed'],
    ] as const) {
      write(verb, { 'skein.update.canary': '1' });
      const advice = `service ${verb} own_web`;
      expect(await folder.skein('stack deploy own')).toContain(`\`skein ${advice}\``);
      await ends('deploying');
      await folder.skein(advice, '--detach');
      await ends(state);
    }
    expect(await folder.skein('stack history --format {{.Author}} own')).toMatch(/^(?:\S.*\n){5}$/);
  });

  test('goes on after a killed deploy, and lets two deploys take turns', async ({ folder }) => {
    const versioned = { ...BOX, environment: ['V'] };
    const job = {
      image: 'web:1',
      init: true,
      environment: ['V'],
      command: ['sh', '-c', '[ -n "$$V" ] || sleep 999'],
    };
    folder.write(
      compose({
        job,
        a: { ...versioned, depends_on: { job: { condition: 'service_completed_successfully' } } },
        b: versioned,
      }),
    );
    const killed = spawn('env', folder.words('stack deploy turns'), { stdio: 'ignore' });
    await cluster.whole('turns_job', 1, WAIT_MS).finally(() => killed.kill('SIGKILL'));
    const both = await Promise.all(
      ['1', '2'].map((V) => folder.attempt('stack deploy turns', { env: { V } })),
    );
    expect(both).toMatchObject([{ code: 0 }, { code: 0 }]);
    const last = both.findIndex(({ stdout }) => stdout.includes('Release 3')) + 1;
    const env = 'service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Env}} turns_a turns_b turns_job';
    expect(await folder.skein(env)).toBe(`[V=${last}]\n`.repeat(3));
    expect(await folder.skein('stack history --format {{.State}} turns')).toBe(
      'deployed\ndeployed\ninterrupted\n',
    );
  });

  test.runIf(docker29())(
    'takes over a stack of the docker command, with its tasks and its data',
    async ({ folder, onTestFinished }) => {
      const docker = new Docker(docker29() ?? expect.fail('no docker 29'), socketOf('h1'));
      onTestFinished(() => docker.close());
      const web = { ...BOX, ports: ['8090:80'], environment: { B: '1', A: '2' }, volumes: ['named:/named'] };
      folder.write({
        ...compose({ web, db: { ...BOX, volumes: ['./data:/data'] } }, { volumes: { named: {} } }),
        'data/row': 'R',
      });
      await docker.ok(['stack', 'deploy', '-c', `${folder.path}/compose.yaml`, 'old']);
      await Promise.all(['old_web', 'old_db'].map((name) => cluster.whole(name, 1, WAIT_MS)));
      const before = await folder.taskIds('old');
      const plan = await folder.skein('stack deploy old');
      expect(await folder.taskIds('old'), plan).toEqual(before);
      expect(await folder.skein('stack history --format {{.State}} old')).toBe('deployed\nfound\n');
      await docker.ok(['stack', 'rm', 'old']);
      expect((await folder.attempt('stack history old')).stderr).toContain('nothing found');
    },
  );

  test.runIf(docker29())(
    "keeps an image's volume of the docker command's task, by the way that its refusal names",
    async ({ folder, onTestFinished }) => {
      const docker = new Docker(docker29() ?? expect.fail('no docker 29'), socketOf('h1'));
      onTestFinished(() => docker.close());
      const db = { ...BOX, image: 'keeper:1' };
      folder.write({ ...compose({ db }), Dockerfile: 'FROM web:1\nVOLUME /rows\n' });
      await folder.skein('build -t keeper:1 .');
      await docker.ok(['stack', 'deploy', '-c', `${folder.path}/compose.yaml`, 'taken']);
      await cluster.whole('taken_db', 1, WAIT_MS);
      await folder.skein('exec taken_db.1 sh -c', 'echo R >/rows/row');
      folder.write(compose({ db: { ...db, environment: { V: '2' } } }));
      const { code, stderr } = await folder.attempt('stack deploy taken');
      expect(code).toBe(1);
      await folder.skein(/`skein ([^`]+)`/.exec(stderr.replace(/\s+/g, ' '))?.[1] ?? expect.fail(stderr));
      await folder.skein('stack deploy taken');
      expect(await folder.skein('exec taken_db.1 sh -c', 'echo $V; cat /rows/row')).toBe('2\nR\n');
    },
  );

  test.runIf(isLong)('asks on a terminal, and ships a database once by ssh', async ({ folder }) => {
    const ssh = `#!/bin/sh\nexec ${projectRoot}bin/skein -H unix://${socketOf('h1')} system dial-stdio\n`;
    const app = {
      ...BOX,
      volumes: ['./db:/db'],
      ports: ['127.0.0.1:8091:80'],
      build: { dockerfile_inline: 'FROM web:1' },
      image: 'far:1',
    };
    folder.write({ ...compose({ app }), 'bin/ssh': ssh, 'db/PG_VERSION': '17' });
    chmodSync(`${folder.path}/bin/ssh`, 0o755);
    const env = { PATH: `${folder.path}/bin:${process.env['PATH']}`, TERM: 'xterm' };
    const line = `env ${folder.words('-H ssh://manager stack deploy far').join(' ')}`;
    const answer = (input: string) =>
      run('script', ['-qec', line, '/dev/null'], { env, input, mayFail: true });
    expect(await answer('n\n')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('Nothing was changed'),
    });
    expect(await answer('y\n')).toMatchObject({ code: 0, stdout: expect.stringContaining('\u001b[1A') });
    rmSync(`${folder.path}/db`, { recursive: true });
    expect(await folder.skein('stack deploy far')).toContain('nothing to change');
    expect(await folder.skein('exec far_app.1 cat /db/PG_VERSION')).toBe('17');
    await lab.exec('h2', ['curl', '-fsS', 'http://127.0.0.1:8091/']);
    expect(
      (await lab.exec('client', ['curl', '-m2', `http://${addressOf('h2')}:8091/`], { mayFail: true })).code,
    ).not.toBe(0);
  });
});

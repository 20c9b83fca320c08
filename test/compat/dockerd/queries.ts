// Scenarios: the query parameters of containers, images, volumes and the system, with good and bad values.
import { tarOf, tarOfFiles } from '../../support/images/tar.ts';
import { each, filters, IMAGE, type Json, type Scenarios } from './player.ts';

/** Each engine has a registry of its own at this address of its namespace. */
export const REGISTRY = '127.0.0.1:5000';
const PLATFORM = JSON.stringify({
  os: 'linux',
  architecture: process.arch === 'x64' ? 'amd64' : process.arch,
});

/** From texts such as `label=a=1`. */
export function filtered(texts: string, before = ''): readonly string[] {
  return texts
    .split(' ')
    .map((text) => before + filters({ [text.replace(/=.*/, '')]: text.replace(/^.*?=/, '') }));
}

const fails = (lines: Json) => [lines].flat().some((line) => line.error !== undefined);

export const QUERY_SCENARIOS: Scenarios = {
  'queries of containers': async (player) => {
    await player.start('old', 'echo 1; echo 2; printf 3; exit 2', {
      Labels: { a: '1' },
      HostConfig: { Binds: ['vol:/v'] },
    });
    await player.vary('POST /containers/old/wait', ['condition=not-running', 'condition=x']);
    await player.start('up', 'echo tty; exec sleep 600', {
      Tty: true,
      User: 'nobody',
      ExposedPorts: { '80/tcp': {} },
    });
    await player.create('new', 'true');
    const wanted =
      'status=exited status=x exited=2 exited=0 exited=x label=a label=a=2 name=^/o ancestor=box:1 ancestor=x before=up since=old since=x volume=vol volume=/v network=none expose=80 publish=80 health=none health=x is-task=false id=x other=1';
    await player.vary(
      'GET /containers/json',
      [
        '',
        'all=1',
        'limit=2',
        'limit=-1',
        'limit=x',
        'since=old',
        'all=1&before=up',
        'filters=x',
        ...filtered(wanted),
        ...filtered(wanted, 'all=1&'),
      ],
      { pick: each('Names') },
    );
    await player.vary(
      'POST /containers/create',
      [
        'name=up',
        'name=a',
        'name=/slash',
        'platform=linux',
        'platform=linux/x86_64',
        'platform=amd64',
        'platform=linux/s390x',
        'platform=a/b/c/d',
      ],
      { send: { Image: IMAGE } },
    );
    await player.vary('GET /containers/old/logs', [
      '',
      'stderr=1',
      ...[
        'tail=1',
        'tail=0',
        'tail=-5',
        'tail=x',
        'follow=1',
        'timestamps=1',
        'details=1',
        'since=1.5',
        'since=9999999999',
        'since=x',
        'until=1',
        'until=0',
      ].map((one) => `stdout=1&${one}`),
    ]);
    await player.see('GET /containers/up/logs?stdout=1');
    await player.vary(
      'GET /containers/up/top',
      ['ps_args=aux', 'ps_args=-o pid,comm', 'ps_args=-o comm', 'ps_args=--other'],
      { pick: ({ Titles }) => Titles },
    );
    await player.vary('GET /containers/up/stats', ['stream=0', 'one-shot=1'], {
      pick: ({ pids_stats }) => pids_stats.current,
    });
    await player.vary('POST /containers/up/resize', ['h=5&w=6', 'h=5', 'h=x&w=1']);
    await player.vary('POST /containers/up/attach', ['logs=1&stream=0&stdin=0&stdout=1', 'detachKeys=xx']);
    await player.see(
      'GET /containers/missing/attach/ws?detachKeys=a&logs=1&stream=1&stdin=1&stdout=1&stderr=1',
    );
    await player.see('POST /containers/up/start?detachKeys=ctrl-a');
    await player.vary('POST /containers/up/kill', [
      'signal=x',
      'signal=0',
      'signal=99',
      'signal=sigwinch',
      'signal=28',
    ]);
    await player.vary('GET /containers/up/archive', [
      '',
      'path=/missing',
      'path=www',
      'path=/www/.',
      'path=/www/',
      'path=/etc/passwd/',
      'path=/../etc/group',
    ]);
    await player.vary(
      'PUT /containers/up/archive',
      [
        'path=/missing',
        'path=/etc/passwd',
        'path=/&noOverwriteDirNonDir=1',
        'path=/tmp&copyUIDGID=1',
        'path=/root',
      ],
      { send: tarOf([{ name: 'www', uid: 7, gid: 8 }]) },
    );
    await player.vary('GET /containers/up/archive', ['path=/tmp', 'path=/root']);
    await player.vary('POST /containers/up/restart', ['t=x', 'signal=x', 'signal=KILL&t=5']);
    await player.vary('POST /containers/up/stop', ['t=x', 'signal=x', 'signal=KILL&t=-1']);
    for (const send of [
      {},
      { Memory: 1e8 },
      { Memory: 1e8, MemorySwap: 2e8 },
      { BlkioWeight: 300 },
      { KernelMemory: 1e8 },
      { Ulimits: [{ Name: 'nofile', Soft: 9, Hard: 9 }] },
      { RestartPolicy: { Name: 'x' } },
    ]) {
      await player.see('POST /containers/up/update', {
        send,
        pick: ({ Warnings }) => ({ warns: Warnings?.length > 0 }),
      });
    }
    await player.vary('DELETE /containers/new', ['link=1', 'v=1']);
    await player.vary('POST /containers/prune', filtered('other=1 until=x until=1h label=a label!=a'), {
      pick: (body) => body.ContainersDeleted,
    });
  },
  'queries of images': async (player) => {
    const send = tarOfFiles({ file: 'x' });
    await player.vary(
      'POST /images/create',
      [
        'fromSrc=-&repo=one&tag=1&message=hi&changes=LABEL a=1',
        'fromSrc=-&repo=two&platform=linux/arm64',
        'fromSrc=-&repo=UPPER',
        'fromSrc=-&changes=RUN x',
      ],
      { send },
    );
    await player.see(`GET /images/one:1/json?platform=${PLATFORM}`);
    await player.see('GET /images/two/json?manifests=1', { pick: ({ Architecture }) => Architecture });
    await player.call('DELETE /images/two');
    await player.see(`GET /images/one:1/history?platform=${PLATFORM}`);
    await player.see(
      `GET /images/json?shared-size=1&digests=1&manifests=1&identity=1&${filters({ reference: 'one' })}`,
    );
    await player.vary(
      'GET /images/json',
      [
        'all=1',
        ...filtered(
          'dangling=true dangling=x label=a reference=o* reference=*:1 before=one:1 since=box:1 since=x until=1h other=1',
        ),
      ],
      { pick: each('RepoTags') },
    );
    await player.see('GET /v1.40/images/json?filter=one', { pick: each('RepoTags') });
    await player.vary('POST /images/one:1/tag', [
      `repo=${REGISTRY}/one&tag=1`,
      'repo=two:2',
      'repo=UPPER',
      'repo=two&tag=a b',
      'repo=sha256',
      '',
    ]);
    await player.vary(`POST /images/${REGISTRY}/one/push`, [`tag=1&platform=${PLATFORM}`, 'tag=missing'], {
      pick: fails,
    });
    await player.vary(
      'POST /images/create',
      [`fromImage=${REGISTRY}/one&tag=1`, `fromImage=${REGISTRY}/one&tag=missing`],
      {
        pick: (lines) => ({
          first: lines[0],
          layers: each('status')(lines.slice(1, -2)),
          last: lines.slice(-2),
        }),
      },
    );
    await player.see(`GET /distribution/${REGISTRY}/one:1/json`, { pick: ({ Platforms }) => Platforms });
    await player.vary(
      'GET /images/search',
      ['limit=x', 'limit=101', filters({ other: '1' })].map((one) => `term=${REGISTRY}/one&${one}`),
    );
    const pick = (lines: Json) =>
      String(lines)
        .match(/index.json|manifest.json|oci-layout/g)
        ?.sort();
    const { bytes } = await player.see(`GET /images/one:1/get?platform=${PLATFORM}`, { pick });
    await player.vary(
      'GET /images/get',
      [`names=one:1&names=two:2&platform=${PLATFORM}`, 'names=one', 'names=missing'],
      { pick },
    );
    await player.see(`POST /images/load?quiet=1&platform=${PLATFORM}`, { send: bytes });
    await player.see(`DELETE /images/${(await player.ok('GET /images/one:1/json')).Id}`, {
      as: 'removal by id',
    });
    await player.vary('DELETE /images/two:2', [`noprune=1&platforms=${PLATFORM}`, 'force=1']);
    await player.create('base', 'true');
    await player.vary('POST /commit', [
      '',
      'container=base&repo=UPPER',
      'container=base&repo=made&tag=1&comment=why&author=me&pause=0&changes=LABEL a=1',
    ]);
    await player.see('GET /images/made:1/json');
    await player.vary(
      'POST /images/prune',
      [...filtered('other=1 dangling=x until=1h'), filters({ dangling: 'false', label: 'a' })],
      { pick: ({ SpaceReclaimed }) => SpaceReclaimed > 0 },
    );
  },
  'queries of volumes': async (player) => {
    for (const send of [
      { Name: 'vol', Labels: { a: '1' } },
      { Name: 'vol' },
      {},
      { Name: 'a b' },
      { Name: 'bad', DriverOpts: { other: '1' } },
      { Name: 'used' },
    ]) {
      await player.see('POST /volumes/create', { send });
    }
    await player.create('user', 'true', { HostConfig: { Binds: ['used:/v'] } });
    await player.vary(
      'GET /volumes',
      filtered('name=vo dangling=true dangling=0 dangling=x driver=x label=a=1 other=1'),
      { pick: ({ Volumes }) => each('Name')(Volumes) },
    );
    await player.see('PUT /volumes/vol?version=1', { send: {} });
    await player.see('DELETE /volumes/used?force=1');
    await player.vary('DELETE /volumes/missing', ['', 'force=1']);
    await player.vary('POST /volumes/prune', filtered('other=1 all=x label=a all=false all=true'));
    await player.vary('GET /system/df', ['type=volume&verbose=1', 'type=image', 'type=x']);
  },
  'queries of the system': async (player) => {
    const since = Date.now() / 1000;
    await player.start('one', undefined, {
      Labels: { a: '1' },
      HostConfig: { NetworkMode: 'bridge', Binds: ['vol:/v'] },
    });
    for (const verb of ['pause', 'unpause', 'kill', 'rename?name=two']) {
      await player.ok(`POST /containers/one/${verb}`);
    }
    await player.ok('DELETE /containers/two');
    const span = `GET /events?since=${since}&until=${(Date.now() + 1) / 1000}`;
    const pick = (events: Json) =>
      [events || []]
        .flat()
        .map(({ Type, Action, Actor }) => `${Type} ${Action} ${Object.keys(Actor.Attributes).sort()}`);
    for (const query of filtered(
      'type=container type=network volume=vol event=die container=two image=box label=a=1 scope=swarm other=1',
    )) {
      await player.see(`${span}&${query}`, { as: `events ${query}`, pick });
    }
    await player.vary('GET /events', ['since=x', 'since=2&until=1']);
    for (const path of ['/info', '/version']) {
      await player.see(`GET ${path}`, {
        pick: (body) => Object.fromEntries(Object.entries(body).map(([name, value]) => [name, typeof value])),
      });
    }
    for (const line of [
      'GET /_ping',
      'HEAD /_ping',
      'OPTIONS /info',
      'GET /other',
      'GET /v1.99/info',
      'GET /v1.11/info',
      'GET /swarm',
      'GET /services',
      'POST /swarm/leave',
      'GET /plugins/missing/json',
    ]) {
      await player.see(line);
    }
    await player.vary('GET /plugins', filtered('enabled=true other=1'));
  },
};

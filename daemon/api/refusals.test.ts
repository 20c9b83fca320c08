// What the face answers to requests that are wrong: Docker's status codes and a sentence that helps, and
// the daemon goes on as before.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type ApiBed, apiBed, SELF } from '../../test/support/api/api_bed.ts';
import { secret } from '../../test/support/objects.ts';

describe('wrong requests', () => {
  let bed: ApiBed;
  beforeEach(async () => {
    bed = await apiBed((tx) => tx.create('secret', secret({ id: 'sec1' })));
  });
  afterEach(() => bed.close());

  const asked = async (request: string, payload?: string, headers: Record<string, string> = {}) => {
    const [method = '', url = ''] = request.split(' ');
    const answer = await bed.app.inject({
      method: (['POST', 'PUT', 'DELETE'] as const).find((one) => one === method) ?? 'GET',
      url,
      headers: { ...(payload !== undefined && { 'content-type': 'application/json' }), ...headers },
      ...(payload !== undefined && { payload }),
    });
    expect(answer.headers['content-type']).toBe('application/json');
    expect(Object.keys(answer.json())).toEqual(['message']);
    return `${answer.statusCode} ${answer.json().message}`;
  };

  const table: readonly (readonly [request: string, payload: string | undefined, answer: RegExp])[] = [
    ['GET /nowhere', undefined, /^404 page not found$/],
    ['GET /', undefined, /^404 page not found$/],
    ['GET /v1.41/nowhere', undefined, /^404 page not found$/],
    ['GET /v1/version', undefined, /^404 page not found$/],
    ['POST /version', undefined, /^404 page not found$/],
    [
      'GET /v1.99/version',
      undefined,
      /^400 client version 1\.99 is too new\. Maximum supported API version is 1\.54/,
    ],
    ['GET /v2.0/version', undefined, /^400 client version 2\.0 is too new/],
    [
      'GET /v1.12/version',
      undefined,
      /^400 client version 1\.12 is too old\. Minimum supported API version is 1\.24/,
    ],
    ['GET /v1.12/nowhere', undefined, /^400 client version 1\.12 is too old/],
    ['GET /v0.1/info', undefined, /^400 client version 0\.1 is too old/],
    ['GET /exec/abc/json', undefined, /^404 No such exec instance: abc: /],
    ['POST /v1.41/plugins/pull', undefined, /^501 not implemented: POST \/plugins\/pull is not supported$/],
    ['GET /containers/json?filters={"before":["gone"]}', undefined, /^404 No such container: gone$/],
    ['GET /containers/json?filters={"exited":["x"]}', undefined, /^400 invalid filter 'exited=x'$/],
    ['GET /containers/json?filters={"publish":["a"]}', undefined, /^400 invalid filter 'publish=a'$/],
    ['POST /containers/prune?filters={"name":["a"]}', undefined, /^400 invalid filter 'name'/],
    ['GET /containers/nothing/stats?stream=0', undefined, /^404 No such container: nothing$/],
    ['POST /containers/nothing/update', '{}', /^404 No such container: nothing$/],
    ['POST /containers/nothing/pause', undefined, /^404 No such container: nothing$/],
    ['GET /containers/nothing/archive?path=/etc', undefined, /^404 No such container: nothing$/],
    ['GET /containers/nothing/changes', undefined, /^404 No such container: nothing$/],
    ['POST /commit?container=nothing', undefined, /^404 No such container: nothing$/],
    ['GET /containers/nothing/json', undefined, /^404 No such container: nothing$/],
    ['POST /containers/create', '{}', /^400 no image given/],
    ['POST /containers/create', '{"Image":"nowhere:1"}', /^404 No such image: nowhere:1$/],
    [
      'POST /containers/create',
      '{"Image":"a","HostConfig":{"Isolation":"x"}}',
      /^501 .*HostConfig.Isolation "x"$/,
    ],
    ['POST /containers/create?name=a/b', '{"Image":"nowhere:1"}', /^400 Invalid container name \(a\/b\)/],
    ['POST /containers/a/attach', undefined, /^404 No such container: a$/],
    ['POST /session', undefined, /^400 POST \/session needs the header Upgrade: h2c$/],
    [
      'POST /volumes/create',
      '{"Name":"a","DriverOpts":{"type":"nfs"}}',
      /^400 missing required option: "device"/,
    ],
    [
      'GET /plugins/privileges',
      undefined,
      /^501 not implemented: GET \/plugins\/privileges is not supported: skein runs no managed plugins/,
    ],
    ['POST /auth', '{}', /^400 a login takes a username and a password$/],
    [`POST /images/web@sha256:${'0'.repeat(64)}/push`, undefined, /^400 cannot push a digest reference$/],
    ['POST /images/WEB/push', undefined, /^400 invalid reference format: .*lowercase$/],
    ['GET /images/search', undefined, /^400 name what to search for: \?term=$/],
    ['GET /images/search?term=https://a/b', undefined, /^400 invalid repository name: .* scheme$/],
    ['GET /services/%zz', undefined, /^400 /],
    ['POST /services/create', '{"Name": ', /^400 invalid JSON: /],
    [
      'POST /services/create',
      '[]',
      /^400 invalid JSON: cannot read array into field ServiceSpec of type object$/,
    ],
    ['POST /services/create', '"text"', /^400 invalid JSON: cannot read string into field ServiceSpec/],
    ['POST /services/create', '', /^400 the request needs a JSON body \(ServiceSpec\)$/],
    ['POST /services/create', 'null', /^400 the request needs a JSON body/],
    ['POST /services/create', undefined, /^400 the request needs a JSON body/],
    ['GET /services/nowhere', undefined, /^404 service nowhere not found$/],
    ['GET /services/nowhere/logs?stdout=1', undefined, /^404 service nowhere not found$/],
    ['GET /tasks/nowhere', undefined, /^404 task nowhere not found$/],
    ['GET /nodes/nowhere', undefined, /^404 node nowhere not found$/],
    ['GET /networks/nowhere', undefined, /^404 network nowhere not found$/],
    ['GET /secrets/nowhere', undefined, /^404 secret nowhere not found$/],
    ['GET /images/nowhere/json', undefined, /^404 No such image: nowhere$/],
    ['GET /images/get?names=nowhere', undefined, /^404 No such image: nowhere$/],
    ['GET /images/get', undefined, /^400 name the images to save/],
    ['POST /images/nowhere/tag?repo=Web', undefined, /^400 invalid reference format: .*lowercase/],
    [
      'POST /images/load?platform={"os":"plan9","architecture":"arm"}',
      undefined,
      /^501 not implemented: loading images for another platform \(plan9\/arm\)/,
    ],
    ['GET /images/sha256:12ab/json', undefined, /^404 No such image: sha256:12ab$/],
    ['GET /images/a%2F%2Fb/json', undefined, /^400 invalid reference format: /],
    ['DELETE /images/nowhere', undefined, /^404 No such image: nowhere$/],
    ['DELETE /networks/host', undefined, /^403 host is a pre-defined network and cannot be removed$/],
    [
      'POST /networks/create',
      '{"Name":"x","Driver":"weave"}',
      /^501 not implemented: networks with driver 'weave'/,
    ],
    [
      'POST /networks/create',
      '{"Name":"x","Driver":"overlay","ConfigOnly":true}',
      /^501 not implemented: config-only/,
    ],
    [
      'POST /networks/create',
      '{"Name":"x","Driver":"overlay","EnableIPv4":false}',
      /^501 not implemented: networks without IPv4/,
    ],
    [
      'POST /networks/create',
      '{"Name":"x","Driver":"overlay","Scope":"local"}',
      /^501 not implemented: networks with driver overlay and scope local/,
    ],
    [
      'POST /networks/create',
      '{"Name":"x","Driver":"overlay","Options":{"dsr":""}}',
      /^501 not implemented: network option dsr/,
    ],
    [
      'POST /swarm/init',
      '{"Spec":{"Name":"mine"}}',
      /^400 invalid Spec.Name: a swarm is always called default$/,
    ],
    [
      'POST /swarm/init',
      '{"Spec":{"CAConfig":{"ExternalCAs":[{"Protocol":"acme"}]}}}',
      /^400 .*Protocol.*cfssl/,
    ],
    [
      'POST /swarm/update?version=1',
      '{"CAConfig":{"ExternalCAs":[{"Options":{"profile":"p"}}]}}',
      /^501 not implemented: the option profile of an external CA/,
    ],
    ['GET /services?filters={', undefined, /^400 invalid filter: the parameter filters takes a JSON object$/],
    ['GET /services?filters=[]', undefined, /^400 invalid filter: /],
    ['GET /services?filters={"wings":["2"]}', undefined, /^400 invalid filter 'wings': use one of/],
    ['GET /services?filters={"name":7}', undefined, /^400 invalid filter 'name': it takes a map of values/],
    [
      'GET /images/json?filters={"wings":["2"]}',
      undefined,
      /^400 invalid filter 'wings': use one of before, dangling, label/,
    ],
    [
      'GET /system/df?type=plugin',
      undefined,
      /^400 unknown object type: plugin: use container, image, volume/,
    ],
    ['PUT /volumes/data', '{}', /^400 invalid version ''/],
    ['PUT /volumes/data?version=1', '{}', /^404 volume data not found$/],
    ['POST /containers/prune?filters={"colour":["red"]}', undefined, /^400 invalid filter 'colour'/],
    ['GET /events?until=tomorrow', undefined, /^400 invalid time 'tomorrow' of until/],
    ['GET /events?since=7&until=5', undefined, /^400 `since` time \(7\) cannot be after `until` time \(5\)/],
    ['GET /events?filters={"colour":["red"]}', undefined, /^400 invalid filter 'colour'/],
    ['POST /images/create', undefined, /^400 fromImage or fromSrc is needed$/],
    ['POST /images/create?fromImage=Web', undefined, /^400 invalid reference format: .*lowercase/],
    [
      'POST /images/create?fromImage=nowhere&tag=1',
      undefined,
      /^503 Docker Hub cannot be reached for nowhere:1: /,
    ],
    [
      'POST /images/create?fromSrc=http://x/y.tar',
      undefined,
      /^501 not implemented: image import from a URL/,
    ],
    ['POST /secrets/create', '{"Name":"x","Data":"not base64!"}', /^400 .*SecretSpec.Data is not base64$/],
    ['POST /secrets/create', '{"Name":"x","Data":"abc"}', /^400 .*SecretSpec.Data is not base64$/],
    ['POST /secrets/create', '{"Name":"sec1","Data":"YQ=="}', /^409 secret sec1 already exists$/],
    [
      'POST /secrets/create',
      '{"Name":"x","Driver":{"Name":"vault"}}',
      /^501 not implemented: secret drivers$/,
    ],
    ['POST /swarm/init', '{}', /^503 This node is already part of a swarm\./],
    ['POST /swarm/join', '{"JoinToken":7}', /^400 .*JoinRequest.JoinToken of type string$/],
    ['POST /swarm/join', '{}', /^503 This node is already part of a swarm\./],
    [`POST /nodes/${SELF}/update`, '{}', /^400 invalid version ''/],
    [`POST /nodes/${SELF}/update?version=1`, '{"Availability":"active"}', /^400 invalid NodeSpec.Role: ''/],
    [`POST /nodes/${SELF}/update?version=1`, '{"Role":"manager"}', /^400 invalid NodeSpec.Availability: ''/],
    [`DELETE /nodes/${SELF}`, undefined, /^400 node .* is a cluster manager/],
  ];
  it.each(table)('%s %s', async (request, payload, answer) => {
    expect(await asked(request, payload)).toMatch(answer);
  });

  it('a body of another type than JSON is refused by that type', async () => {
    const form = { 'content-type': 'application/x-www-form-urlencoded' };
    expect(await asked('POST /services/create', '{"Name":"x"}', form)).toBe(
      "400 unsupported Content-Type header (application/x-www-form-urlencoded): must be 'application/json'",
    );
  });

  it('broken registry credentials are refused, and not repeated', async () => {
    const body = '{"Name":"x","TaskTemplate":{"ContainerSpec":{"Image":"a"}}}';
    for (const header of ['%%%', 'aHVudGVyMg', Buffer.from('["hunter2"]').toString('base64url')]) {
      for (const request of [
        'POST /services/create',
        'POST /images/create?fromImage=a',
        'GET /distribution/a/json',
      ]) {
        expect(await asked(request, body, { 'x-registry-auth': header })).toBe(
          '400 invalid X-Registry-Auth header: it takes base64 of a JSON object',
        );
      }
    }
  });

  it('JSON that is deep, or names what objects inherit, is read as any other', async () => {
    const deep = `{"Name":"x","Labels":${'['.repeat(100_000)}${']'.repeat(100_000)}}`;
    expect(await asked('POST /secrets/create', deep)).toMatch(
      /^400 .*cannot read array into field SecretSpec.Labels/,
    );
    const answer = await bed.app.inject({
      method: 'POST',
      url: '/secrets/create',
      headers: { 'content-type': 'application/json' },
      payload: '{"Name":"proto","Data":"YQ==","Labels":{"__proto__":"x","constructor":"y"}}',
    });
    expect(answer.statusCode, answer.body).toBe(201);
    expect((await bed.app.inject('/secrets/proto')).body).toContain(
      '"Labels":{"__proto__":"x","constructor":"y"}',
    );
    expect(await asked('GET /services?filters={"__proto__":["x"]}')).toMatch(/^400 invalid filter/);
  });

  it('filters come in the old form and the new one', async () => {
    for (const filters of [
      '{"name":["sec"]}',
      '{"name":{"sec":true}}',
      '{"name":{"sec":true,"other":false}}',
      '{}',
    ]) {
      const found = (await bed.app.inject({ url: '/secrets', query: { filters } })).json();
      expect(
        found.map((item: { ID: string }) => item.ID),
        filters,
      ).toEqual(['sec1']);
    }
    expect(
      (await bed.app.inject({ url: '/secrets', query: { filters: '{"name":["other"]}' } })).json(),
    ).toEqual([]);
  });

  it('on a node that is no manager the swarm is out of reach; info and networks are not', async () => {
    bed.node.state = 'worker';
    for (const path of ['/services', '/nodes', '/tasks', '/swarm', '/secrets', '/configs']) {
      expect(await asked(`GET ${path}`), path).toBe('503 This node is not a swarm manager.');
    }
    expect((await bed.app.inject('/info')).json().Swarm).toMatchObject({
      LocalNodeState: 'active',
      ControlAvailable: false,
    });
    const networks = (await bed.app.inject('/networks')).json();
    expect(networks.map((item: { Name: string }) => item.Name)).toEqual(['bridge', 'host', 'none']);
    expect(await asked('GET /networks/web')).toBe('404 network web not found');
  });

  it('info answers when the managers have lost their majority', async () => {
    bed.raft.barrier = () => new Promise(() => undefined);
    const { Swarm } = (await bed.app.inject('/info')).json();
    expect(Swarm).toMatchObject({ LocalNodeState: 'active', ControlAvailable: true });
    expect(Swarm.Error).toMatch(/managers/);
  });
});

describe('headers', () => {
  let bed: ApiBed;
  beforeEach(async () => {
    bed = await apiBed();
  });
  afterEach(() => bed.close());

  it('every answer tells version, system and server', async () => {
    for (const url of ['/version', '/nowhere', '/v1.99/x', '/services/x']) {
      expect((await bed.app.inject(url)).headers, url).toMatchObject({
        'api-version': '1.54',
        'docker-experimental': 'false',
        ostype: 'linux',
        server: 'Docker/0.1.0 (linux) skein',
      });
    }
  });

  it('a ping tells how the node stands', async () => {
    const swarm = async () => (await bed.app.inject({ method: 'HEAD', url: '/_ping' })).headers['swarm'];
    expect(await swarm()).toBe('active/manager');
    bed.node.state = 'worker';
    expect(await swarm()).toBe('active/worker');
    bed.node.state = 'inactive';
    expect(await swarm()).toBe('inactive');
    const ping = await bed.app.inject('/v1.41/_ping');
    expect(ping.body).toBe('OK');
    expect(ping.headers).toMatchObject({
      'builder-version': '1',
      'content-type': 'text/plain; charset=utf-8',
    });
  });

  it('init answers with the node id as JSON, and passes the request to the node', async () => {
    bed.node.state = 'inactive';
    const answer = await bed.app.inject({
      method: 'POST',
      url: '/swarm/init',
      payload: {
        ListenAddr: '0.0.0.0:2377',
        AdvertiseAddr: '10.0.0.1',
        ForceNewCluster: false,
        SubnetSize: 0,
        Spec: { Raft: { KeepOldSnapshots: 0, LogEntriesForSlowFollowers: 9, ElectionTick: 0 } },
      },
    });
    expect(answer.json()).toBe(SELF);
    const spec = { keepOldSnapshots: 0, logEntriesForSlowFollowers: 9 };
    expect(bed.node.asked).toEqual([
      expect.objectContaining({ advertiseAddr: '10.0.0.1', availability: 'active', spec }),
    ]);
  });
});

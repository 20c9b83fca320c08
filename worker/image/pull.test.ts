// Pulls the shapes that the OCI specifications allow, from a registry with the habits of real ones.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../shared/log.ts';
import { tarOf, tarOfFiles } from '../../test/support/images/tar.ts';
import { digestOf } from './store/content.ts';
import { MEDIA } from './documents.ts';
import { LocalImageStore } from './local_store.ts';
import { localPlatform } from './platform.ts';
import { EagerClock } from './registry/test/eager_clock.ts';
import { type Script, type ScriptedServer, serve } from './registry/test/scripted_server.ts';
import { readRegistryAuth } from './registry_auth.ts';

const { signal } = new AbortController();
const LAYER = tarOfFiles({ v: 'base' });
const platform = localPlatform();
const CONFIG = {
  ...platform,
  config: { Cmd: ['right'] },
  rootfs: { type: 'layers', diff_ids: [digestOf(LAYER)] },
};
const auth = { username: 'me', password: 'pw', serverAddress: '' };

let blobs: Map<string, Buffer>;
let tagged: string;
let habit: Script;
let registry: ScriptedServer;
let host: string;
let directory: string;
let store: LocalImageStore;

beforeEach(async () => {
  blobs = new Map();
  habit = () => undefined;
  tagged = image().digest;
  registry = await serve((asked) => {
    const digest = /sha256:\w+$/.exec(asked.path)?.[0] ?? tagged;
    const body = blobs.get(digest);
    return habit(asked) ?? (body && { body, headers: { 'docker-content-digest': digest } });
  });
  host = `127.0.0.1:${registry.port}`;
  directory = mkdtempSync(join(tmpdir(), 'skt-pull-'));
  store = new LocalImageStore(
    { clock: new EagerClock(), log: silentLogger },
    { directory, insecure: [], defaultRegistry: '', dockerHub: host, mirrors: [`http://${host}/cache/hub/`] },
  );
  await store.start();
});
afterEach(async () => {
  await registry.close();
  rmSync(directory, { recursive: true, force: true });
});

function put(content: object, mediaType: string) {
  const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
  blobs.set(digestOf(bytes), bytes);
  return { mediaType, digest: digestOf(bytes), size: bytes.length };
}

function image(config: object = CONFIG, layers: object[] | null = [put(LAYER, MEDIA.ociLayer)]) {
  return put({ schemaVersion: 2, config: put(config, MEDIA.ociConfig), layers }, MEDIA.ociManifest);
}

function absentLayer(more: object) {
  const layer = put(LAYER, MEDIA.ociLayer);
  blobs.delete(layer.digest);
  return [{ ...layer, ...more }];
}

async function otherHost(script: Script) {
  const server = await serve(script);
  onTestFinished(() => server.close());
  return { url: `http://127.0.0.1:${server.port}`, asked: server.asked };
}

const index = (...manifests: object[]) => put({ schemaVersion: 2, manifests }, MEDIA.ociIndex);
const own = () => ({ ...image(), platform });
const foreign = () => image({ ...CONFIG, architecture: 's390x', config: {} });
const pull = async () => (await store.pull(`${host}/app:1`, { signal, auth })).config.cmd;
const challenge = (text: string) => ({ status: 401, headers: { 'www-authenticate': text } });

it.each<[string, () => { digest: string }]>([
  ['a nested index', () => index(index(foreign()), index(own()))],
  ['an index without platforms', () => index(foreign(), { ...image(), platform: null })],
  ['an entry of an unknown type', () => index({ ...put({}, 'text/xml'), platform }, own())],
  ['a signature', () => index({ ...foreign(), platform, artifactType: 'application/sig' }, own())],
  ['an entry with another digest', () => index({ ...foreign(), digest: 'sha512:ab' }, own())],
  ['an embedded layer', () => image(CONFIG, absentLayer({ data: LAYER.toString('base64') }))],
  ['null for its layers', () => image({ ...CONFIG, rootfs: { diff_ids: null } }, null)],
  [
    'other letter case and a string as command',
    () => image({ RootFS: CONFIG.rootfs, Config: { cmd: 'right' } }),
  ],
])('pulls an image with %s, and then gets no manifest again', async (_shape, make) => {
  tagged = make().digest;
  expect(await pull()).toEqual(['right']);
  const before = registry.asked.length;
  await pull();
  await store.resolve(`${host}/app:1`, { signal });
  const later = registry.asked.slice(before).filter(({ path }) => path.includes('/manifests/'));
  expect(later.map(({ method }) => method)).toEqual(['HEAD', 'HEAD']);
});

it.each([false, true])(
  'reads the volumes of an image without its layers, behind an index: %s',
  async (hasIndex) => {
    const declaring = image({ ...CONFIG, config: { Volumes: { '/db': {} } } }, absentLayer({}));
    tagged = (hasIndex ? index(foreign(), { ...declaring, platform }) : declaring).digest;
    expect(await store.volumesAtRegistry(`${host}/app:1@${tagged}`, { signal })).toEqual(['/db']);
  },
);

it.each([undefined, { status: 405 }, { status: 200 }])(
  'follows a moved tag when HEAD gets %j',
  async (reply) => {
    await pull();
    habit = ({ method }) => (method === 'HEAD' ? reply : undefined);
    tagged = image({ ...CONFIG, config: { Cmd: ['new'] } }).digest;
    expect(await pull()).toEqual(['new']);
  },
);

it('fetches a layer from its own URL, without the password', async () => {
  const other = await otherHost(() => ({ body: LAYER }));
  habit = ({ headers }) => (headers.authorization ? undefined : challenge('Basic realm="r"'));
  tagged = image(CONFIG, absentLayer({ urls: [other.url] })).digest;
  await pull();
  expect(other.asked.map(({ headers }) => headers.authorization)).toEqual([undefined]);
});

it('does not answer the challenge of a host that a redirect named', async () => {
  const other = await otherHost(({ headers }) => challenge(`Bearer realm="http://${headers.host}/token"`));
  habit = () => ({ status: 307, headers: { location: `${other.url}/cdn` } });
  await expect(pull()).rejects.toThrow('denied');
  expect(other.asked.map(({ path }) => path)).toEqual(['/cdn']);
});

it.each([401, 403, 404])('drops a token that got %i', async (status) => {
  let token = 'no';
  const bearer = challenge(`Bearer realm="http://${host}/token"`);
  habit = ({ path, headers: { authorization } }) => {
    if (path.startsWith('/token')) {
      return { body: JSON.stringify({ Token: token, expires_in: 1800 }) };
    }
    return authorization === 'Bearer yes' ? undefined : { ...bearer, ...(authorization && { status }) };
  };
  await expect(pull()).rejects.toThrow();
  token = 'yes';
  expect(await pull()).toEqual(['right']);
});

it("retries a proxy's own error, and a range that ends early", async () => {
  const replies = [{ status: 522 }, { status: 206, body: LAYER.subarray(0, 9) }];
  habit = ({ path }) => (path.endsWith(digestOf(LAYER)) ? replies.shift() : undefined);
  expect(await pull()).toEqual(['right']);
});

it('asks a mirror below its path', async () => {
  await store.pull('app:1', { signal });
  expect(registry.asked[0]?.path).toBe('/cache/hub/v2/library/app/manifests/1');
});

it('reads on after a full page of tags without a link', async () => {
  const page = Array.from({ length: 1000 }, (_, at) => `t${at}`);
  habit = ({ path }) => ({ body: JSON.stringify({ tags: path.endsWith('last=t999') ? ['z'] : page }) });
  expect(await store.remoteTags(`${host}/app`, { signal })).toEqual([...page, 'z']);
});

it('loads an archive without a layer only when the node has that layer', async () => {
  const archive = tarOf([
    { name: 'c.json', content: JSON.stringify({ ...CONFIG, author: 'pack' }) },
    { name: 'manifest.json', content: '[{"config":"/c.json","repoTags":["b:1"],"layers":[""]}]' },
  ]);
  const load = () => store.load(Readable.from([archive]), { signal });
  await expect(load()).rejects.toThrow('a layer is missing');
  await pull();
  expect(await load()).toMatchObject([{ repoTags: ['b:1'] }]);
});

it('reads credentials in any letter case', () => {
  expect(readRegistryAuth({ Username: 'me', Password: 'pw' })).toEqual(auth);
});

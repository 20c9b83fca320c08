// Loads archives in the format of each tool.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { type TestEntry, tarOf, tarOfFiles } from '../../../test/support/images/tar.ts';
import { digestOf } from '../store/content.ts';
import { LocalImageStore } from '../local_store.ts';
import { localPlatform } from '../platform.ts';

const { signal } = new AbortController();
const MANIFEST = 'application/vnd.oci.image.manifest.v1+json';
const INDEX = 'application/vnd.oci.image.index.v1+json';
const FOREIGN = { os: 'linux', architecture: 's390x' };

const base = tarOfFiles({ v: 'base' });
const top = tarOfFiles({ v: 'top' });
const hex = (bytes: Buffer) => digestOf(bytes).slice('sha256:'.length);
const json = (value: unknown) => Buffer.from(JSON.stringify(value));

/** The config of an image of these uncompressed layers. */
const configOf = (layers: readonly Buffer[], platform = localPlatform()) =>
  json({ ...platform, config: {}, rootfs: { type: 'layers', diff_ids: layers.map(digestOf) } });

const config = configOf([base, top]);
const blob = (content: Buffer): TestEntry => ({ name: `blobs/sha256/${hex(content)}`, content });
const descriptor = (content: Buffer, more: object = {}) => ({
  mediaType: 'application/octet-stream',
  digest: digestOf(content),
  size: content.length,
  ...more,
});

function manifestOf(of: Buffer, layers: readonly Buffer[]): Buffer {
  return json({
    schemaVersion: 2,
    mediaType: MANIFEST,
    config: descriptor(of),
    layers: layers.map((one) => descriptor(one)),
  });
}

const indexOf = (manifests: readonly object[]) => json({ schemaVersion: 2, mediaType: INDEX, manifests });
const dockerList = (
  Config: string,
  Layers: readonly string[],
  RepoTags: readonly string[] | null = ['web:1'],
) => ({
  name: 'manifest.json',
  content: json([{ Config, RepoTags, Layers }]),
});

/** `docker save` up to version 24: a directory a layer. */
function byDocker24(second: TestEntry): Buffer {
  return tarOf([
    { name: 'a/', type: 'directory' },
    { name: 'a/layer.tar', content: base },
    { name: 'b/layer.tar', content: top },
    second,
    { name: `${hex(config)}.json`, content: configOf([base, top, top]) },
    dockerList(`${hex(config)}.json`, ['a/layer.tar', 'b/layer.tar', 'c/layer.tar']),
    { name: 'repositories', content: '{"web":{"1":"c"}}' },
  ]);
}

const zipped = [base, top].map((layer) => gzipSync(layer));
const manifest = manifestOf(config, zipped);
const attestation = manifestOf(json({}), [json({ statement: true })]);
const buildkit = indexOf([
  descriptor(manifest, { mediaType: MANIFEST, platform: localPlatform() }),
  descriptor(attestation, {
    mediaType: MANIFEST,
    platform: { os: 'unknown', architecture: 'unknown' },
    annotations: { 'vnd.docker.reference.type': 'attestation-manifest' },
  }),
]);
const ociLayout = { name: 'oci-layout', content: '{"imageLayoutVersion":"1.0.0"}' };

function oci(entries: readonly object[], blobs: readonly Buffer[]): Buffer {
  return tarOf([ociLayout, { name: 'index.json', content: indexOf(entries) }, ...blobs.map(blob)]);
}

const foreign = configOf([base], FOREIGN);
const foreignManifest = manifestOf(foreign, [base]);
const both = indexOf([
  descriptor(foreignManifest, { mediaType: MANIFEST, platform: FOREIGN }),
  descriptor(manifest, { mediaType: MANIFEST, platform: localPlatform() }),
]);
const fullName = {
  'io.containerd.image.name': 'docker.io/library/web:1',
  'org.opencontainers.image.ref.name': '1',
};

const ARCHIVES: Readonly<Record<string, Buffer>> = {
  'docker save up to 24, a repeated layer as a symbolic link': byDocker24({
    name: 'c/layer.tar',
    type: 'symbolic-link',
    linkName: '../b/layer.tar',
  }),
  'docker save up to 24, a repeated layer as a hard link': byDocker24({
    name: 'c/layer.tar',
    type: 'hard-link',
    linkName: 'b/layer.tar',
  }),
  'docker save 25 and 26, whose OCI manifests have no layers': tarOf([
    ociLayout,
    { name: 'index.json', content: indexOf([descriptor(manifestOf(config, []), { annotations: fullName })]) },
    ...[config, base, top, manifestOf(config, [])].map(blob),
    dockerList(
      `blobs/sha256/${hex(config)}`,
      [base, top].map((one) => `blobs/sha256/${hex(one)}`),
    ),
  ]),
  'docker save of several platforms on a machine of another one': tarOf([
    ociLayout,
    { name: 'index.json', content: indexOf([descriptor(both, { mediaType: INDEX, annotations: fullName })]) },
    ...[both, foreign, foreignManifest, base, config, manifest, ...zipped].map(blob),
    dockerList(`blobs/sha256/${hex(foreign)}`, [`blobs/sha256/${hex(base)}`]),
  ]),
  'docker buildx build --output type=oci, with attestations': oci(
    [descriptor(buildkit, { mediaType: INDEX, annotations: fullName })],
    [buildkit, manifest, attestation, config, ...zipped],
  ),
  'podman save --format oci-archive, skopeo copy': oci(
    [
      descriptor(manifest, {
        annotations: { 'org.opencontainers.image.ref.name': 'docker.io/library/web:1' },
      }),
    ],
    [manifest, config, ...zipped],
  ),
  'podman save': tarOf([
    ...[base, top].map((layer) => ({ name: `${hex(layer)}.tar`, content: layer })),
    { name: `${hex(config)}.json`, content: config },
    dockerList(
      `${hex(config)}.json`,
      [base, top].map((layer) => `${hex(layer)}.tar`),
      ['docker.io/library/web:1'],
    ),
  ]),
  'a person on Windows, whose editor wrote a byte-order mark': tarOf([
    { name: 'c', content: config },
    { name: 'a', content: base },
    { name: 'b', content: top },
    { name: 'manifest.json', content: `\ufeff${dockerList('c', ['a', 'b']).content}` },
  ]),
  'kaniko and ko, with compressed layers': tarOf([
    { name: digestOf(config), content: config },
    ...zipped.map((layer) => ({ name: `${hex(layer)}.tar.gz`, content: layer })),
    dockerList(
      digestOf(config),
      zipped.map((layer) => `${hex(layer)}.tar.gz`),
    ),
  ]),
};

describe('an image archive', () => {
  let directory: string;
  let store: LocalImageStore;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skt-archive-'));
    store = new LocalImageStore(
      { clock: systemClock, log: silentLogger },
      { directory, insecure: [], defaultRegistry: '', dockerHub: '127.0.0.1:1' },
    );
    await store.start();
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const load = (archive: Buffer) => store.load(Readable.from([archive]), { signal });
  const contentOf = async (id: string) => {
    const { lowerDirs } = await store.hold(id, 'task');
    return lowerDirs.map((layer) => readFileSync(join(layer, 'v'), 'utf8'));
  };

  it.each(Object.entries(ARCHIVES))('of %s loads', async (_name, archive) => {
    const loaded = await load(archive);
    expect(loaded.map(({ repoTags }) => repoTags)).toEqual([['web:1']]);
    expect(await contentOf(loaded[0]?.id ?? '')).toEqual(['top', 'base']);
  });

  it.each(['xz', 'bzip2', 'zstd'])('loads from %s, and so does a root file system', async (program) => {
    const compress = (input: Buffer) => execFileSync(program, ['-c'], { input });
    const [loaded] = await load(compress(ARCHIVES['podman save'] ?? base));
    expect(await contentOf(loaded?.id ?? '')).toEqual(['top', 'base']);
    const options = { reference: 'rootfs:1', changes: [], message: '', signal };
    const imported = await store.import(Readable.from([compress(base)]), options);
    expect(imported.diffIds).toEqual([digestOf(base)]);
  });

  it('may hold several images, and one without a name', async () => {
    const second = configOf([top]);
    const loaded = await load(
      tarOf([
        { name: 'a', content: base },
        { name: 'b', content: top },
        { name: 'one', content: configOf([base]) },
        { name: 'two', content: second },
        {
          name: 'manifest.json',
          content: json([
            { Config: 'one', RepoTags: ['one:1', 'one:2'], Layers: ['a'] },
            { Config: 'two', RepoTags: null, Layers: ['b'] },
          ]),
        },
      ]),
    );
    expect(loaded.map(({ repoTags }) => repoTags)).toEqual([['one:1', 'one:2'], []]);
    expect(loaded[1]?.id).toBe(digestOf(second));
  });

  it('for another processor loads, because its label may be wrong', async () => {
    const loaded = await load(
      tarOf([{ name: 'l', content: base }, { name: 'c', content: foreign }, dockerList('c', ['l'])]),
    );
    expect(loaded).toMatchObject([{ repoTags: ['web:1'], architecture: 's390x' }]);
  });

  const good = { name: 'good', content: configOf([base]) };
  const withBad = (Config: string, Layers: readonly string[]) => ({
    name: 'manifest.json',
    content: json([
      { Config: 'good', RepoTags: ['good:1'], Layers: ['l'] },
      { Config, RepoTags: ['bad:1'], Layers },
    ]),
  });
  const layer = { name: 'l', content: base };
  const junk = { name: 'm', content: Buffer.alloc(2000, 'x') };
  it.each<[string, RegExp, readonly TestEntry[]]>([
    ['a missing layer', /x\/layer\.tar is missing/, [layer, good, withBad('good', ['x/layer.tar'])]],
    [
      'a layer that links to nothing',
      /m is a link to gone, which is missing/,
      [layer, good, { name: 'm', type: 'symbolic-link', linkName: 'gone' }, withBad('good', ['m'])],
    ],
    [
      'another layer than the config names',
      /^m is damaged.*digest/,
      [layer, good, { name: 'm', content: top }, withBad('good', ['m'])],
    ],
    [
      'a layer that is no tar',
      /^m: .*no tar archive/,
      [layer, good, junk, { name: 'c', content: configOf([junk.content]) }, withBad('c', ['m'])],
    ],
    [
      'a config that is no JSON',
      /^c is damaged.*JSON/,
      [layer, good, { name: 'c', content: '{' }, withBad('c', ['l'])],
    ],
    [
      'a manifest.json that is no JSON',
      /^manifest\.json is damaged/,
      [layer, good, { name: 'manifest.json', content: '[' }],
    ],
    ['neither list of images', /neither manifest\.json .* nor index\.json/, [layer]],
    ['the form of Docker 1.9', /Docker 1\.9/, [layer, { name: 'repositories', content: '{}' }]],
  ])('with %s is refused and changes nothing', async (_name, message, entries) => {
    await expect(load(tarOf(entries))).rejects.toThrow(message);
    expect(store.list()).toEqual([]);
    expect(readdirSync(join(directory, 'blobs/sha256'))).toEqual([]);
  });
});

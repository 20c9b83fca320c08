// Parses manifests, indexes and image configs (OCI image spec 1.1 and Docker's schema 2). The JSON may be hostile.
import { errorMessage } from '../../shared/errors.ts';
import { fieldOf } from '../../shared/json_fields.ts';
import { damaged, unsupported } from './errors.ts';
import type { ImageConfig, Platform } from './api.ts';

export const MEDIA = {
  ociIndex: 'application/vnd.oci.image.index.v1+json',
  ociManifest: 'application/vnd.oci.image.manifest.v1+json',
  ociConfig: 'application/vnd.oci.image.config.v1+json',
  ociLayer: 'application/vnd.oci.image.layer.v1.tar',
  ociLayerGzip: 'application/vnd.oci.image.layer.v1.tar+gzip',
  ociLayerZstd: 'application/vnd.oci.image.layer.v1.tar+zstd',
  dockerConfig: 'application/vnd.docker.container.image.v1+json',
  dockerList: 'application/vnd.docker.distribution.manifest.list.v2+json',
  dockerManifest: 'application/vnd.docker.distribution.manifest.v2+json',
} as const;

/** Docker's limit. overlayfs could not stack many more, because its options must fit into one page. */
const MAX_LAYERS = 127;
export const DIGEST = /^sha256:[0-9a-f]{64}$/;
/** The specification leaves other algorithms optional. */
const OTHER_DIGEST = /^(?!sha256:)[a-z0-9+._-]+:[\w=-]+$/;
const RUN_FIELDS = [
  'User',
  'Env',
  'Entrypoint',
  'Cmd',
  'WorkingDir',
  'Labels',
  'ExposedPorts',
  'Volumes',
  'StopSignal',
  'Shell',
  'OnBuild',
  'Healthcheck',
];

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: Platform;
  /** Of a signature, a chart or the like. */
  readonly artifactType?: string;
  /** The content itself, in base64. */
  readonly data?: string;
  /** Other places that have the content. */
  readonly urls?: readonly string[];
  readonly annotations: Readonly<Record<string, string>>;
}

export interface Manifest {
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
}

export interface ParsedConfig extends Platform {
  readonly author: string;
  readonly comment: string;
  readonly createdAt: number;
  readonly diffIds: readonly string[];
  readonly config: ImageConfig;
}

type Json = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function object(value: unknown, what: string): Json {
  if (!isObject(value)) {
    throw damaged(what, 'it is not a JSON object');
  }
  return value;
}

function maybeObject(value: unknown): Json {
  return isObject(value) ? value : {};
}

function text(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function count(value: unknown): number {
  return typeof value === 'number' && Number.isFinite(value) ? value : 0;
}

/** Docker takes one string for a list of one. */
function strings(value: unknown): string[] {
  if (typeof value === 'string' && value !== '') {
    return [value];
  }
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

function stringMap(value: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(maybeObject(value)).flatMap(([key, item]) =>
      item === null || typeof item === 'string' ? [[key, item ?? '']] : [],
    ),
  );
}

export function parseJson(bytes: Buffer, what: string): Json {
  return object(readJson(bytes, what), what);
}

/** Parses any JSON value. Ignores the byte-order mark that Windows programs write. */
export function readJson(bytes: Buffer, what: string): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    throw damaged(what, `it is not JSON in UTF-8 (${errorMessage(error)})`, error);
  }
}

export function checkDigest(digest: string, what: string): string {
  if (!DIGEST.test(digest)) {
    throw damaged(what, `'${digest.slice(0, 80)}' is not a sha256 digest`);
  }
  return digest;
}

function parsePlatformFields(json: Json): Platform {
  const variant = text(fieldOf(json, 'variant'));
  return {
    architecture: text(fieldOf(json, 'architecture')),
    os: text(fieldOf(json, 'os')),
    ...(variant !== '' && { variant }),
  };
}

export function parseDescriptor(value: unknown, what: string): Descriptor {
  const json = object(value, what);
  const platform = parsePlatformFields(maybeObject(fieldOf(json, 'platform')));
  const artifactType = text(fieldOf(json, 'artifactType'));
  const data = text(fieldOf(json, 'data'));
  const urls = strings(fieldOf(json, 'urls'));
  const size = count(fieldOf(json, 'size'));
  if (!Number.isSafeInteger(size) || size < 0) {
    throw damaged(what, 'its size is not a number of bytes');
  }
  return {
    mediaType: text(fieldOf(json, 'mediaType')),
    digest: checkDigest(text(fieldOf(json, 'digest')), what),
    size,
    annotations: stringMap(fieldOf(json, 'annotations')),
    ...(platform.os + platform.architecture !== '' && { platform }),
    ...(artifactType !== '' && { artifactType }),
    ...(data !== '' && { data }),
    ...(urls.length > 0 && { urls }),
  };
}

export function isIndex(mediaType: string, json: Json): boolean {
  return (
    mediaType === MEDIA.ociIndex ||
    mediaType === MEDIA.dockerList ||
    Array.isArray(fieldOf(json, 'manifests'))
  );
}

/** Whether the type of a config or an artifact names something else than an image. Old tools write types without a vendor. */
export function isArtifactType(type: string): boolean {
  return type.startsWith('application/vnd.') && type !== MEDIA.ociConfig && type !== MEDIA.dockerConfig;
}

export function parseIndex(json: Json, what: string): Descriptor[] {
  const manifests = fieldOf(json, 'manifests');
  if (!Array.isArray(manifests)) {
    throw damaged(what, 'it lists no manifests');
  }
  return manifests
    .filter((item) => !OTHER_DIGEST.test(text(fieldOf(item, 'digest'))))
    .map((item) => parseDescriptor(item, what));
}

export function parseManifest(json: Json, what: string): Manifest {
  if (fieldOf(json, 'schemaVersion') !== 2) {
    throw unsupported(`image manifests of schema ${String(fieldOf(json, 'schemaVersion'))}`);
  }
  const layers = fieldOf(json, 'layers') ?? [];
  if (!Array.isArray(layers) || layers.length > MAX_LAYERS) {
    throw damaged(what, `it must have a list of at most ${MAX_LAYERS} layers`);
  }
  return {
    config: parseDescriptor(fieldOf(json, 'config'), what),
    layers: layers.map((item) => parseDescriptor(item, what)),
  };
}

export function parseImageConfig(bytes: Buffer, what: string): ParsedConfig {
  const json = parseJson(bytes, what);
  const rootfs = maybeObject(fieldOf(json, 'rootfs'));
  const diffIds = strings(fieldOf(rootfs, 'diff_ids'));
  if (diffIds.length > MAX_LAYERS) {
    throw damaged(what, `it has more than ${MAX_LAYERS} layers`);
  }
  return {
    ...parsePlatformFields(json),
    author: text(fieldOf(json, 'author')),
    comment: text(fieldOf(json, 'comment')),
    createdAt: Date.parse(text(fieldOf(json, 'created'))) || 0,
    diffIds: diffIds.map((digest) => checkDigest(digest, what)),
    config: parseRunConfig(maybeObject(fieldOf(json, 'config'))),
  };
}

/** The steps in an image's config. They are its longest part and seldom read, so `ParsedConfig` does not keep them. */
export function parseHistory(bytes: Buffer, what: string) {
  const history = fieldOf(parseJson(bytes, what), 'history');
  return (Array.isArray(history) ? history : []).map(maybeObject).map((item) => ({
    createdAt: Date.parse(text(fieldOf(item, 'created'))) || 0,
    createdBy: text(fieldOf(item, 'created_by')),
    comment: text(fieldOf(item, 'comment')),
    empty: fieldOf(item, 'empty_layer') === true,
  }));
}

/** The defaults of an image's containers, with the usual spelling of each known name. */
export function runSection(document: Json): Json {
  const usual = (key: string) => RUN_FIELDS.find((name) => name.toLowerCase() === key.toLowerCase()) ?? key;
  return Object.fromEntries(
    Object.entries(maybeObject(fieldOf(document, 'config'))).map(([key, value]) => [usual(key), value]),
  );
}

export function parseRunConfig(json: Json): ImageConfig {
  const health = maybeObject(fieldOf(json, 'Healthcheck'));
  const test = strings(fieldOf(health, 'Test'));
  const [shell, onBuild] = [strings(fieldOf(json, 'Shell')), strings(fieldOf(json, 'OnBuild'))];
  return {
    user: text(fieldOf(json, 'User')),
    env: strings(fieldOf(json, 'Env')),
    entrypoint: strings(fieldOf(json, 'Entrypoint')),
    cmd: strings(fieldOf(json, 'Cmd')),
    workingDir: text(fieldOf(json, 'WorkingDir')),
    labels: stringMap(fieldOf(json, 'Labels')),
    exposedPorts: Object.keys(maybeObject(fieldOf(json, 'ExposedPorts'))),
    volumes: Object.keys(maybeObject(fieldOf(json, 'Volumes'))),
    stopSignal: text(fieldOf(json, 'StopSignal')),
    ...(shell.length > 0 && { shell }),
    ...(onBuild.length > 0 && { onBuild }),
    ...(test.length > 0 && {
      healthcheck: {
        test,
        intervalMs: count(fieldOf(health, 'Interval')) / 1e6,
        timeoutMs: count(fieldOf(health, 'Timeout')) / 1e6,
        startPeriodMs: count(fieldOf(health, 'StartPeriod')) / 1e6,
        startIntervalMs: count(fieldOf(health, 'StartInterval')) / 1e6,
        retries: count(fieldOf(health, 'Retries')),
      },
    }),
  };
}

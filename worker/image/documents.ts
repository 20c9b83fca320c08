// Parses manifests, indexes and image configs (OCI image spec 1.1 and Docker's schema 2). The JSON may be hostile.
import { errorMessage } from '../../shared/errors.ts';
import { damaged, unsupported } from './errors.ts';
import type { ImageConfig, Platform } from './api.ts';

export const MEDIA = {
  ociIndex: 'application/vnd.oci.image.index.v1+json',
  ociManifest: 'application/vnd.oci.image.manifest.v1+json',
  ociConfig: 'application/vnd.oci.image.config.v1+json',
  ociLayer: 'application/vnd.oci.image.layer.v1.tar',
  ociLayerGzip: 'application/vnd.oci.image.layer.v1.tar+gzip',
  ociLayerZstd: 'application/vnd.oci.image.layer.v1.tar+zstd',
  dockerList: 'application/vnd.docker.distribution.manifest.list.v2+json',
  dockerManifest: 'application/vnd.docker.distribution.manifest.v2+json',
} as const;

/** Docker's limit. overlayfs could not stack many more, because its options must fit into one page. */
const MAX_LAYERS = 127;
const DIGEST = /^sha256:[0-9a-f]{64}$/;

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly platform?: Platform;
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

function strings(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

function stringMap(value: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(maybeObject(value)).filter(
      (entry): entry is [string, string] => typeof entry[1] === 'string',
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
  const variant = text(json['variant']);
  return {
    architecture: text(json['architecture']),
    os: text(json['os']),
    ...(variant !== '' && { variant }),
  };
}

export function parseDescriptor(value: unknown, what: string): Descriptor {
  const json = object(value, what);
  const platform = maybeObject(json['platform']);
  const size = count(json['size']);
  if (!Number.isSafeInteger(size) || size < 0) {
    throw damaged(what, 'its size is not a number of bytes');
  }
  return {
    mediaType: text(json['mediaType']),
    digest: checkDigest(text(json['digest']), what),
    size,
    annotations: stringMap(json['annotations']),
    ...(json['platform'] !== undefined && {
      platform: parsePlatformFields(platform),
    }),
  };
}

export function isIndex(mediaType: string, json: Json): boolean {
  return mediaType === MEDIA.ociIndex || mediaType === MEDIA.dockerList || Array.isArray(json['manifests']);
}

export function parseIndex(json: Json, what: string): Descriptor[] {
  const manifests = json['manifests'];
  if (!Array.isArray(manifests)) {
    throw damaged(what, 'it lists no manifests');
  }
  return manifests.map((item) => parseDescriptor(item, what));
}

export function parseManifest(json: Json, what: string): Manifest {
  if (json['schemaVersion'] !== 2) {
    throw unsupported(`image manifests of schema ${String(json['schemaVersion'])}`);
  }
  const layers = json['layers'];
  if (!Array.isArray(layers) || layers.length > MAX_LAYERS) {
    throw damaged(what, `it must have a list of at most ${MAX_LAYERS} layers`);
  }
  return {
    config: parseDescriptor(json['config'], what),
    layers: layers.map((item) => parseDescriptor(item, what)),
  };
}

export function parseImageConfig(bytes: Buffer, what: string): ParsedConfig {
  const json = parseJson(bytes, what);
  const rootfs = maybeObject(json['rootfs']);
  const diffIds = strings(rootfs['diff_ids']);
  if (diffIds.length > MAX_LAYERS) {
    throw damaged(what, `it has more than ${MAX_LAYERS} layers`);
  }
  return {
    ...parsePlatformFields(json),
    author: text(json['author']),
    comment: text(json['comment']),
    createdAt: Date.parse(text(json['created'])) || 0,
    diffIds: diffIds.map((digest) => checkDigest(digest, what)),
    config: parseRunConfig(maybeObject(json['config'])),
  };
}

/** The steps in an image's config. They are its longest part and seldom read, so `ParsedConfig` does not keep them. */
export function parseHistory(bytes: Buffer, what: string) {
  const { history } = parseJson(bytes, what);
  return (Array.isArray(history) ? history : []).map(maybeObject).map((item) => ({
    createdAt: Date.parse(text(item['created'])) || 0,
    createdBy: text(item['created_by']),
    comment: text(item['comment']),
    empty: item['empty_layer'] === true,
  }));
}

function parseRunConfig(json: Json): ImageConfig {
  const health = maybeObject(json['Healthcheck']);
  const test = strings(health['Test']);
  const [shell, onBuild] = [strings(json['Shell']), strings(json['OnBuild'])];
  return {
    user: text(json['User']),
    env: strings(json['Env']),
    entrypoint: strings(json['Entrypoint']),
    cmd: strings(json['Cmd']),
    workingDir: text(json['WorkingDir']),
    labels: stringMap(json['Labels']),
    exposedPorts: Object.keys(maybeObject(json['ExposedPorts'])),
    volumes: Object.keys(maybeObject(json['Volumes'])),
    stopSignal: text(json['StopSignal']),
    ...(shell.length > 0 && { shell }),
    ...(onBuild.length > 0 && { onBuild }),
    ...(test.length > 0 && {
      healthcheck: {
        test,
        intervalMs: count(health['Interval']) / 1e6,
        timeoutMs: count(health['Timeout']) / 1e6,
        startPeriodMs: count(health['StartPeriod']) / 1e6,
        startIntervalMs: count(health['StartInterval']) / 1e6,
        retries: count(health['Retries']),
      },
    }),
  };
}

// Reads the query and headers of POST /build, and writes the lines of its answer.
import type { IncomingHttpHeaders } from 'node:http';
import type { BuildSourcesJson } from '../../../../shared/api/build_sources.ts';
import { SkeinError } from '../../../../shared/errors.ts';
import { parseName } from '../../../../shared/image_reference.ts';
import type { BuildEvent, BuildRequest, Sources } from '../../../../worker/build/api.ts';
import type { RegistryAuth } from '../../../../worker/image/api.ts';
import { localPlatform } from '../../../../worker/image/platform.ts';
import { registryOfAddress } from '../../../../worker/image/registry/hosts.ts';
import { readRegistryAuth } from '../../../../worker/image/registry_auth.ts';
import type { ContainerConfig } from '../../../../worker/plain_container/api.ts';
import { notImplemented } from '../../errors.ts';
import type { Query } from '../../request.ts';
import { readContainerConfig } from '../../containers/json/container_config.ts';
import { Fields } from '../../fields.ts';
import { writeProgress } from './image_progress.ts';

/** Processes and threads of one step: enough for any compiler, and too few to stop the node. */
const STEP_PIDS_MAX = 8192;

export function readBuild(query: Query, headers: IncomingHttpHeaders): Omit<BuildRequest, 'context'> {
  if (query.boolean('squash')) {
    throw notImplemented('squash of build: copy the files into a last stage FROM scratch');
  }
  requireOwnPlatform(query.string('platform'));
  const names = query.strings('t').filter((name) => name !== '');
  names.forEach(parseName);
  const secrets = secretsOf(headers['x-build-secrets']);
  return {
    dockerfile: query.string('dockerfile') || 'Dockerfile',
    contexts: new Map(),
    checksFrontend: false,
    // skein's command has always had plain output, and the logs of CI jobs keep it.
    marksErrors: headers['user-agent'] !== 'skein-cli',
    outputs: [{ kind: 'image', names }],
    buildArgs: new Map(Object.entries(textMap(query, 'buildargs'))),
    labels: textMap(query, 'labels'),
    target: query.string('target'),
    isCached: () => !query.boolean('nocache'),
    pulls: query.boolean('pull'),
    container: stepContainer(query),
    secret: async (id) => secrets.get(id),
    hasAgent: async (id) => query.strings('ssh').includes(id),
    authFor: credentials(headers['x-registry-config']),
  };
}

/** Undefined for what the client has not asked for. Only `skein build` asks for running steps and offers agents. */
export function writeBuildEvent(
  event: BuildEvent,
  query: Query,
): Readonly<Record<string, unknown>> | undefined {
  switch (event.kind) {
    case 'output':
      return query.boolean('q') ? undefined : { stream: event.text };
    case 'pull':
      return query.boolean('q') ? undefined : writeProgress(event.progress);
    case 'running':
      return query.boolean('running') ? { aux: { Running: event.steps } } : undefined;
    case 'built':
      return {
        aux: { ID: event.imageId, ...(query.boolean('sources') && { Sources: writeSources(event.sources) }) },
      };
    case 'agent':
      return { aux: { Agent: event.agent, Ticket: event.ticket } };
    default:
      return undefined;
  }
}

function writeSources({ digest, images }: Sources): BuildSourcesJson {
  return {
    Digest: digest,
    Images: images.map((image) => ({ ID: image.id, Digest: image.digest, Pulled: image.isPulled })),
  };
}

/** Clients send empty lists for flags that were not given. */
export function isGiven(query: Query, name: string): boolean {
  return !['', '0', 'null', '[]', '{}'].includes(query.string(name));
}

/** Network and limits mean what they mean for any container, and get the same checks. */
export function stepContainer(query: Query): ContainerConfig {
  const value = (name: string): unknown => jsonOf(query, name);
  const HostConfig = {
    NetworkMode: query.string('networkmode'),
    ExtraHosts: query.strings('extrahosts').filter((one) => one !== ''),
    Memory: value('memory'),
    MemorySwap: value('memswap'),
    ShmSize: value('shmsize'),
    CpuShares: value('cpushares'),
    CpuQuota: value('cpuquota'),
    CpuPeriod: value('cpuperiod'),
    CpusetCpus: query.string('cpusetcpus'),
    CpusetMems: query.string('cpusetmems'),
    CgroupParent: query.string('cgroupparent'),
    Ulimits: value('ulimits'),
    PidsLimit: STEP_PIDS_MAX,
    LogConfig: { Type: 'none' },
  };
  const config = {
    Image: 'scratch',
    AttachStdout: true,
    AttachStderr: true,
    Healthcheck: { Test: ['NONE'] },
    HostConfig,
  };
  return readContainerConfig(new Fields(config, 'build'));
}

export function jsonOf(query: Query, name: string): unknown {
  try {
    return JSON.parse(query.string(name) || 'null');
  } catch {
    throw new SkeinError('invalid', 'bad-field', `invalid ${name}: it is neither a number nor JSON`);
  }
}

/** @param platform `linux/arm64`, or empty */
export function requireOwnPlatform(platform: string): void {
  const { os, architecture } = localPlatform();
  const own = `${os}/${architecture}`;
  if (!['', os, architecture].includes(platform) && !`${platform}/`.startsWith(`${own}/`)) {
    throw notImplemented(`--platform ${platform}: this node builds images for ${own}`);
  }
}

/** A JSON object of texts; null values of build arguments stand for variables that the client does not have. */
function textMap(query: Query, name: string): Readonly<Record<string, string>> {
  const entries = Object.entries(Object(jsonOf(query, name)));
  return Object.fromEntries(
    entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

/** `skein build --secret`: an object of base64 texts, in base64. Docker's classic builder has no secrets. */
function secretsOf(header: string | string[] | undefined): ReadonlyMap<string, Uint8Array> {
  if (typeof header !== 'string' || header === '') {
    return new Map();
  }
  try {
    const secrets: unknown = JSON.parse(Buffer.from(header, 'base64url').toString());
    return new Map(
      Object.entries(Object(secrets)).map(([id, data]) => [id, Buffer.from(String(data), 'base64')]),
    );
  } catch {
    throw new SkeinError('invalid', 'bad-secrets', 'X-Build-Secrets is no JSON in base64');
  }
}

/** Credentials of all registries that the client knows, by their address. */
function credentials(header: string | string[] | undefined): BuildRequest['authFor'] {
  if (typeof header !== 'string' || header === '') {
    return async () => undefined;
  }
  let known: Readonly<Record<string, unknown>>;
  try {
    known = Object(JSON.parse(Buffer.from(header, 'base64url').toString()));
  } catch {
    throw new SkeinError('invalid', 'bad-registry-config', 'X-Registry-Config is no JSON in base64');
  }
  return async (image): Promise<RegistryAuth | undefined> => {
    const { registry } = parseName(image);
    const found = Object.entries(known).find(
      ([address]) => address !== '' && registryOfAddress(address) === registry,
    );
    const auth = readRegistryAuth(Object(found?.[1]));
    return auth && { ...auth, serverAddress: registry };
  };
}

// Reads secrets, configs and shipped files, and names each after its content. So a change replaces the tasks that use it, and
// an earlier release keeps its own.
import { createHmac } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { CERTIFICATE_LABEL } from '../../../shared/api/https_labels.ts';
import { slugOf } from '../../../shared/api/stack_names.ts';
import { CliError, messageOf } from '../../errors.ts';
import { ComposeError } from '../compose/errors.ts';
import type { LoadedProject } from '../compose/load.ts';
import type { Config } from '../compose/project.ts';
import { domainDataOf } from '../compose/references.ts';
import {
  type ClusterState,
  DATA_KINDS,
  type DataKind,
  DIGEST_LABEL,
  type LargeArchive,
  type Payload,
  STACK_LABEL,
} from '../model.ts';
import { MAX_CONFIG_BYTES } from './survey.ts';

/** With the dot between them, the 64 characters that a name may have. */
const LENGTHS = { base: 47, digest: 16 };
const MAX_BYTES = { secret: 500 * 1024 - 1, config: 1000 * 1024 - 1 };
/** A larger archive hardly shrinks to the size of a config. */
const MAX_GZIP_INPUT = 8 * MAX_CONFIG_BYTES;
/** The managers take no empty data. */
const EMPTY = { data: Buffer.from('{{""}}'), templating: 'golang' };

type Owner = Pick<ClusterState, 'stack' | 'clusterId'>;

/** The cluster's id keeps a short secret from being guessed by its name. */
function hasher({ stack, clusterId }: Owner) {
  return createHmac('sha256', `${clusterId} ${stack}`);
}

function stamped({ stack }: Owner, base: string, hash: ReturnType<typeof hasher>) {
  return stamp(stack, base, hash.digest('hex').slice(0, LENGTHS.digest));
}

export function stamp(stack: string, base: string, digest: string) {
  return {
    name: `${base.slice(0, LENGTHS.base)}.${digest}`,
    labels: { [STACK_LABEL]: stack, [DIGEST_LABEL]: digest },
  };
}

export function namedByContent(owner: Owner, payload: Payload): Payload {
  const settings = JSON.stringify([payload.name, payload.title, payload.labels, payload.templating]);
  const { name, labels } = stamped(owner, payload.name, hasher(owner).update(settings).update(payload.data));
  return {
    ...payload,
    ...(payload.data.length === 0 && EMPTY),
    name,
    labels: { ...payload.labels, ...labels },
  };
}

/** @param title the path in the project */
export function archiveOf(owner: Owner, title: string, read: () => Iterable<Buffer>): Payload | LargeArchive {
  const base = `${owner.stack}_${slugOf(title)}`;
  const hash = hasher(owner).update(title);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for (const chunk of read()) {
    hash.update(chunk);
    bytes += chunk.length;
    if (bytes <= MAX_GZIP_INPUT) {
      chunks.push(chunk);
    }
  }
  const { name, labels } = stamped(owner, base, hash);
  const data = bytes <= MAX_GZIP_INPUT ? gzipSync(Buffer.concat(chunks)) : undefined;
  if (data !== undefined && data.length <= MAX_CONFIG_BYTES) {
    return { kind: 'config', name, title, labels, data };
  }
  /** The last chunk ends the archive, so it waits for the check. */
  function* readAgain(): Generator<Buffer> {
    const again = hasher(owner).update(title);
    let last: Buffer = Buffer.alloc(0);
    for (const chunk of read()) {
      yield last;
      again.update(chunk);
      last = chunk;
    }
    if (stamped(owner, base, again).name !== name) {
      throw new CliError(`${title} has changed since the plan: run the command again`);
    }
    yield last;
  }
  return { name, title, read: readAgain };
}

export interface DeclaredData {
  /** The name in the cluster, by kind and key: `secret password`. */
  readonly names: ReadonlyMap<string, string>;
  readonly payloads: readonly Payload[];
}

/** The secrets and configs that containers or proxies get. Those of builds stay on this machine. */
export function readDeclared(loaded: LoadedProject, owner: Owner): DeclaredData {
  const names = new Map<string, string>();
  const payloads: Payload[] = [];
  for (const kind of DATA_KINDS) {
    const used = new Set(
      Object.values(loaded.project.services).flatMap((service) => [
        ...(service[`${kind}s`] ?? []).map(({ source }) => source),
        ...domainDataOf(service)
          .filter((one) => one.kind === kind)
          .map(({ key }) => key),
      ]),
    );
    for (const [key, declared] of Object.entries<Config>(loaded.project[`${kind}s`] ?? {})) {
      const { name, external, labels = {}, template_driver: templating } = declared;
      names.set(`${kind} ${key}`, name);
      const { [CERTIFICATE_LABEL]: mark, ...otherLabels } = labels;
      if (external || !(used.has(key) || mark !== undefined)) {
        continue;
      }
      const plain = {
        kind,
        name,
        title: name,
        labels,
        data: contentOf(loaded, kind, key, declared),
        templating,
      };
      if (used.has(key)) {
        const payload = namedByContent(owner, { ...plain, labels: otherLabels });
        names.set(`${kind} ${key}`, payload.name);
        payloads.push(payload);
      }
      // A certificate keeps its name, so that a new one replaces it. Other stacks may refer to a name that the file has chosen.
      if (mark !== undefined || loaded.isWritten([`${kind}s`, key, 'name'])) {
        const title = `${name} (${mark === undefined ? 'for other stacks' : 'certificate'})`;
        payloads.push({ ...namedByContent(owner, plain), name, title });
      }
    }
  }
  return { names, payloads };
}

function contentOf(
  loaded: LoadedProject,
  kind: DataKind,
  key: string,
  { file, environment, content = '' }: Config,
): Buffer {
  const path = [`${kind}s`, key];
  const text = environment === undefined ? content : loaded.variable(environment, path);
  if (text === undefined) {
    throw new ComposeError(loaded.locate(path), `the variable ${environment} is not set`);
  }
  try {
    return file === undefined ? Buffer.from(text) : readSmallFile(file, MAX_BYTES[kind]);
  } catch (error) {
    throw new ComposeError(loaded.locate(path), `cannot read ${file}: ${messageOf(error)}`);
  }
}

export function readSmallFile(path: string, maxBytes: number): Buffer {
  const status = statSync(path);
  if ((!status.isFile() && path !== '/dev/null') || status.size > maxBytes) {
    throw new CliError(`it must be a file of at most ${maxBytes} bytes: bind it under "volumes" instead`);
  }
  return readFileSync(path);
}

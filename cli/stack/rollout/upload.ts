// Brings the files of a plan into the cluster: secrets, configs and large archives. No task uses them yet.
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { carrierName } from '../../../shared/api/shipped_files.ts';
import { ApiError, type Client } from '../../client/client.ts';
import { jsonLines } from '../../client/json_lines.ts';
import type { DataObject } from '../../client/types.ts';
import type { Context } from '../../context.ts';
import { CliError } from '../../errors.ts';
import { stamp } from '../files/payloads.ts';
import { largeArchivesOf, madeImageId } from '../images.ts';
import { type ClusterState, DIGEST_LABEL, type LargeArchive, type Payload } from '../model.ts';
import type { Plan } from '../plan/plan.ts';
import { type Ids, idsIn } from '../plan/request.ts';
import { callEach } from '../read_cluster.ts';

const NAME_BYTES = 8;

export type Sender = Pick<Context, 'api' | 'stderr' | 'env' | 'interrupt'>;

export interface Uploaded {
  readonly ids: Ids;
  /** New data for secrets and configs that keep their names, as /skein/stacks takes them. */
  readonly data: readonly object[];
}

/** @param made gets the paths of the new objects, and whether only this command knows them */
export async function upload(
  context: Sender,
  plan: Plan,
  cluster: ClusterState,
  made: Map<string, boolean>,
): Promise<Uploaded> {
  const { api } = context;
  const ids = idsIn(cluster);
  const data: object[] = [];
  await callEach(plan.payloads, async (payload) => {
    const { kind, name, labels } = payload;
    const ID = ids.get(`${kind} ${name}`);
    const sent = ID === undefined ? payload : standIn(payload, plan.stack);
    const { id, isNew } = await create(api, sent).catch(naming(`${kind} ${payload.title}`));
    if (isNew) {
      made.set(`/${kind}s/${id}`, sent !== payload);
    }
    if (ID === undefined) {
      ids.set(`${kind} ${name}`, id);
    } else {
      data.push({ Kind: kind, ID, SourceID: id, Labels: labels });
    }
  });
  for (const name of plan.steps.flatMap(({ spec }) => largeArchivesOf(spec))) {
    const archive = plan.archives.find((one) => one.name === name);
    ids.set(`files ${name}`, ids.get(`files ${name}`) ?? (await carrierOf(context, name, archive)));
  }
  return { ids, data };
}

/** Holds the data until the services are ready. Its name ends with a random digest, so a later deploy removes a forgotten one. */
function standIn(payload: Payload, stack: string): Payload {
  return { ...payload, ...stamp(stack, `${stack}_next`, randomBytes(NAME_BYTES).toString('hex')) };
}

/** Another deploy of the same files may be faster. */
async function create(
  api: Client,
  payload: Payload,
): Promise<{ readonly id: string; readonly isNew: boolean }> {
  const { kind, name, labels } = payload;
  try {
    return {
      id: (await api.post<DataObject>(`/${kind}s/create`, { body: bodyOf(payload) })).ID,
      isNew: true,
    };
  } catch (error) {
    const isTaken = error instanceof ApiError && error.status === 409;
    const [other] = isTaken
      ? await api.get<readonly DataObject[]>(`/${kind}s`, { filters: { names: [name] } })
      : [];
    if (other === undefined || other.Spec.Labels?.[DIGEST_LABEL] !== labels[DIGEST_LABEL]) {
      throw error;
    }
    return { id: other.ID, isNew: false };
  }
}

async function carrierOf(
  { api, stderr, interrupt }: Sender,
  name: string,
  archive: LargeArchive | undefined,
): Promise<string> {
  const repo = carrierName(name);
  if (archive !== undefined && (await madeImageId(api, repo)) === undefined) {
    stderr.write(`Sending ${archive.title}\n`);
    const bytes = Readable.from(archive.read());
    try {
      const call = {
        query: { fromSrc: '-', repo },
        upload: bytes,
        endless: true,
        signal: interrupt.signal(),
      };
      for await (const { error } of jsonLines<{ readonly error?: string }>(
        await api.stream('POST', '/images/create', call),
      )) {
        if (error !== undefined) {
          throw new CliError(`cannot send ${archive.title}: ${error}`);
        }
      }
    } catch (error) {
      // A file that cannot be read breaks the connection, which would get the blame.
      throw bytes.errored instanceof CliError ? bytes.errored : error;
    }
  }
  const id = await madeImageId(api, repo);
  if (id === undefined) {
    throw new CliError(`no manager has the shipped files ${repo} any more: deploy them again`);
  }
  return `${repo}@${id}`;
}

export function bodyOf({ name, labels, data, templating }: Payload): object {
  return {
    Name: name,
    Labels: labels,
    Data: data.toString('base64'),
    Templating: templating && { Name: templating },
  };
}

function naming(object: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof CliError
      ? new CliError(`${object}: ${error.message}`, { exitCode: error.exitCode, cause: error })
      : error;
  };
}

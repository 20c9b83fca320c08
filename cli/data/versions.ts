// What the commands `history` and `update` of secrets and configs have in common.
import { loginWarnings } from '../../shared/api/domain_rule_data.ts';
import { ruleLabel } from '../../shared/api/domain_rule_names.ts';
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { DataObject, Service } from '../client/types.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { CliError } from '../errors.ts';
import { toggle, type Values } from '../flags/flag.ts';
import { type ListColumns, printList } from '../format/list.ts';
import { ago } from '../../shared/formats/units.ts';
import { waitForService } from '../progress/wait.ts';
import { readContent } from './create.ts';
import { LIST_FLAGS } from './list.ts';

type Kind = 'secret' | 'config';

interface DataVersion {
  /** Base64. Only configs have it. */
  readonly Data?: string;
  readonly Version: number;
  readonly CreatedAt: string;
  /** Names of the services whose spec has this version. */
  readonly Services: readonly string[];
}

export const HISTORY_FLAGS = { format: LIST_FLAGS.format, quiet: LIST_FLAGS.quiet };
export const UPDATE_FLAGS = {
  detach: toggle('Exit immediately instead of waiting for the services to converge', 'd'),
  quiet: toggle('Suppress progress output', 'q'),
};

const COLUMNS: ListColumns = {
  headers: { Version: 'VERSION', CreatedAt: 'CREATED', Services: 'SERVICES', Data: 'DATA' },
  table: ['Version', 'CreatedAt', 'Services'],
  quiet: 'Version',
};

/** Newest first. */
function versionsOf({ api }: Context, kind: Kind, ref: string): Promise<readonly DataVersion[]> {
  return api.get(`/skein/${kind}s/${encodeURIComponent(ref)}/history`);
}

export async function showHistory(
  context: Context,
  kind: Kind,
  ref: string,
  flags: Values<typeof HISTORY_FLAGS>,
): Promise<number> {
  const rows = (await versionsOf(context, kind, ref)).map((version) => ({
    Version: String(version.Version),
    CreatedAt: ago(version.CreatedAt, context.now()),
    Services: version.Services.join(', '),
    ...(kind === 'config' && { Data: Buffer.from(version.Data ?? '', 'base64').toString() }),
  }));
  printList(context.stdout, COLUMNS, flags, rows);
  return 0;
}

export async function removeLabels({ api }: Context, secret: string, keys: readonly string[]): Promise<void> {
  const { ID, Version, Spec } = await api.get<DataObject>(`/secrets/${encodeURIComponent(secret)}`);
  const Labels = Object.fromEntries(Object.entries(Spec.Labels ?? {}).filter(([key]) => !keys.includes(key)));
  await api.post(`/secrets/${ID}/update`, { query: { version: Version.Index }, body: { ...Spec, Labels } });
}

/** Stores the content, then updates the services that have an older version. */
export async function updateData(
  context: Context,
  kind: Kind,
  [ref = '', path = '']: readonly string[],
  flags: Values<typeof UPDATE_FLAGS>,
): Promise<number> {
  const { api, stdin, stdout } = context;
  const data = await readContent(stdin, path);
  if (data.length === 0) {
    throw new CliError(`${kind} data must be larger than 0 bytes`);
  }
  const { ID, Version, Spec } = await api.get<DataObject>(`/${kind}s/${encodeURIComponent(ref)}`);
  await api.post(`/${kind}s/${ID}/update`, {
    query: { version: Version.Index },
    body: { ...Spec, Data: data.toString('base64') },
  });
  if (kind === 'secret') {
    await warnOfLogin(context, Spec.Name, data);
  }
  const [newest, ...older] = await versionsOf(context, kind, ID);
  stdout.write(`${Spec.Name} is at version ${newest?.Version}\n`);
  return await forEach(
    older.flatMap(({ Services }) => Services),
    (name) => untilInSequence(() => updateService(context, name, flags)),
  );
}

/** The call that updates a secret returns no warnings. */
async function warnOfLogin({ api, stderr }: Context, secret: string, data: Uint8Array): Promise<void> {
  const warnings = loginWarnings(secret, data);
  const filters = { label: [`${ruleLabel('login')}=${secret}`] };
  if (warnings.length > 0 && (await api.get<readonly Service[]>('/services', { filters })).length > 0) {
    stderr.write(warnings.map((warning) => `${warning}\n`).join(''));
  }
}

async function updateService(
  context: Context,
  name: string,
  flags: Values<typeof UPDATE_FLAGS>,
): Promise<void> {
  const { api, stderr } = context;
  const service = await api.get<Service>(`/services/${encodeURIComponent(name)}`);
  if (service.Spec.Mode?.ReplicatedJob !== undefined || service.Spec.Mode?.GlobalJob !== undefined) {
    stderr.write(`${name} is a job, and an update may run it. To update it: skein service update ${name}\n`);
    return;
  }
  const answer = await api.post<{ readonly Warnings?: readonly string[] | null } | undefined>(
    `/services/${service.ID}/update`,
    { query: { version: service.Version.Index }, body: service.Spec },
  );
  for (const warning of answer?.Warnings ?? []) {
    stderr.write(`${warning}\n`);
  }
  if (!flags.detach) {
    await waitForService(context, service, { quiet: flags.quiet });
  }
}

// skein service history
import type { ServiceSpec } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { ago } from '../../shared/formats/units.ts';
import { familiarImage } from '../image/reference.ts';

interface Version extends Pick<ServiceSpec, 'TaskTemplate' | 'EndpointSpec'> {
  readonly Version: number;
  readonly CreatedAt: string;
  readonly Current: boolean;
}

const HEADERS = {
  Version: 'VERSION',
  Current: 'CURRENT',
  Created: 'CREATED',
  Image: 'IMAGE',
  Changed: 'CHANGED',
};
const COLUMNS = { headers: HEADERS, table: Object.keys(HEADERS), quiet: 'Version' };

export const command = defineCommand({
  usage: 'service history [OPTIONS] SERVICE',
  summary: 'List the versions of a service',
  examples: [['service history web', 'show the numbers that rollback --to takes']],
  flags: { format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE') },
  args: { min: 1, max: 1 },
  async run({ api, stdout, now }, { flags: { format }, args: [ref = ''] }) {
    const versions = await api.get<readonly Version[]>(`/skein/services/${encodeURIComponent(ref)}/history`);
    const rows = versions.map((version, index) => ({
      Version: version.Version,
      Current: version.Current ? '*' : '',
      Created: ago(version.CreatedAt, now()),
      Image: familiarImage(version.TaskTemplate.ContainerSpec.Image),
      Changed: changed(versions[index + 1] ?? version, version).join(', '),
    }));
    printList(stdout, COLUMNS, { format, quiet: false }, rows);
    return 0;
  },
});

/** Only the names of the fields, because values of the environment may be secret. */
function changed(before: Version, after: Version): readonly string[] {
  const [a, b] = [fieldsOf(before), fieldsOf(after)];
  return Object.keys({ ...a, ...b }).filter((name) => JSON.stringify(a[name]) !== JSON.stringify(b[name]));
}

function fieldsOf({
  TaskTemplate: { ContainerSpec: container, ...task },
  EndpointSpec,
}: Version): Readonly<Record<string, unknown>> {
  return { ...container, ...task, EndpointSpec };
}

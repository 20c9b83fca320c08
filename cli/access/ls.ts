// skein access ls: the grants, and below them what admins have allowed single stacks.
import type { AccessList, GrantJson } from '../../shared/api/access.ts';
import { ago, humanDuration } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { toggle } from '../flags/flag.ts';
import { OBJECT_FORMAT, objectPrinter } from '../format/object.ts';
import { tableOf } from '../format/table.ts';

export const command = defineCommand({
  usage: 'access ls [OPTIONS]',
  summary: 'List grants, and what stacks are allowed beyond their role',
  aliases: ['access ls', 'access list'],
  examples: [['access ls', 'who may do what, and until when']],
  flags: { format: OBJECT_FORMAT, quiet: toggle('Only display the names of grants', 'q') },
  args: { min: 0, max: 0 },
  async run({ api, stdout, now }, { flags }) {
    const print = flags.format === undefined ? undefined : objectPrinter(stdout, flags.format);
    const list = await api.get<AccessList>('/skein/access');
    if (flags.quiet) {
      stdout.write(list.Grants.map(({ Name }) => `${Name}\n`).join(''));
    } else if (print === undefined) {
      stdout.write(tablesOf(list, now()).join('\n'));
    } else {
      print(list);
    }
    return 0;
  },
});

function tablesOf({ Grants, Allowances }: AccessList, now: number): readonly string[] {
  const grants = Grants.map((grant) => [
    grant.Name,
    grant.Role,
    grant.Stacks.join(', '),
    String(grant.SshKeys.length),
    endOf(grant, now),
    grant.CreatedBy,
  ]);
  const allowances = Allowances.map(({ Stack, Kind, Value }) => [
    Stack,
    Value === '' ? Kind : `${Kind}=${Value}`,
  ]);
  return [
    tableOf(['NAME', 'ROLE', 'STACKS', 'KEYS', 'ENDS', 'ADDED BY'], grants),
    ...(allowances.length === 0 ? [] : [tableOf(['STACK', 'ALLOWED'], allowances)]),
  ];
}

function endOf({ EndsAt }: GrantJson, now: number): string {
  if (EndsAt === undefined) {
    return 'never';
  }
  const leftMs = Date.parse(EndsAt) - now;
  return (leftMs > 0 ? `in ${humanDuration(leftMs)}` : `ended ${ago(EndsAt, now)}`).toLowerCase();
}

// skein access add: makes a grant, and says how its user connects.
import { type AddedGrantJson, ROLES, SSH_ACCOUNT } from '../../shared/api/access.ts';
import { durationNs, UNITS_WITH_DAYS } from '../../shared/formats/duration.ts';
import { localTime } from '../../shared/formats/units.ts';
import { defineCommand } from '../command.ts';
import { UsageError } from '../errors.ts';
import { list, text } from '../flags/flag.ts';
import { grantName } from './grant_name.ts';
import { readKeyFile } from './key_file.ts';

export const command = defineCommand({
  usage: 'access add [OPTIONS] NAME',
  summary: 'Give a person or a CI job a role, by ssh key',
  examples: [
    ["access add ci --role deploy --stack 'shop*' --ssh-key ci.pub --ttl 90d", 'deploys these stacks'],
    ['access add ana --role view --ssh-key ana.pub', 'sees state and logs'],
  ],
  flags: {
    role: text(`What the grant may do (${ROLES.join(', ')})`),
    'ssh-key': list('File with public keys, or - for standard input', undefined, 'file'),
    stack: list("A stack of the grant, or a pattern such as 'shop*'"),
    ttl: text('End the grant after this time, such as 12h or 90d (default: never)', undefined, 'duration'),
  },
  args: { min: 1, max: 1 },
  async run({ api, stdin, stdout, stderr }, { flags, args: [word = ''] }) {
    const name = grantName(word);
    const role = ROLES.find((one) => one === flags.role);
    if (role === undefined) {
      throw new UsageError(`--role takes one of ${ROLES.join(', ')}`);
    }
    if (flags['ssh-key'].length === 0) {
      throw new UsageError('give --ssh-key with the public key of the user, such as id_ed25519.pub');
    }
    const ttl = readTtl(flags.ttl);
    const keys: string[] = [];
    for (const path of flags['ssh-key']) {
      keys.push(...(await readKeyFile(path, stdin)));
    }
    const added = await api.post<AddedGrantJson>('/skein/access/grants', {
      body: { Name: name, Role: role, Stacks: flags.stack, SshKeys: keys, TTL: ttl },
    });
    stdout.write(instructions(added, flags.stack));
    stderr.write(added.Warnings.map((warning) => `WARNING: ${warning}\n`).join(''));
    return 0;
  },
});

/** In nanoseconds. 0: the grant never ends. */
function readTtl(given: string | undefined): number {
  const ttl = given === undefined ? 0 : (durationNs(given, UNITS_WITH_DAYS) ?? 0);
  if (given !== undefined && ttl <= 0) {
    throw new UsageError('--ttl takes a time above zero, such as 12h or 90d');
  }
  return ttl;
}

function instructions({ Name, Role, EndsAt, Managers }: AddedGrantJson, stacks: readonly string[]): string {
  const scope = stacks.length === 0 ? '' : ` for ${stacks.join(', ')}`;
  const end = EndsAt === undefined ? 'without an end' : `until ${localTime(EndsAt)}`;
  const addresses = Managers.map((host) => `ssh://${SSH_ACCOUNT}@${host}`);
  return [
    `Added grant ${Name}: ${Role}${scope}, ${end}. Its user connects with one of these:`,
    '',
    `    skein context create NAME ${addresses.join(' ')}`,
    `    docker -H ${addresses[0]} service ls`,
    '',
  ].join('\n');
}

// skein volume create: a volume of this node, or of another.
import type { Volume } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError, UsageError } from '../errors.ts';
import { list, text } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { toMap } from '../opts/pairs.ts';
import { NODE_FLAG, onNode } from './place.ts';

export const command = defineCommand({
  usage: 'volume create [OPTIONS] [VOLUME]',
  summary: 'Create a volume',
  examples: [
    ['volume create data', 'a directory of this node'],
    [
      'volume create --opt type=nfs --opt device=:/export --opt o=addr=nas.example,nfsvers=4 shared',
      'files of a server, mounted while a container uses them',
    ],
  ],
  flags: {
    driver: text('Specify volume driver name (default "local")', 'd'),
    label: list('Set metadata for a volume'),
    name: text('Specify volume name'),
    node: NODE_FLAG,
    opt: list('Set driver specific options', 'o', 'map'),
  },
  args: { min: 0, max: 1 },
  async run({ api, stdout, stderr }, { flags, args: [name] }) {
    if (name !== undefined && flags.name !== undefined) {
      throw new UsageError('conflicting options: either specify --name or provide positional arg, not both');
    }
    const body = {
      Name: name ?? flags.name ?? '',
      Driver: flags.driver ?? 'local',
      DriverOpts: toMap(flags.opt),
      Labels: toMap(flags.label),
    };
    const created = await onNode(flags.node, (base, query) =>
      api.post<Volume & { readonly Warnings?: readonly string[] }>(`${base}/create`, {
        body,
        query: { ...query, warnings: true },
      }),
    );
    if (created === undefined) {
      throw new CliError('the daemon did not name the volume it made');
    }
    for (const warning of created.Warnings ?? []) {
      stderr.write(`WARNING: ${printable(warning)}\n`);
    }
    stdout.write(`${created.Name}\n`);
    return 0;
  },
});

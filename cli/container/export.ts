// skein export: the root file system of a container as an archive.
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { receiveArchive, requireNoTerminal } from '../image/archive.ts';

export const command = defineCommand({
  usage: 'container export [OPTIONS] CONTAINER',
  summary: "Export a container's filesystem as a tar archive",
  aliases: ['container export', 'export'],
  examples: [
    ['export -o root.tar web', 'export to a file'],
    ['export web | skein import - web:copy', 'make an image of one layer'],
  ],
  flags: { output: text('Write to a file, instead of STDOUT', 'o') },
  args: { min: 1, max: 1 },
  async run({ api, stdout }, { flags, args: [container = ''] }) {
    requireNoTerminal(flags.output, stdout);
    const path = `/containers/${encodeURIComponent(container)}/export`;
    await receiveArchive(await api.stream('GET', path, { endless: true }), flags.output, stdout);
    return 0;
  },
});

// skein diff: what a container changed in its root file system.
import { defineCommand } from '../command.ts';

/** Docker's letters for modified, added and deleted. */
const LETTERS = ['C', 'A', 'D'];

interface Change {
  readonly Path: string;
  readonly Kind: number;
}

export const command = defineCommand({
  usage: 'container diff CONTAINER',
  summary: "Inspect changes to files or directories on a container's filesystem",
  aliases: ['container diff', 'diff'],
  examples: [['diff web', 'list what was added (A), changed (C) and deleted (D)']],
  flags: {},
  args: { min: 1, max: 1 },
  async run({ api, stdout }, { args: [container = ''] }) {
    const path = `/containers/${encodeURIComponent(container)}/changes`;
    const changes = await api.get<readonly Change[] | null>(path, { endless: true });
    for (const { Path, Kind } of changes ?? []) {
      stdout.write(`${LETTERS[Kind]} ${Path}\n`);
    }
    return 0;
  },
});

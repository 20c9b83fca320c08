// skein volume moves: a line for each move that runs, or that ended within the last hour.
import { defineCommand } from '../command.ts';
import { text } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { printList } from '../format/list.ts';
import { type DataMoves, moveText } from '../progress/data_moves.ts';

const COLUMNS = {
  headers: { Volumes: 'VOLUMES', From: 'FROM', To: 'TO', State: 'STATE' },
  table: ['Volumes', 'From', 'To', 'State'],
  quiet: 'Volumes',
};

export const command = defineCommand({
  usage: 'volume moves [OPTIONS]',
  summary: 'List the moves of volumes',
  examples: [['volume moves', 'how far they are, or why they failed']],
  flags: { format: text("Format output using a custom template, 'table' or 'json'") },
  args: { min: 0, max: 0 },
  async run({ api, stdout }, { flags }) {
    const { Moves } = await api.get<DataMoves>('/skein/volumes/moves');
    const rows = Moves.map((move) => ({
      ...move,
      Volumes: move.Names.join(','),
      State: printable(move.Phase === 'failed' ? `failed: ${move.Error}` : moveText(move)),
    }));
    printList(stdout, COLUMNS, { format: flags.format, quiet: false }, rows);
    return 0;
  },
});

// skein volume move: asks the leader to give a volume another home, and follows the move.
import { defineCommand } from '../command.ts';
import { CliError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { type DataMoves, followDataMoves, reportMoves } from '../progress/data_moves.ts';

export const command = defineCommand({
  usage: 'volume move [OPTIONS] VOLUME [NODE]',
  summary: 'Move a volume and its services to another node',
  examples: [
    ['volume move shop_data h3', 'copy it, with a short stop at the end'],
    ['volume move --cancel shop_data', 'let it stay where it is'],
  ],
  flags: {
    cancel: toggle('End the move of this volume'),
    detach: toggle('Exit immediately instead of waiting for the move', 'd'),
    from: text('Choose one of several homes'),
    quiet: toggle('Suppress progress output', 'q'),
  },
  args: { min: 1, max: 2 },
  async run(context, { flags, args: [name = '', node = ''] }) {
    const { api, stdout } = context;
    if (flags.cancel) {
      await api.delete(`/skein/volumes/moves/${encodeURIComponent(name)}`);
      stdout.write(`${name} stays where it is\n`);
      return 0;
    }
    if (node === '') {
      throw new CliError(`name the new home: skein volume move ${name} NODE`);
    }
    const { Moves } = await api.post<DataMoves>('/skein/volumes/moves', {
      body: { Name: name, From: flags.from, To: node },
    });
    for (const { Names, From, To } of flags.quiet ? [] : Moves) {
      stdout.write(`moving ${Names.join(', ')} from ${From} to ${To}\n`);
    }
    const ended = flags.detach ? [] : await followDataMoves(context, Moves, flags.quiet);
    const [problem] = await reportMoves(context, ended ?? []);
    if (problem !== undefined) {
      throw new CliError(problem);
    }
    return 0;
  },
});

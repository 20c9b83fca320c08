// skein service rebalance: lists the moves that the managers plan, and follows them.
import type { Service } from '../client/types.ts';
import { defineCommand } from '../command.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { followMoves, hostNames, moveStates, tasksInSlots } from '../progress/moves.ts';

interface Rebalance {
  readonly Moves: readonly {
    readonly TaskID: string;
    readonly Slot: number;
    readonly FromNodeID: string;
    readonly ToNodeID: string;
  }[];
  readonly EndedAt?: string;
  readonly Err?: string;
}

const COLUMNS = {
  headers: { ID: 'ID', Name: 'REPLICA', From: 'FROM', To: 'TO' },
  table: ['Name', 'From', 'To'],
  quiet: 'ID',
};

export const command = defineCommand({
  usage: 'service rebalance [OPTIONS] SERVICE',
  summary: 'Spread the replicas of a service evenly',
  examples: [
    ['service rebalance --dry-run web', 'show which replicas would move'],
    ['service rebalance web', 'move them, few at a time'],
  ],
  flags: {
    cancel: toggle('End the rebalance that runs'),
    detach: toggle('Exit immediately instead of waiting for the moves', 'd'),
    'dry-run': toggle('List the moves and change nothing'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags: { cancel, detach, 'dry-run': dryRun, format }, args: [ref = ''] }) {
    const { api, stdout } = context;
    const path = `/skein/services/${encodeURIComponent(ref)}/rebalance`;
    const say = (line: string) => format === undefined && stdout.write(`${line}\n`);
    if (cancel) {
      if (dryRun) {
        throw new UsageError('--cancel conflicts with --dry-run');
      }
      await api.delete(path);
      say(ref);
      return 0;
    }
    const [{ ID: id, Spec: spec }, hostOf] = await Promise.all([
      api.get<Service>(`/services/${encodeURIComponent(ref)}`),
      hostNames(context),
    ]);
    const { Moves: moves } = await api.post<Rebalance>(path, { query: { dryRun } });
    if (moves.length === 0) {
      say(`${spec.Name} is balanced: nothing to move`);
      return 0;
    }
    const rows = moves.map((move) => ({
      ID: move.TaskID,
      Name: `${spec.Name}.${move.Slot}`,
      From: hostOf(move.FromNodeID),
      To: hostOf(move.ToNodeID),
    }));
    printList(stdout, COLUMNS, { format, quiet: false }, rows);
    if (dryRun || detach) {
      return 0;
    }
    const slots = moves.map(({ Slot }) => ({ ServiceID: id, Slot }));
    const last = await followMoves(context, format !== undefined, async () => {
      const { Rebalance: status } = await api.get<{ readonly Rebalance?: Rebalance }>(`/services/${id}`);
      const stateOf = moveStates(await tasksInSlots(context, slots), hostOf);
      const states = rows.map((row) => [row.Name, stateOf(row.ID)] as const);
      return { states, isOver: status === undefined || status.EndedAt !== undefined, error: status?.Err };
    });
    if (last?.error !== undefined) {
      throw new CliError(`rebalance stopped: ${last.error}`);
    }
    return 0;
  },
});

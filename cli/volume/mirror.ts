// skein volume mirror: asks the leader to make, grow, move or end the mirror of a volume, and follows the operation.
import type { MirrorAnswerJson } from '../../shared/api/mirrors.ts';
import { MIRROR_SIZE_RULE, parseMirrorSize } from '../../shared/api/mirror_size.ts';
import { defineCommand } from '../command.ts';
import { confirm } from '../confirm.ts';
import type { Context, Output } from '../context.ts';
import { CliError, UsageError } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { followOperation } from '../operation/follow_operation.ts';
import { resultText } from '../operation/result.ts';
import { SILENT } from '../stack/model.ts';

/** A log gets a line of the copy at most so often. */
const LOG_GAP_MS = 10_000;

export const command = defineCommand({
  usage: 'volume mirror [OPTIONS] VOLUME',
  summary: 'Keep a copy of every write on a second node',
  examples: [
    ['volume mirror --size 20g shop_data', 'make a mirror, or grow it'],
    ['volume mirror --node h3 shop_data', 'keep the copy on another node'],
    ['volume mirror shop_data', 'bring the rest of its group onto the mirror'],
    ['volume mirror --off shop_data', 'make it a plain folder again'],
  ],
  flags: {
    detach: toggle('Exit immediately instead of waiting for the copy', 'd'),
    force: toggle('With --off: give up a mirror whose home does not answer'),
    from: text('Choose one of several homes'),
    node: text('Keep the copy on this node'),
    off: toggle('End the mirror'),
    quiet: toggle('Suppress progress output', 'q'),
    size: text('Size of the mirrored disk, such as 20g'),
  },
  args: { min: 1, max: 1 },
  async run(context, { flags, args: [name = ''] }) {
    const sizeBytes = flags.size === undefined ? 0 : parseMirrorSize(flags.size);
    if (sizeBytes === undefined) {
      throw new UsageError(`invalid --size ${printable(flags.size ?? '')}: ${MIRROR_SIZE_RULE}`);
    }
    if (flags.off ? sizeBytes !== 0 || flags.node !== undefined : flags.force) {
      throw new UsageError('--off takes no --size and no --node, and only --off takes --force');
    }
    if (flags.force && context.stdin.isTTY === true && !(await confirm(context, abandonText(name)))) {
      throw new CliError('the mirror stays');
    }
    const { OperationID, Notes } = await context.api.post<MirrorAnswerJson>('/skein/mirrors', {
      body: {
        Name: name,
        From: flags.from,
        SizeBytes: sizeBytes,
        Node: flags.node,
        Off: flags.off,
        Force: flags.force,
      },
    });
    for (const note of Notes) {
      context.stdout.write(`${printable(note)}\n`);
    }
    if (OperationID !== '' && flags.detach) {
      context.stdout.write(`${OperationID}\n`);
    } else if (OperationID !== '') {
      await follow(context, OperationID, flags.quiet ? SILENT : context.stdout);
    }
    return 0;
  },
});

function abandonText(name: string): string {
  return `This gives up both copies of ${printable(name)} and of the other volumes of its mirror. Their services cannot use them again. The nodes set the files aside.`;
}

async function follow(context: Context, id: string, progress: Output): Promise<void> {
  const ended = await followOperation(context, id, { progress, notes: context.stderr, logGapMs: LOG_GAP_MS });
  if (ended.State !== 'done') {
    throw new CliError(resultText(ended));
  }
  progress.write(`${resultText(ended)}\n`);
}

// skein volume rm
import { ApiError, type Client } from '../client/client.ts';
import { type DataCopy, mirrorCopies } from '../client/cluster_data.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { forEach } from '../each.ts';
import { CliError } from '../errors.ts';
import { toggle } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { copiesNamed, elsewhere, isNotFound, NODE_FLAG, onNode } from './place.ts';

export const command = defineCommand({
  usage: 'volume rm [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Remove one or more volumes',
  aliases: ['volume rm', 'volume remove'],
  examples: [
    ['volume rm data', 'remove a volume that no container has, with its files'],
    ['volume rm --node h2 data', 'remove the copy that a move has left on h2'],
  ],
  flags: { force: toggle('Force the removal of one or more volumes', 'f'), node: NODE_FLAG },
  args: { min: 1 },
  run: (context, { flags, args }) =>
    forEach(args, async (name) => {
      const { force, node } = flags;
      // With `force` the daemon would not say that it lacks the volume.
      await remove(context.api, name, node, force && node !== undefined).catch(async (error: unknown) => {
        // A plugin that is away: `force` drops the node's record.
        if (force && isOfPlugin(error)) {
          return remove(context.api, name, node, true);
        }
        if (node !== undefined && isNotFound(error)) {
          await refuseMirror(context.api, name, node);
        }
        if (node !== undefined || !isNotFound(error) || isOfPlugin(error)) {
          throw error;
        }
        const copies = await copiesNamed(context.api, name);
        if (copies.length === 0 && !force) {
          throw error;
        }
        return removeElsewhere(context, name, copies, force);
      });
      context.stdout.write(`${name}\n`);
    }),
});

/** The list of the cluster's data shows it, but the node has no such volume. */
async function refuseMirror(api: Client, name: string, node: string): Promise<void> {
  const copy = (await mirrorCopies(api, node)).find(({ Name }) => Name === name);
  if (copy !== undefined) {
    throw new CliError(
      printable(
        `${copy.Hostname} keeps the mirror of volume ${name}: choose another node with \`skein volume mirror --node NODE ${name}\`, or end the mirror with \`skein volume mirror --off ${name}\``,
      ),
    );
  }
}

function isOfPlugin(error: unknown): boolean {
  return error instanceof ApiError && /^(?:plugin-|volume-driver-)/.test(error.code ?? '');
}

function remove(api: Client, name: string, node: string | undefined, force: boolean): Promise<unknown> {
  return onNode(node, (base, query) =>
    api.delete(`${base}/${encodeURIComponent(name)}`, { query: { ...query, force } }),
  );
}

/** Never a home, because a command that is typed twice would delete first a left copy, and then the data. */
async function removeElsewhere(
  { api, stderr }: Context,
  name: string,
  copies: readonly DataCopy[],
  force: boolean,
): Promise<void> {
  const [only, other] = copies;
  if (only === undefined) {
    return;
  }
  if (other === undefined && only.State !== 'home' && only.State !== 'planned' && only.Users.length === 0) {
    await remove(api, name, only.NodeID, force);
    stderr.write(`volume ${printable(name)} was on ${printable(only.Hostname)}\n`);
  } else if (force) {
    stderr.write(`${elsewhere(name, copies).message}\n`);
  } else {
    throw elsewhere(name, copies);
  }
}

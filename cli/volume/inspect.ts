// skein volume inspect
import { VOLUME } from '../client/omitted.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { text } from '../flags/flag.ts';
import { printable } from '../format/cells.ts';
import { inspect } from '../format/inspect.ts';
import { copiesNamed, elsewhere, isNotFound, NODE_FLAG, onNode } from './place.ts';

export const command = defineCommand({
  usage: 'volume inspect [OPTIONS] VOLUME [VOLUME...]',
  summary: 'Display detailed information on one or more volumes',
  examples: [["volume inspect --format '{{.Mountpoint}}' data", 'show where its files are on this node']],
  flags: { format: text('Format output using a custom template: json or TEMPLATE', 'f'), node: NODE_FLAG },
  args: { min: 1 },
  run: (context, { flags, args }) =>
    inspect(context.stdout, args, flags.format, (name) => find(context, name, flags.node), VOLUME),
});

/** If this node lacks the volume, its home answers, or the only node that has it. */
async function find({ api, stderr }: Context, name: string, node: string | undefined): Promise<unknown> {
  const get = (where: string | undefined) =>
    onNode(where, (base, query) => api.get(`${base}/${encodeURIComponent(name)}`, { query }));
  try {
    return await get(node);
  } catch (error) {
    const copies = node === undefined && isNotFound(error) ? await copiesNamed(api, name) : [];
    const homes = copies.filter(({ State }) => State === 'home');
    const [copy, other] = homes.length > 0 ? homes : copies;
    if (copy === undefined) {
      throw error;
    }
    if (other !== undefined) {
      throw elsewhere(name, copies);
    }
    stderr.write(`volume ${printable(name)} is on ${printable(copy.Hostname)}\n`);
    return get(copy.NodeID);
  }
}

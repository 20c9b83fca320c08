// skein context ls: reads only this machine's files, so it answers also when no cluster does.
import { contextName, DEFAULT_HOST } from '../client/host.ts';
import { defineCommand } from '../command.ts';
import { messageOf } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import { ContextStore, DEFAULT_CONTEXT, type StoredContext } from './store.ts';

const COLUMNS = {
  headers: { Name: 'NAME', Current: 'CURRENT', Addresses: 'ADDRESSES', ClusterID: 'CLUSTER ID' },
  table: ['Name', 'Addresses'],
  quiet: 'Name',
};

export const command = defineCommand({
  usage: 'context ls [OPTIONS]',
  summary: 'List contexts',
  aliases: ['context ls', 'context list'],
  examples: [['context ls', 'a star marks the one in use']],
  flags: {
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    quiet: toggle('Only show context names', 'q'),
  },
  args: { min: 0, max: 0 },
  async run({ api: { endpoint }, env, stdout, stderr }, { flags }) {
    const store = new ContextStore(env);
    const read = (name: string): StoredContext => {
      if (name === DEFAULT_CONTEXT) {
        return { Addresses: [endpoint.kind === 'context' ? DEFAULT_HOST : endpoint.address] };
      }
      try {
        return store.read(name);
      } catch (error) {
        stderr.write(`Warning: ${messageOf(error)}\n`);
        return { Addresses: [] };
      }
    };
    const current = contextName(endpoint);
    const hasStar = !flags.quiet && (flags.format ?? 'table') === 'table';
    const rows = [...new Set([DEFAULT_CONTEXT, ...store.names(), current])].map((name) => {
      const { Addresses, ClusterID = '' } = read(name);
      const Current = name === current;
      return {
        Name: Current && hasStar ? `${name} *` : name,
        Current,
        Addresses: Addresses.join(' '),
        ClusterID,
      };
    });
    printList(stdout, COLUMNS, flags, rows);
    return 0;
  },
});

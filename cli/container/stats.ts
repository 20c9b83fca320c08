// skein stats: what containers use, once or on and on.
import type { Client } from '../client/client.ts';
import { jsonLines } from '../client/json_lines.ts';
import { defineCommand } from '../command.ts';
import { EXIT_INTERRUPTED } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { printList } from '../format/list.ts';
import type { ListedContainer } from './lists/container_row.ts';
import { containerPath } from './copy/container_path.ts';
import { type Stats, statsRow } from './lists/stats_row.ts';

const COLUMNS = {
  headers: {
    Container: 'CONTAINER',
    ID: 'CONTAINER ID',
    Name: 'NAME',
    CPUPerc: 'CPU %',
    MemUsage: 'MEM USAGE / LIMIT',
    MemPerc: 'MEM %',
    NetIO: 'NET I/O',
    BlockIO: 'BLOCK I/O',
    PIDs: 'PIDS',
  },
  table: ['ID', 'Name', 'CPUPerc', 'MemUsage', 'MemPerc', 'NetIO', 'BlockIO', 'PIDs'],
  quiet: 'ID',
};
const PERIOD_MS = 1_000;
/** Clears the terminal, and goes to its first line. */
const CLEAR = '\u001b[2J\u001b[H';

export const command = defineCommand({
  usage: 'container stats [OPTIONS] [CONTAINER...]',
  summary: 'Display a live stream of container(s) resource usage statistics',
  aliases: ['container stats', 'stats'],
  examples: [
    ['stats', 'watch all containers that run on this node'],
    ['stats --no-stream web', 'print the figures of one container once'],
  ],
  flags: {
    all: toggle('Show all containers (default shows just running)', 'a'),
    format: text('Format output using a custom template: table, json, "table TEMPLATE" or TEMPLATE'),
    'no-stream': toggle('Disable streaming stats and only pull the first result'),
    'no-trunc': toggle('Do not truncate output'),
  },
  args: { min: 0 },
  async run({ api, stdout, sleep, interrupt }, { flags, args }) {
    const names = args.length > 0 ? async () => args : () => listedNames(api, flags.all);
    const show = (latest: ReadonlyMap<string, Stats>): void =>
      printList(
        stdout,
        COLUMNS,
        { format: flags.format, quiet: false },
        [...latest].map(([name, stats]) => statsRow(name, stats, flags['no-trunc'])),
      );
    const once = async (name: string) =>
      [name, await api.get<Stats>(containerPath(name, 'stats'), { query: { stream: '0' } })] as const;
    const first = new Map(await Promise.all((await names()).map(once)));
    if (flags['no-stream']) {
      show(first);
      return 0;
    }
    const signal = interrupt.signal();
    const watched = new Watched(api, signal, first);
    while (!signal.aborted) {
      stdout.write(Buffer.from(CLEAR));
      show(watched.latest);
      await sleep(PERIOD_MS, signal);
      if (args.length > 0 && watched.failure !== undefined && !signal.aborted) {
        throw watched.failure;
      }
      watched.follow(await names());
    }
    return EXIT_INTERRUPTED;
  },
});

async function listedNames(api: Client, all: boolean): Promise<readonly string[]> {
  const containers = await api.get<readonly ListedContainer[]>('/containers/json', { query: { all } });
  return containers.map(({ Id }) => Id);
}

/** The latest figures of each container. The daemon sends them every second. */
class Watched {
  readonly latest: Map<string, Stats>;
  /** Why the figures of a container stopped coming. */
  failure: unknown;
  private readonly api: Client;
  private readonly signal: AbortSignal;
  private readonly followed = new Set<string>();

  constructor(api: Client, signal: AbortSignal, first: ReadonlyMap<string, Stats>) {
    this.api = api;
    this.signal = signal;
    this.latest = new Map(first);
    this.follow([...first.keys()]);
  }

  follow(names: readonly string[]): void {
    for (const gone of [...this.latest.keys()].filter((name) => !names.includes(name))) {
      this.latest.delete(gone);
    }
    for (const name of names.filter((one) => !this.followed.has(one))) {
      this.followed.add(name);
      this.read(name).catch((error: unknown) => {
        this.failure ??= error;
        this.latest.delete(name);
        this.followed.delete(name);
      });
    }
  }

  private async read(name: string): Promise<void> {
    const options = { signal: this.signal, endless: true };
    for await (const stats of jsonLines<Stats>(
      await this.api.stream('GET', containerPath(name, 'stats'), options),
    )) {
      this.latest.set(name, stats);
    }
    this.latest.delete(name);
  }
}

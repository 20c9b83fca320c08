// skein logs: what a container has written.
import { ApiError, type Client } from '../client/client.ts';
import { defineCommand } from '../command.ts';
import { CliError, EXIT_INTERRUPTED } from '../errors.ts';
import { text, toggle } from '../flags/flag.ts';
import { parseTime } from '../opts/time.ts';
import { writePaced } from '../paced_write.ts';
import { demultiplex } from '../service/frames.ts';
import { containerPath } from './copy/container_path.ts';
import type { InspectedContainer } from './inspected.ts';

export const command = defineCommand({
  usage: 'container logs [OPTIONS] CONTAINER',
  summary: 'Fetch the logs of a container',
  aliases: ['container logs', 'logs'],
  examples: [['logs --tail 20 -f web', 'follow, beginning with the last twenty lines']],
  flags: {
    details: toggle('Show extra details provided to logs'),
    follow: toggle('Follow log output', 'f'),
    since: text(
      'Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative (e.g. "42m" for 42 minutes)',
    ),
    tail: text('Number of lines to show from the end of the logs (default "all")', 'n'),
    timestamps: toggle('Show timestamps', 't'),
    until: text(
      'Show logs before a timestamp (e.g. "2013-01-02T13:23:37Z") or relative (e.g. "42m" for 42 minutes)',
    ),
  },
  args: { min: 1, max: 1 },
  async run({ api, stdout, stderr, now, interrupt }, { flags, args: [name = ''] }) {
    const { Config } = await inspect(api, name);
    const signal = interrupt.signal();
    const time = (value: string | undefined) => value && parseTime(value, now());
    try {
      const { details, follow, timestamps, tail, since, until } = flags;
      const body = await api.stream('GET', containerPath(name, 'logs'), {
        query: {
          stdout: true,
          stderr: true,
          details,
          follow,
          timestamps,
          tail,
          since: time(since),
          until: time(until),
        },
        signal,
        endless: true,
      });
      if (Config?.Tty === true) {
        for await (const chunk of body) {
          await writePaced(stdout, chunk, signal);
        }
        return 0;
      }
      for await (const { stream, data } of demultiplex(body)) {
        await writePaced(stream === 'stderr' ? stderr : stdout, data, signal);
      }
      return 0;
    } catch (error) {
      if (signal.aborted) {
        return EXIT_INTERRUPTED;
      }
      throw error;
    }
  },
});

/** If the name is that of a service, the error names the command for it. */
async function inspect(api: Client, name: string): Promise<InspectedContainer> {
  try {
    return await api.get<InspectedContainer>(containerPath(name, 'json'));
  } catch (error) {
    if (error instanceof ApiError && error.status === 404 && (await isService(api, name))) {
      throw new CliError(`${error.message}\n${name} is a service: use 'skein service logs ${name}'`);
    }
    throw error;
  }
}

/** False also on a worker, which cannot know. */
function isService(api: Client, name: string): Promise<boolean> {
  return api.get(`/services/${encodeURIComponent(name)}`).then(
    () => true,
    () => false,
  );
}

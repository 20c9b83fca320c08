// Does the same work on many hosts, and puts each host's name before its error.
import { eachOf } from '../../shared/async/each_of.ts';
import { CliError, messageOf } from '../errors.ts';

/** More uploads at once would only share the same line. */
const HOSTS_AT_ONCE = 8;

interface Named {
  readonly name: string;
}

export async function onHost<T>({ name }: Named, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new CliError(`${name}: ${messageOf(error)}`, { cause: error });
  }
}

/** A failure does not stop the others. @throws CliError that names all failures */
export async function onEach<H extends Named, T>(
  hosts: readonly H[],
  work: (host: H) => Promise<T>,
  atOnce = HOSTS_AT_ONCE,
): Promise<readonly T[]> {
  const results: T[] = [];
  const failures: string[] = [];
  await eachOf(hosts.entries(), atOnce, new AbortController().signal, async ([at, host]) => {
    try {
      results[at] = await onHost(host, () => work(host));
    } catch (error) {
      failures.push(messageOf(error));
    }
  });
  if (failures.length > 0) {
    throw new CliError(failures.sort().join('\n'));
  }
  return results;
}

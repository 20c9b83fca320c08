// Nodes find logs by a service's name. This leaves out the lines of a removed service whose name a new one has taken,
// because a script would take the last run's "passed" for that of this run. Pure.
import { type LoggedTask, type LogRecord, linesOf, recordsOf } from '../../../shared/api/log_search.ts';
import type { Id } from '../../../shared/model/meta.ts';

/** A job may have had its name thousands of times. The last ones are named. */
const MAX_NAMED = 5;

/**
 * @param present the ids of the services that exist, by name
 * @param isSearch somebody who searches must learn that more lines were found, and how to get them
 */
export async function* withoutFormerServices(
  records: AsyncIterable<LogRecord>,
  present: ReadonlyMap<string, Id>,
  isSearch: boolean,
): AsyncGenerator<LogRecord, void, undefined> {
  // While a deploy hands a domain over, its requests are logged under the service's id with an ending.
  const isFormer = ({ ServiceName, ServiceID }: LoggedTask) =>
    !ServiceID.startsWith(present.get(ServiceName) ?? '');
  const former = new Map<Id, string>();
  for await (const record of records) {
    const tasks = record.Tasks?.filter(isFormer) ?? [];
    for (const { ServiceID, ServiceName } of tasks) {
      former.set(ServiceID, ServiceName);
    }
    yield* tasks.length === 0 ? [record] : recordsOf(linesOf(record).filter(({ Task }) => !isFormer(Task)));
  }
  for (const [id, name] of isSearch ? [...former].slice(-MAX_NAMED) : []) {
    yield {
      Warning: `a removed service named ${name} has such lines too: see \`skein service logs ${id}\`, with the same flags`,
    };
  }
}

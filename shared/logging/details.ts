// Checks the details that a node sends with a log line, such as labels. The managers know who wrote the line, so a node may
// not say it. Pure.

/** The Engine API's names for the source of a line. Clients take the last value of each. */
const SOURCES: ReadonlySet<string> = new Set(
  ['node', 'service', 'task'].map((noun) => `com.docker.swarm.${noun}.id`),
);
/** Characters. Labels and variables that users want before each line are short. */
const MAX_LENGTH = 4_096;
/** Escaped as in a URL, so that no value can contain a separator. */
const PAIRS = /^(?:[\w.~%+-]+=[\w.~%+-]*)(?:,[\w.~%+-]+=[\w.~%+-]*)*$/;

/** Returns `key=value,…` without the names of the source; empty when the text is malformed or too long. */
export function checkedDetails(details: string): string {
  return details.length > MAX_LENGTH || !PAIRS.test(details)
    ? ''
    : details
        .split(',')
        .filter((pair) => !SOURCES.has(decoded(pair.slice(0, pair.indexOf('=')))))
        .join(',');
}

function decoded(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

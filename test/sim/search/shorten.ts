// Finds fewer faults that still break the same rule. It drops halves, then smaller parts, then single faults
// (Zeller's delta debugging).

const MAX_RUNS = 300;

/** @param stillBreaks runs the history with these faults only */
export async function shorten<T>(
  all: readonly T[],
  stillBreaks: (faults: readonly T[]) => Promise<boolean>,
): Promise<{ readonly faults: readonly T[]; readonly runs: number }> {
  let faults = all;
  let runs = 0;
  const breaks = (candidate: readonly T[]): Promise<boolean> => {
    runs += 1;
    return stillBreaks(candidate);
  };
  for (let size = Math.ceil(faults.length / 2); size >= 1 && runs < MAX_RUNS;) {
    let dropped = false;
    for (let at = 0; at < faults.length && runs < MAX_RUNS;) {
      const candidate = [...faults.slice(0, at), ...faults.slice(at + size)];
      if (await breaks(candidate)) {
        faults = candidate;
        dropped = true;
      } else {
        at += size;
      }
    }
    if (!dropped && size === 1) {
      break;
    }
    size = dropped && size === 1 ? 1 : Math.floor(size / 2);
  }
  return { faults, runs };
}

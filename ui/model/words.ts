// Numbers, times and command lines as people read them. Pure.

export function count(amount: number, noun: string): string {
  return `${amount.toLocaleString('en')} ${noun}${amount === 1 ? '' : 's'}`;
}

export function bytes(amount: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, amount)) / 10));
  const value = amount / 1024 ** power;
  return `${Number(value.toFixed(value < 10 ? 1 : 0))} ${units[power]}`;
}

export function cores(nanoCpus: number): string {
  return count(Number((nanoCpus / 1e9).toFixed(nanoCpus < 1e10 ? 2 : 0)), 'core');
}

/** From `0%` to `100%`. */
export function share(part: number, whole: number, digits = 0): string {
  return `${(whole > 0 ? Math.min(100, Math.max(0, (100 * part) / whole)) : 0).toFixed(digits)}%`;
}

export function span(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const hours = Math.floor(seconds / 3600);
  if (hours === 0) {
    return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
  }
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

/** `15:04:05`, in the browser's zone. */
export function timeOfDay(time: number | string): string {
  return new Date(time).toTimeString().slice(0, 8);
}

/** `15:04` within an hour or two, and `Jan 2 15:04` within a longer span. */
export function timeIn(spanMs: number, time: number): string {
  const clock = timeOfDay(time).slice(0, 5);
  return spanMs <= 2 * 3_600_000
    ? clock
    : `${new Date(time).toDateString().slice(4, 10).replace(' 0', ' ')} ${clock}`;
}

export function contains(text: string, wanted: string): boolean {
  return text.toLowerCase().includes(wanted.toLowerCase());
}

/** The name, unless a shell or the command could misread it. Nodes choose their own names, and two may share one. */
export function reference(
  object: { readonly ID: string; readonly Name: string },
  all: Iterable<{ readonly Name: string }>,
): string {
  const isUnique = [...all].filter(({ Name }) => Name === object.Name).length === 1;
  return isUnique && /^\w[\w.-]*$/.test(object.Name) ? object.Name : object.ID;
}

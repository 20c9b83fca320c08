// Names a number in the metrics of a service, in a small part of Prometheus's language. Pure.

export interface MetricQuery {
  /**
   * `sum`: a gauge of which each replica has its share. `rate`: the growth of a counter per second. `max`: a gauge that
   * every replica reports whole, such as the length of a shared queue.
   */
  readonly kind: 'sum' | 'rate' | 'max';
  readonly name: string;
  /** Series must have these labels. Each is `name="value"`, with the escapes of the text format. */
  readonly labels: readonly string[];
}

const NAME = /^[a-z_:][\w:]*/i;

/** `jobs_waiting`, `rate(http_requests_total)`, `max(queue_length{queue="mail"})`. Undefined for anything else. */
export function parseQuery(text: string): MetricQuery | undefined {
  const [, word, inner = text] = /^(rate|max)\((.*)\)$/.exec(text) ?? [];
  const series = parseSeries(inner);
  return series?.rest === ''
    ? { kind: word === 'rate' || word === 'max' ? word : 'sum', name: series.name, labels: series.labels }
    : undefined;
}

/** Reads `name{label="value",…}` at the start of a text. */
export function parseSeries(
  text: string,
): (Omit<MetricQuery, 'kind'> & { readonly rest: string }) | undefined {
  const [name] = NAME.exec(text) ?? [];
  if (name === undefined) {
    return undefined;
  }
  const after = text.slice(name.length).trimStart();
  if (!after.startsWith('{')) {
    return { name, labels: [], rest: after };
  }
  const pairs = [...after.slice(1).matchAll(/\s*(\w+)\s*=\s*("(?:[^"\\]|\\.)*")\s*,?/gy)];
  const end = after.slice(pairs.reduce((length, [pair]) => length + pair.length, 1)).trimStart();
  return end.startsWith('}')
    ? { name, labels: pairs.map(([, label, value]) => `${label}=${value}`), rest: end.slice(1).trimStart() }
    : undefined;
}

// Prints a search of access logs: as lines, as JSON, or as a summary with percentiles.
import { readRules } from '../../shared/api/domain_rule_labels.ts';
import type { FoundLine } from '../../shared/api/log_search.ts';
import { hasLatency, type LoggedRequest, parseRequest } from '../../shared/api/request_line.ts';
import type { Service } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { oneLine } from '../format/controls.ts';
import { alignColumns } from '../format/table.ts';
import type { LogFlags } from './log_flags.ts';
import { domainsOf } from './spec/domains.ts';

const HEADERS = ['SERVICE', 'REQUESTS', '4XX', '5XX', 'P50', 'P95', 'P99', 'MAX'];
/** Up to the milliseconds. */
const TIME_LENGTH = 23;

/** @throws UsageError */
export function checkRequestFlags({ requests, summary, format, follow, details }: LogFlags): void {
  if (!requests && (summary || format !== undefined)) {
    throw new UsageError(`${summary ? '--summary' : '--format'} is for the access log: add --requests`);
  }
  if (format !== undefined && format !== 'json') {
    throw new UsageError(`invalid --format "${format}": requests are printed as text, or as json`);
  }
  if (summary && follow) {
    throw new UsageError('a summary needs an end: leave out --follow, and choose the time by --since');
  }
  if (requests && details) {
    throw new UsageError('requests have no details: leave out --details, or use --format json');
  }
}

/** A line for standard error, or nothing. Older requests may still be there. */
export function whyNoRequests({ Spec }: Service): string {
  if (domainsOf(Spec).length === 0) {
    return `${Spec.Name} has no domain, so no new request is logged.\n`;
  }
  return readRules(Spec.Labels ?? {}, Spec.TaskTemplate.ContainerSpec.Labels).rules.isLogged
    ? ''
    : `${Spec.Name} has the label skein.domain.log=false, so no new request is logged.\n`;
}

export class RequestPrinter {
  private readonly flags: LogFlags;
  /** By the service's name. */
  private readonly tallies = new Map<string, Tally>();

  constructor(flags: LogFlags) {
    this.flags = flags;
  }

  /** @returns the text to print now */
  take(lines: readonly FoundLine[]): string {
    if (!this.flags.summary) {
      return lines.map((line) => `${oneLine(this.textOf(line))}\n`).join('');
    }
    for (const { Task, Text } of lines) {
      const request = parseRequest(Text);
      const tally = this.tallies.getOrInsert(Task.ServiceName, new Tally());
      if (request !== undefined) {
        tally.add(request);
      }
    }
    return '';
  }

  /** @returns the text to print last */
  end(): string {
    const summaries = [...this.tallies]
      .sort(([one], [other]) => one.localeCompare(other))
      .map(([Service, tally]) => ({ Service, ...tally.summary() }));
    if (!this.flags.summary || this.flags.format === 'json') {
      return summaries.map((summary) => `${JSON.stringify(summary)}\n`).join('');
    }
    const rows = summaries.map((one) => [
      oneLine(one.Service),
      one.Requests,
      one.ClientErrors,
      one.ServerErrors,
      ...[one.P50Ms, one.P95Ms, one.P99Ms, one.MaxMs].map((ms) => (ms === null ? '-' : `${ms}ms`)),
    ]);
    return alignColumns([HEADERS, ...rows].map((cells) => cells.join('\t')));
  }

  private textOf({ Time, Task, Text }: FoundLine): string {
    const { format, raw, timestamps } = this.flags;
    if (format === 'json') {
      const fields = parseRequest(Text) ?? { Damaged: Text };
      return JSON.stringify({ Time, Service: Task.ServiceName, Node: Task.NodeName, ...fields });
    }
    if (raw) {
      return timestamps ? `${Time} ${Text}` : Text;
    }
    const source = this.flags['no-resolve']
      ? `${Task.ServiceID}@${Task.NodeID}`
      : `${Task.ServiceName}@${Task.NodeName}`;
    return `${timestamps ? Time : `${Time.slice(0, TIME_LENGTH)}Z`} ${source} | ${Text}`;
  }
}

class Tally {
  private readonly counts = { Requests: 0, ClientErrors: 0, ServerErrors: 0 };
  /** How many requests took each number of milliseconds. So millions of requests take little memory. */
  private readonly durations = new Map<number, number>();

  add(request: LoggedRequest): void {
    const { Status, DurationMs } = request;
    this.counts.Requests += 1;
    this.counts.ClientErrors += Number(Status >= 400 && Status < 500);
    this.counts.ServerErrors += Number(Status >= 500);
    if (hasLatency(request)) {
      this.durations.set(DurationMs, (this.durations.get(DurationMs) ?? 0) + 1);
    }
  }

  summary() {
    const sorted = [...this.durations].sort(([one], [other]) => one - other);
    const total = sorted.reduce((sum, [, count]) => sum + count, 0);
    /** The shortest duration that this share of the requests did not exceed. */
    const percentile = (percent: number): number | null => {
      let passed = 0;
      for (const [ms, count] of sorted) {
        passed += count;
        if (100 * passed >= percent * total) {
          return ms;
        }
      }
      return null;
    };
    return {
      ...this.counts,
      P50Ms: percentile(50),
      P95Ms: percentile(95),
      P99Ms: percentile(99),
      MaxMs: percentile(100),
    };
  }
}

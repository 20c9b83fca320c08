// A node for tests of access logs: real files, without a proxy. The services web and api belong to the stack shop.
import { onTestFinished } from 'vitest';
import { linesOf } from '../../../shared/api/log_search.ts';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { formatTime } from '../../runtime/logs/cri_log.ts';
import type { LogQuery } from '../node_search.ts';
import { RequestFiles } from '../request_files.ts';
import { searchRequests } from '../request_search.ts';
import { ALL, HOUR_AGO, NodeBed } from './node_bed.ts';

export const WEB = 'web'.padEnd(25, '0');
export const API = 'api'.padEnd(25, '0');

export class RequestBed {
  readonly node = new NodeBed();
  files = this.newFiles();

  static async start(): Promise<RequestBed> {
    const bed = new RequestBed();
    onTestFinished(() => bed.files.stop());
    bed.node.otherLabel = (id) => bed.files.labelOf(id);
    await bed.files.start();
    const named = (serviceId: string) => ({ serviceId, serviceName: serviceId.slice(0, 3), stack: 'shop' });
    bed.files.name(new Map([WEB, API].map((id) => [id, named(id)])));
    return bed;
  }

  /** Follows `files.stop`. The new part has no plan. */
  async restart(): Promise<void> {
    this.files = this.newFiles();
    await this.files.start();
  }

  timeOf(second: number): number {
    return HOUR_AGO + 1000 * second;
  }

  add(serviceId: string, second: number, text: string): void {
    this.files.add(serviceId, formatTime({ timestamp: this.timeOf(second), nanos: 0 }), text);
  }

  search(query: Partial<LogQuery>, signal = new AbortController().signal) {
    const dependencies = { clock: systemClock, kept: this.node.kept, requests: this.files };
    return searchRequests(dependencies, { ...ALL, ...query }, signal);
  }

  /** The texts of the lines, and the warnings. */
  async texts(query: Partial<LogQuery> = {}): Promise<readonly string[]> {
    const texts: string[] = [];
    for await (const record of this.search(query)) {
      if (!('Services' in record)) {
        texts.push(...(record.Warning ? [record.Warning] : linesOf(record).map(({ Text }) => Text)));
      }
    }
    return texts;
  }

  private newFiles(): RequestFiles {
    return new RequestFiles({ clock: systemClock, log: silentLogger, kept: this.node.kept }, this.node);
  }
}

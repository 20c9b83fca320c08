// Keeps this manager's lines of the audit. Each day, source and outcome has a file with a limit of its own, so that no client
// can push out the lines of another, and no flood of refusals can hide a change.
import { appendFile, mkdir, readdir, readFile, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { AUDIT_DAYS, type AuditLine } from '../../shared/api/audit.ts';
import { PendingWork } from '../../shared/async/pending_work.ts';
import { inSlices, mapped } from '../../shared/async/slices.ts';
import { endsWithin } from '../../shared/async/time_limit.ts';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import type { Clock } from '../../shared/clock.ts';
import { errorMessage } from '../../shared/errors.ts';
import { Fields } from '../../shared/json_fields.ts';
import type { Logger } from '../../shared/log.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { type AuditQuestion, answers, newestLines, readAuditLine } from './audit_lines.ts';

const MIB = 1024 * 1024;
/** About 35,000 changes of one source in a day, or 4,000 refusals. */
const MAX_FILE_BYTES = { changes: 8 * MIB, failures: MIB, refusals: MIB };
/** Beyond it, the source that has most loses its oldest day. */
const MAX_BYTES = 256 * MIB;
/** Raft's log matters more. The history leaves the same room. */
const RESERVE_BYTES = 64 * MIB;
/** A question waits for the lines of calls that have just ended. During a flood there are always some. */
const CATCH_UP_MS = 2_000;
const KINDS = { done: 'changes', begun: 'changes', failed: 'failures', refused: 'refusals' } as const;
const FILE_NAME = /^(\d{4}-\d\d-\d\d)\.(changes|failures|refusals)\.([\w.-]+)\.jsonl$/;

export interface AuditFilesOptions {
  readonly directory: string;
  readonly maxBytes?: number;
}

/** Lines that wait for the disk. */
interface Batch {
  readonly lines: string[];
  length: number;
  readonly first: AuditLine;
}

export class AuditFiles {
  private readonly dependencies: { readonly clock: Clock; readonly log: Logger };
  private readonly options: AuditFilesOptions;
  private readonly coming = new PendingWork();
  private readonly writes = new WorkQueue();
  private readonly batches = new Map<string, Batch>();
  /** The size of each file, once the folder was read. */
  private sizes: Map<string, number> | undefined;
  private lastFailure = '';

  constructor(dependencies: { readonly clock: Clock; readonly log: Logger }, options: AuditFilesOptions) {
    this.dependencies = dependencies;
    this.options = options;
  }

  /**
   * @param source whose limits the line counts against. It must be fit for the name of a file
   * @param line must not reject. A question waits for it
   */
  add(source: string, line: Promise<AuditLine>): void {
    void this.coming.add(line.then((ready) => this.enqueue(source, ready)));
  }

  /** Resolves when all lines are written. */
  async settled(): Promise<void> {
    await this.coming.settled();
    await this.writes.settled();
  }

  /** The newest lines that answer the question, oldest first. */
  async read(question: AuditQuestion, signal: AbortSignal): Promise<readonly AuditLine[]> {
    const { clock } = this.dependencies;
    await endsWithin(clock, CATCH_UP_MS, this.settled());
    const names = await this.writes.run(async () => [...(await this.survey()).keys()]);
    let found: readonly AuditLine[] = [];
    for (const name of names.sort().reverse()) {
      const { day, kind } = partsOf(name);
      const oldest = found.length < question.Limit ? question.Since : (found[0]?.Time ?? '');
      if (day < oldest.slice(0, day.length)) {
        break;
      }
      if ((question.Until === '' || day <= question.Until) && (!question.Refused || kind === 'refusals')) {
        const texts = (await this.textOf(name)).split('\n');
        const lines = await inSlices(clock, mapped(texts, parsed), signal);
        const matching = lines.filter((line) => line !== undefined).filter((line) => answers(line, question));
        found = newestLines([...found, ...matching], question.Limit);
      }
    }
    return found;
  }

  private enqueue(source: string, line: AuditLine): void {
    const kind = KINDS[line.Outcome];
    const name = `${line.Time.slice(0, 10)}.${kind}.${source}.jsonl`;
    let batch = this.batches.get(name);
    if (batch === undefined) {
      batch = { lines: [], length: 0, first: line };
      this.batches.set(name, batch);
      this.writes.later(() => this.write(name, kind).catch((error: unknown) => this.fail(error)));
    }
    if (batch.length <= MAX_FILE_BYTES[kind]) {
      const text = written(line);
      batch.lines.push(text);
      batch.length += text.length;
    }
  }

  private async write(name: string, kind: keyof typeof MAX_FILE_BYTES): Promise<void> {
    const batch = this.batches.get(name);
    this.batches.delete(name);
    const sizes = await this.survey();
    let size = sizes.get(name) ?? 0;
    const kept: string[] = [];
    for (const text of batch?.lines ?? []) {
      if (size < MAX_FILE_BYTES[kind]) {
        kept.push(text);
        size += Buffer.byteLength(text);
      }
    }
    if (batch === undefined || kept.length === 0) {
      return;
    }
    if (size >= MAX_FILE_BYTES[kind]) {
      const Detail = `too many ${kind}: the further ones of this day are not kept`;
      kept.push(written({ ...batch.first, Action: 'audit', Object: '', Stack: '', Detail }));
    }
    const { directory } = this.options;
    const { bavail, bsize } = await statfs(directory);
    if (bavail * bsize < RESERVE_BYTES) {
      throw new Error(`the disk of ${directory} is nearly full`);
    }
    await appendFile(join(directory, name), kept.join(''), { mode: 0o600 });
    const isNew = !sizes.has(name);
    const grownMib = Math.floor(size / MIB) - Math.floor((sizes.get(name) ?? 0) / MIB);
    sizes.set(name, size);
    this.lastFailure = '';
    if (isNew || grownMib > 0) {
      await this.prune(sizes);
    }
  }

  private fail(error: unknown): void {
    // A part may be written, or somebody has removed the folder.
    this.sizes = undefined;
    if (this.lastFailure !== errorMessage(error)) {
      this.lastFailure = errorMessage(error);
      this.dependencies.log.error({ error: this.lastFailure }, 'lines of the audit are lost');
    }
  }

  private async survey(): Promise<Map<string, number>> {
    if (this.sizes === undefined) {
      const { directory } = this.options;
      await mkdir(directory, { recursive: true, mode: 0o700 });
      const sizes = new Map<string, number>();
      for (const name of (await readdir(directory)).filter((one) => FILE_NAME.test(one))) {
        sizes.set(name, (await stat(join(directory, name))).size);
      }
      this.sizes = sizes;
    }
    return this.sizes;
  }

  private async prune(sizes: Map<string, number>): Promise<void> {
    for (const name of surplus(sizes, this.options.maxBytes ?? MAX_BYTES)) {
      await rm(join(this.options.directory, name), { force: true });
      sizes.delete(name);
    }
  }

  private textOf(name: string): Promise<string> {
    return readFile(join(this.options.directory, name), 'utf8').catch((error: unknown) => {
      if (hasErrno(error, 'ENOENT')) {
        return '';
      }
      throw error;
    });
  }
}

/** The files to remove. Days are counted, and not compared with the clock, so a wrong clock cannot empty the folder. */
function surplus(sizes: ReadonlyMap<string, number>, maxBytes: number): readonly string[] {
  const removed: string[] = [];
  const days = new Set<string>();
  const sources = new Map<string, { readonly newestFirst: string[]; bytes: number }>();
  let total = 0;
  for (const name of [...sizes.keys()].sort().reverse()) {
    const { day, source } = partsOf(name);
    if (days.add(day).size > AUDIT_DAYS + 1) {
      removed.push(name);
      continue;
    }
    const held = sources.get(source) ?? { newestFirst: [], bytes: 0 };
    sources.set(source, held);
    held.newestFirst.push(name);
    held.bytes += sizes.get(name) ?? 0;
    total += sizes.get(name) ?? 0;
  }
  while (total > maxBytes) {
    const largest = [...sources.values()].reduce((one, other) => (other.bytes > one.bytes ? other : one));
    const name = largest.newestFirst.pop() ?? '';
    largest.bytes -= sizes.get(name) ?? 0;
    total -= sizes.get(name) ?? 0;
    removed.push(name);
  }
  return removed;
}

function partsOf(name: string): Record<'day' | 'kind' | 'source', string> {
  const [, day = '', kind = '', source = ''] = FILE_NAME.exec(name) ?? [];
  return { day, kind, source };
}

/** The line break comes first, so that a line which a crash has cut short does not spoil the next one. */
function written(line: AuditLine): string {
  return `\n${JSON.stringify(line)}`;
}

function parsed(text: string): AuditLine | undefined {
  try {
    return readAuditLine(new Fields(JSON.parse(text), 'AuditLine'));
  } catch {
    return undefined;
  }
}

// The format of the history's files. A file has one hour of figures, or of one kind of moments. A line has the CRC-32 of
// its JSON, a space, and the JSON. It begins and ends with a line break, so damage to one line never reaches the next. Pure.
import { crc32 } from 'node:zlib';
import type { HistoryMoment, HistoryPoint, Level } from '../../../shared/api/history.ts';
import { MOMENT_KINDS } from '../../../shared/api/overview.ts';

const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
/** The names of files have years of four digits. */
const END_OF_TIME = Date.UTC(10_000, 0);
const CHECKSUM_LENGTH = 8;
const FILE_NAME = new RegExp(`^(\\d{4}-\\d\\d-\\d\\dT\\d\\d)\\.(figures|${MOMENT_KINDS.join('|')})$`);

export interface Figure extends HistoryPoint {
  /** `service/NAME` or `node/ID`. */
  readonly Of: string;
}

export type Entry = Figure | HistoryMoment;

export function isFigure(entry: Entry): entry is Figure {
  return 'Of' in entry;
}

/** For example `2027-01-02T14.figures`, in UTC. Names sort by time. */
export function fileOf(entry: Entry): string {
  return `${new Date(entry.Time).toISOString().slice(0, 13)}.${isFigure(entry) ? 'figures' : entry.Kind}`;
}

/** Undefined for any other name. */
export function readFileName(
  name: string,
): { readonly hour: number; readonly hasFigures: boolean } | undefined {
  const [, time, kind] = FILE_NAME.exec(name) ?? [];
  const hour = Date.parse(`${time}:00:00Z`);
  return time === undefined || Number.isNaN(hour) ? undefined : { hour, hasFigures: kind === 'figures' };
}

/**
 * Equal for entries that two managers made of the same thing. Their figures may differ by a sample.
 * Equal failures of a service within a minute count as one, so that a crash loop does not fill the file of its hour.
 */
export function keyOf(entry: Entry): string {
  if (isFigure(entry)) {
    return `${entry.Time} ${entry.Of}`;
  }
  const { Kind, Time, ID, Name, Text } = entry;
  return Kind === 'task' ? `${Math.floor(Time / MINUTE_MS)}m ${ID} ${Text}` : `${Time} ${ID} ${Name} ${Text}`;
}

export function writeLine(entry: Entry): string {
  const json = JSON.stringify(isFigure(entry) ? figureRow(entry) : entry);
  return `\n${checksum(json)} ${json}\n`;
}

/**
 * Skips damaged lines.
 * @param part skips lines without this text, before they are parsed
 */
export function* readLines(text: string, part = ''): Generator<Entry, void, undefined> {
  for (const line of text.split('\n')) {
    const entry = line !== '' && line.includes(part) ? readLine(line) : undefined;
    if (entry !== undefined) {
      yield entry;
    }
  }
}

function checksum(json: string): string {
  return crc32(json).toString(16).padStart(CHECKSUM_LENGTH, '0');
}

function readLine(line: string): Entry | undefined {
  const json = line.slice(CHECKSUM_LENGTH + 1);
  if (!line.startsWith(checksum(json))) {
    return undefined;
  }
  try {
    const value = JSON.parse(json);
    return Array.isArray(value) ? readFigure(value) : readMoment({ ...value });
  } catch {
    return undefined;
  }
}

/** Figures are most of the history, so their lines have no names of fields. */
function figureRow({ Time, Of, Samples, NanoCPUs, MemoryBytes, DiskBytes }: Figure): readonly unknown[] {
  const levels = [NanoCPUs, MemoryBytes, DiskBytes]
    .filter((level) => level !== undefined)
    .map(({ Mean, Peak, Total }) => (Total === undefined ? [Mean, Peak] : [Mean, Peak, Total]));
  return [Time, Of, Samples, ...levels];
}

function readFigure([Time, Of, Samples, ...levels]: readonly unknown[]): Figure | undefined {
  const [NanoCPUs, MemoryBytes, DiskBytes] = levels.map(readLevel);
  if (!isTime(Time) || typeof Of !== 'string' || !isAmount(Samples) || Samples < 1) {
    return undefined;
  }
  return (
    NanoCPUs && MemoryBytes && { Time, Of, Samples, NanoCPUs, MemoryBytes, ...(DiskBytes && { DiskBytes }) }
  );
}

function readLevel(value: unknown): Level | undefined {
  const [Mean, Peak, Total]: readonly unknown[] = Array.isArray(value) ? value : [];
  return isAmount(Mean) && isAmount(Peak) ? { Mean, Peak, ...(isAmount(Total) && { Total }) } : undefined;
}

function readMoment(fields: Readonly<Record<string, unknown>>): HistoryMoment | undefined {
  const { Time, ID, Name, Text, Fault, Deploy, Service, Stack } = fields;
  const Kind = MOMENT_KINDS.find((kind) => kind === fields['Kind']);
  if (!isTime(Time) || Kind === undefined || !isText(ID) || !isText(Name) || !isText(Text)) {
    return undefined;
  }
  return {
    Time,
    Kind,
    ID,
    Name,
    Text,
    Fault: Fault === true,
    ...(Deploy === true && { Deploy }),
    ...(isText(Service) && { Service }),
    ...(isText(Stack) && { Stack }),
  };
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isAmount(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value < 2 ** 80;
}

function isTime(value: unknown): value is number {
  return isAmount(value) && value < END_OF_TIME;
}

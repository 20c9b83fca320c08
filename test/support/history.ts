// Samples of the history's entries.
import type { Figure } from '../../manager/watch/history/lines.ts';
import type { HistoryMoment } from '../../shared/api/history.ts';

export function figure(Time: number, over: Partial<Figure> = {}): Figure {
  return {
    Time,
    Of: 'service/web',
    Samples: 30,
    NanoCPUs: { Mean: 100, Peak: 200 },
    MemoryBytes: { Mean: 1000, Peak: 2000 },
    ...over,
  };
}

export function moment(Time: number, over: Partial<HistoryMoment> = {}): HistoryMoment {
  return {
    Time,
    Kind: 'service',
    ID: 's',
    Name: 'web',
    Text: 'got new settings',
    Fault: false,
    Service: 'web',
    ...over,
  };
}

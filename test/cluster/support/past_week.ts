// Gives a stopped manager the history of a week, which no test can wait for.
import { Archive } from '../../../manager/watch/history/archive.ts';
import { HOUR_MS } from '../../../manager/watch/history/lines.ts';
import { SLOT_MS, startOfStep } from '../../../manager/watch/history/points.ts';
import type { HistoryMoment } from '../../../shared/api/history.ts';
import { systemClock } from '../../../shared/clock.ts';
import { figure, moment } from '../../support/history.ts';
import { type Host, stateOf } from './lab.ts';

const MIB = 2 ** 20;

/**
 * The service `web` and the node follow the time of day. Their figures end an hour ago, and have a gap from 14 to 12 hours ago.
 * @param events each with how many hours ago it happened
 */
export async function writePastWeek(
  host: Host,
  nodeId: string,
  events: readonly (readonly [number, Partial<HistoryMoment>])[],
): Promise<void> {
  const now = startOfStep(Date.now(), SLOT_MS);
  const times = Array.from({ length: 7 * 288 }, (_, at) => now - HOUR_MS - at * SLOT_MS).filter(
    (time) => time < now - 14 * HOUR_MS || time > now - 12 * HOUR_MS,
  );
  const figures = times.flatMap((time) => {
    const load = 2 + Math.sin((time / HOUR_MS / 12) * Math.PI);
    const level = (size: number, peak: number) => ({
      Mean: Math.round(load * size),
      Peak: Math.round(load * size * peak),
    });
    const NanoCPUs = level(1e8, time === now - 6 * HOUR_MS ? 3 : 1.3);
    return [
      figure(time, { NanoCPUs, MemoryBytes: level(50 * MIB, 1.05) }),
      figure(time, {
        Of: `node/${nodeId}`,
        NanoCPUs: { ...NanoCPUs, Total: 2e9 },
        MemoryBytes: { ...level(900 * MIB, 1.05), Total: 4096 * MIB },
        DiskBytes: { Mean: 9000 * MIB, Peak: 9000 * MIB, Total: 40_960 * MIB },
      }),
    ];
  });
  const archive = new Archive({ clock: systemClock }, { directory: `${stateOf(host)}/manager/history` });
  await archive.append([
    ...figures,
    ...events.map(([hours, fields]) => moment(now - hours * HOUR_MS, fields)),
  ]);
}

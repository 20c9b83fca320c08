// Follows the logs of some services, and hands them to the page a few times a second.
import { useEffect, useState } from 'preact/hooks';
import type { LogLine } from '../../shared/api/ui_messages.ts';
import { MAX_LOG_LINES, merged, type NumberedLine } from '../model/log_lines.ts';
import { after } from './clock.ts';
import { follow } from './server.ts';

const GATHER_MS = 150;
const MAX_TAIL_LINES = 500;

export function useLogs(serviceIds: readonly string[], tasks: number) {
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [trouble, setTrouble] = useState('');
  // The daemon sends the tail of each task.
  const [tail] = useState(Math.min(MAX_TAIL_LINES, Math.ceil(MAX_LOG_LINES / tasks)));
  const path = `logs?tail=${tail}${serviceIds.map((id) => `&service=${id}`).join('')}`;
  useEffect(() => {
    let serial = 0;
    let kept: readonly NumberedLine[] = [];
    let gathered: NumberedLine[] = [];
    let cancel: (() => void) | undefined;
    const flush = () => {
      cancel?.();
      kept = merged(kept, gathered);
      gathered = [];
      setLines(kept);
    };
    const stop = follow<LogLine>(path, {
      onMessage(line, isFirst) {
        if (isFirst) {
          kept = [];
        }
        serial += 1;
        const waiting = gathered.push({ ...line, serial });
        if (waiting === 1) {
          cancel = after(GATHER_MS, flush);
        } else if (waiting >= MAX_LOG_LINES) {
          flush();
        }
      },
      onTrouble: setTrouble,
      onOpen: () => setTrouble(''),
    });
    return () => {
      stop();
      cancel?.();
    };
  }, [path]);
  return { lines, trouble };
}

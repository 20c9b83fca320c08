// Follows the logs of some services, and hands them to the page a few times a second.
import { useEffect, useState } from 'preact/hooks';
import type { LogLine, LogsCaughtUp } from '../../shared/api/ui_messages.ts';
import { MAX_LOG_LINES, merged, type NumberedLine } from '../model/log_lines.ts';
import { after } from './clock.ts';
import { follow } from './server.ts';

const GATHER_MS = 150;
const MAX_TAIL_LINES = 500;

/** @param query names the service or stack, the range and the pattern */
export function useLogs(query: string, tasks: number) {
  const [isCaughtUp, setCaughtUp] = useState(false);
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [trouble, setTrouble] = useState('');
  // The daemon sends the tail of each task.
  const [tail] = useState(Math.min(MAX_TAIL_LINES, Math.ceil(MAX_LOG_LINES / tasks)));
  const path = `logs?tail=${tail}&${query}`;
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
    flush();
    setCaughtUp(false);
    const stop = follow<LogLine | LogsCaughtUp>(path, {
      onMessage(line, isFirst) {
        if (isFirst) {
          kept = [];
        }
        if ('isCaughtUp' in line) {
          flush();
          setCaughtUp(true);
          return;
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
  return { lines, trouble, tail, isCaughtUp };
}

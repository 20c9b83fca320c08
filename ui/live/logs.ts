// Follows the logs of some services, and hands them to the page a few times a second.
import { useEffect, useState } from 'preact/hooks';
import type { LogLine, LogsCaughtUp } from '../../shared/api/ui_messages.ts';
import { MAX_LOG_LINES, merged, type NumberedLine } from '../model/log_lines.ts';
import { after } from './clock.ts';
import { follow } from './server.ts';

const GATHER_MS = 150;

/**
 * @param query names the service or stack, the range and the pattern
 * @param tail how many earlier lines of each task the daemon sends
 */
export function useLogs(query: string, tail: number) {
  const [isCaughtUp, setCaughtUp] = useState(false);
  const [lines, setLines] = useState<readonly NumberedLine[]>([]);
  const [trouble, setTrouble] = useState('');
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
  return { lines, trouble, isCaughtUp };
}

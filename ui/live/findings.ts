// Asks for the leader's findings every few seconds, while the tab is visible.
import { useEffect, useState } from 'preact/hooks';
import type { FindingsReading } from '../../shared/api/findings_reading.ts';
import { after } from './clock.ts';
import { call } from './server.ts';
import { useHidden } from './world.ts';

const REST_MS = 3_000;
/** An old list must not go on saying that all is well. */
const PATIENCE_MS = 10_000;

/** Undefined until the first answer. An equal answer keeps its identity, so nothing is drawn again. */
export function useFindings(): FindingsReading | undefined {
  const [reading, setReading] = useState<FindingsReading>();
  const isHidden = useHidden();
  useEffect(() => {
    if (isHidden) {
      return undefined;
    }
    let isCurrent = true;
    let cancel: () => void;
    const show = (next: FindingsReading) =>
      setReading((last) => (JSON.stringify(last) === JSON.stringify(next) ? last : next));
    const ask = async () => {
      cancel = after(PATIENCE_MS, () => show({ Findings: [], Unknown: 'The leader does not answer.' }));
      const answer = await call<FindingsReading>('GET', 'findings').catch((error: Error) => ({
        Findings: [],
        Unknown: error.message,
      }));
      if (isCurrent) {
        cancel();
        show(answer);
        cancel = after(REST_MS, ask);
      }
    };
    void ask();
    return () => {
      isCurrent = false;
      cancel();
    };
  }, [isHidden]);
  return reading;
}

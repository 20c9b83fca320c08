// The page's time. It follows the manager's clock, so that ages are right on a laptop whose clock is not.
import { useEffect, useState } from 'preact/hooks';

let aheadMs = 0;

export function setManagerTime(time: number): void {
  aheadMs = time - Date.now();
}

/** @returns a function that cancels it */
export function after(delayMs: number, callback: () => void): () => void {
  const timer = setTimeout(callback, delayMs);
  return () => clearTimeout(timer);
}

/** Draws the component again at this interval. */
export function useNow(everyMs: number): number {
  const [ticks, setTicks] = useState(0);
  useEffect(() => after(everyMs, () => setTicks(ticks + 1)), [everyMs, ticks]);
  return Date.now() + aheadMs;
}

/** The time by which services are judged. A fault may pass without any news from the cluster. */
export function useFaultTime(): number {
  return useNow(5_000);
}

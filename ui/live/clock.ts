// The page's time. It follows the manager's clock, so that ages are right on a laptop whose clock is not.
import { createContext } from 'preact';
import { useContext, useEffect, useState } from 'preact/hooks';

/** How far the manager's clock is ahead, ms. It changes without drawing anything again. */
export const ClockLead = createContext<{ readonly current: number }>({ current: 0 });

export function leadOf(managerTime: number): number {
  return managerTime - Date.now();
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
  return Date.now() + useContext(ClockLead).current;
}

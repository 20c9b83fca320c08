// The page's place is in the fragment of its address, such as `#/service/web`. So links and the back button work.
import { useState } from 'preact/hooks';
import { useWindowEvent } from './world.ts';

export function href(...words: readonly string[]): string {
  return `#/${words.map(encodeURIComponent).join('/')}`;
}

export function useRoute(): readonly string[] {
  const [hash, setHash] = useState(location.hash);
  useWindowEvent('hashchange', () => setHash(location.hash));
  try {
    return hash.split('/').slice(1).map(decodeURIComponent);
  } catch {
    return [];
  }
}

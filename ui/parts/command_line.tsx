// The command that does the same in a terminal, with a button that copies it.
import { useEffect, useRef, useState } from 'preact/hooks';
import { after } from '../live/clock.ts';
import { useWorld } from '../live/world.ts';

const CONFIRMATION_MS = 1_500;

export function CommandLine({ words }: { readonly words: string }) {
  return <Command line={`${useWorld().command} ${words}`} />;
}

export function Command({ line }: { readonly line: string }) {
  const code = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  useEffect(() => (isCopied ? after(CONFIRMATION_MS, () => setCopied(false)) : undefined), [isCopied]);
  const select = () => code.current && getSelection()?.selectAllChildren(code.current);
  return (
    <div class="command">
      <code ref={code}>{line}</code>
      <button
        type="button"
        class="quiet"
        aria-live="polite"
        onClick={() => navigator.clipboard.writeText(line).then(() => setCopied(true), select)}
      >
        {isCopied ? 'Copied' : 'Copy'}
      </button>
    </div>
  );
}

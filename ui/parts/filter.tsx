// The search field of a page and its switches. The key `/` goes to the field.
import { useRef, useState } from 'preact/hooks';
import { useWindowEvent } from '../live/world.ts';

interface Control<T> {
  readonly label: string;
  readonly value: T;
  readonly onChange: (value: T) => void;
}

export function Search({ label, value, onChange }: Control<string>) {
  const field = useRef<HTMLInputElement>(null);
  useWindowEvent('keydown', (event) => {
    if (
      event instanceof KeyboardEvent &&
      event.key === '/' &&
      !document.activeElement?.matches('input, textarea')
    ) {
      event.preventDefault();
      field.current?.focus();
    }
  });
  return (
    <span class="search">
      <input
        ref={field}
        type="search"
        aria-label={label}
        aria-keyshortcuts="/"
        placeholder={label}
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </span>
  );
}

export function Switch({ label, value, onChange }: Control<boolean>) {
  return (
    <button type="button" aria-pressed={value} onClick={() => onChange(!value)}>
      {label}
    </button>
  );
}

export function useFilter(label: string) {
  const [text, setText] = useState('');
  const [faultsOnly, setFaultsOnly] = useState(false);
  const controls = (
    <>
      <Search label={label} value={text} onChange={setText} />
      <Switch label="Faults only" value={faultsOnly} onChange={setFaultsOnly} />
    </>
  );
  return { text: text.trim(), faultsOnly, controls };
}

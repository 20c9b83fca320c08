// The form that sends a range of time and a pattern to the nodes.
import { useState } from 'preact/hooks';
import { type LogRange, WHOLE_RANGE } from '../model/log_range.ts';

const FIELDS = [
  { name: 'since', label: 'Since', hint: '3d or 2027-01-31 14:00' },
  { name: 'until', label: 'Until', hint: 'now' },
  { name: 'grep', label: 'Pattern', hint: 'a regular expression' },
] as const;

export function RangeForm({ onSubmit }: { readonly onSubmit: (range: LogRange) => void }) {
  const [typed, setTyped] = useState(WHOLE_RANGE);
  return (
    <form
      class="log-range"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit(typed);
      }}
    >
      {FIELDS.map(({ name, label, hint }) => (
        <input
          key={name}
          name={name}
          aria-label={label}
          placeholder={`${label}: ${hint}`}
          autocomplete="off"
          value={typed[name]}
          onInput={({ currentTarget: { value } }) => setTyped((before) => ({ ...before, [name]: value }))}
        />
      ))}
      <button type="submit">Search the nodes</button>
    </form>
  );
}

// A list of the leader's findings, worst first, each with what to type.
import { useState } from 'preact/hooks';
import type { FindingJson } from '../../shared/api/findings.ts';
import { isFault } from '../../shared/api/findings_reading.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { entryOf } from '../model/findings.ts';
import { count } from '../model/words.ts';
import { Command } from './command_line.tsx';
import { Status } from './marks.tsx';

/** The rest of the page stays within reach. */
const FAULTS_AT_FIRST = 5;
const MORE_AT_ONCE = 50;

/**
 * Only the findings of the worst severity show their text at first, because the others often follow from them.
 * Notes come on request, because they are no faults.
 */
export function Findings({ findings }: { readonly findings: readonly FindingJson[] }) {
  const [more, setMore] = useState(0);
  const faults = findings.filter(isFault).length;
  const shown = findings.slice(0, Math.min(faults, FAULTS_AT_FIRST) + more);
  const left = findings.length - shown.length;
  return findings.length === 0 ? null : (
    <section class="card findings" aria-label="Findings">
      <ul>
        {shown.map((finding) => (
          <Entry
            key={`${finding.Title} ${finding.Node} ${finding.Command}`}
            finding={finding}
            isOpen={finding.Severity === findings[0]?.Severity}
          />
        ))}
      </ul>
      {left > 0 && (
        <button type="button" class="more" onClick={() => setMore(more + MORE_AT_ONCE)}>
          {shown.length < faults ? `Show more (${left} left)` : `Show ${count(left, 'note')}`}
        </button>
      )}
    </section>
  );
}

function Entry({ finding, isOpen }: { readonly finding: FindingJson; readonly isOpen: boolean }) {
  const { health, title, problem, route, advice } = entryOf(finding, useWorld().command);
  const link = route && href(...route);
  return (
    <li class={health.tone}>
      <details open={isOpen}>
        <summary>
          <Status health={health} /> <b>{title}</b>
        </summary>
        <p>
          {problem} {link && link !== location.hash && <a href={link}>Show it</a>}
        </p>
      </details>
      {advice.map(({ label, command }) => (
        <div key={command} class="advice">
          <span class="muted small">{label}</span>
          <Command line={command} />
        </div>
      ))}
    </li>
  );
}

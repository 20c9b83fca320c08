// A list of the leader's findings, worst first, each with what to type.
import { useState } from 'preact/hooks';
import type { FindingJson } from '../../shared/api/findings.ts';
import { isFault } from '../../shared/api/findings_reading.ts';
import { href } from '../live/route.ts';
import { entryOf } from '../model/findings.ts';
import { count } from '../model/words.ts';
import { Command, CommandLine } from './command_line.tsx';
import { Status } from './marks.tsx';

/** The rest of the page stays within reach. */
const FAULTS_AT_FIRST = 5;
const MORE_AT_ONCE = 50;

/** Notes come on request, because they are no faults. Shows nothing without a finding. */
export function Findings({ findings }: { readonly findings: readonly FindingJson[] }) {
  const [more, setMore] = useState(0);
  const faults = findings.filter(isFault).length;
  const shown = findings.slice(0, Math.min(faults, FAULTS_AT_FIRST) + more);
  const left = findings.length - shown.length;
  return findings.length === 0 ? null : (
    <section class="card findings" aria-label="Findings">
      <ul>
        {shown.map((finding) => (
          <Entry key={`${finding.Title} ${finding.Node} ${finding.Command}`} finding={finding} />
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

function Entry({ finding }: { readonly finding: FindingJson }) {
  const { health, title, problem, route, advice } = entryOf(finding);
  return (
    <li class={health.tone}>
      <p class="row">
        <Status health={health} />
        <b>{route === undefined ? title : <a href={href(...route)}>{title}</a>}</b>
      </p>
      <p>{problem}</p>
      {advice.map(({ label, command, isLocal }) => (
        <div key={command} class="row">
          <span class="muted small">{label}</span>
          {!isLocal && command.startsWith('skein ') ? (
            <CommandLine words={command.slice('skein '.length)} />
          ) : (
            <Command line={command} />
          )}
        </div>
      ))}
    </li>
  );
}

// The releases of a stack, as `skein stack history` lists them, and the way back to one.
import { useState } from 'preact/hooks';
import {
  commitText,
  isGood,
  type ReleaseState,
  type ReleaseSummary,
} from '../../shared/api/stack_history.ts';
import { ago } from '../../shared/formats/units.ts';
import { useNow } from '../live/clock.ts';
import { href } from '../live/route.ts';
import { useAnswer } from '../live/world.ts';
import type { Health } from '../model/states.ts';
import { ActionButton } from '../parts/action_button.tsx';
import { CommandLine } from '../parts/command_line.tsx';
import { Empty, Heading, Table } from '../parts/layout.tsx';
import { Status } from '../parts/marks.tsx';
import { RollbackPlanText, RollbackProgress } from '../parts/stack_rollback.tsx';

const REFRESH_MS = 5_000;
const TONES: Readonly<Record<ReleaseState, Health['tone']>> = {
  deploying: 'busy',
  deployed: 'good',
  detached: 'idle',
  found: 'idle',
  failed: 'bad',
  interrupted: 'bad',
};

export function StackHistoryPage({ name }: { readonly name: string }) {
  const now = useNow(REFRESH_MS);
  const [operationId, setOperationId] = useState('');
  const { answer, trouble } = useAnswer<readonly ReleaseSummary[]>(
    `releases?stack=${encodeURIComponent(name)}`,
    [Math.floor(now / REFRESH_MS), operationId],
  );
  return (
    <>
      <Heading title={`History of ${name}`} above={<a href={href('stacks')}>Stacks</a>} />
      {operationId !== '' && <RollbackProgress operationId={operationId} />}
      <div class="card">
        {answer === undefined ? (
          <Empty>{trouble ?? 'Loading…'}</Empty>
        ) : (
          <Table
            wraps
            rows={answer}
            empty="No release to show. Only skein stack deploy records them."
            columns={[
              ['Release', ({ Release }) => Release],
              ['State', ({ State }) => <Status health={{ tone: TONES[State], word: State }} />],
              ['Created', ({ CreatedAt }) => ago(CreatedAt, now)],
              ['Author', ({ Author }) => Author],
              ['Commit', commitText, 'extra'],
              ['Cause', ({ Cause }) => Cause, 'extra'],
              ['Changes', ({ Changes }) => Changes, 'line'],
              [
                'Action',
                (release) =>
                  release !== answer[0] &&
                  isGood(release) && (
                    <RollbackButton
                      key={release.ID}
                      stack={name}
                      to={release.Release}
                      newest={answer[0]?.Release ?? 0}
                      onBegun={setOperationId}
                    />
                  ),
              ],
            ]}
          />
        )}
      </div>
      {/^[\w.-]+$/.test(name) && <CommandLine words={`stack history ${name}`} />}
    </>
  );
}

interface RollbackProps {
  readonly stack: string;
  readonly to: number;
  readonly newest: number;
  readonly onBegun: (operationId: string) => void;
}

function RollbackButton({ stack, to, newest, onBegun }: RollbackProps) {
  // The list goes on changing while the dialog shows its plan.
  const [after, setAfter] = useState(newest);
  return (
    <ActionButton
      stack={stack}
      verb="Roll back"
      name={`${stack} to release ${to}`}
      action={{ kind: 'rollback-stack', stack, to, after }}
      words={`stack rollback --to ${to} ${stack}`}
      onOpen={() => setAfter(newest)}
      onDone={({ operationId = '' }) => onBegun(operationId)}
    >
      <RollbackPlanText stack={stack} to={to} after={after} />
    </ActionButton>
  );
}

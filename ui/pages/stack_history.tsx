// The releases of a stack, as `skein stack history` lists them.
import type { ReleaseState, ReleaseSummary } from '../../shared/api/stack_history.ts';
import { ago } from '../../shared/formats/units.ts';
import { useNow } from '../live/clock.ts';
import { href } from '../live/route.ts';
import { useAnswer } from '../live/world.ts';
import type { Health } from '../model/health.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { Empty, Heading, Table } from '../parts/layout.tsx';
import { Status } from '../parts/marks.tsx';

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
  const { answer, trouble } = useAnswer<readonly ReleaseSummary[]>(
    `releases?stack=${encodeURIComponent(name)}`,
    [Math.floor(now / REFRESH_MS)],
  );
  return (
    <>
      <Heading title={`History of ${name}`} above={<a href={href('stacks')}>Stacks</a>} />
      <div class="card">
        {answer === undefined ? (
          <Empty>{trouble ?? 'Loading…'}</Empty>
        ) : (
          <Table
            rows={answer}
            empty="No release to show. Only skein stack deploy records them."
            columns={[
              ['Release', ({ Release }) => Release],
              ['State', ({ State }) => <Status health={{ tone: TONES[State], word: State }} />],
              ['Created', ({ CreatedAt }) => ago(CreatedAt, now), 'extra'],
              ['Cause', ({ Cause }) => Cause, 'extra'],
              ['Changes', ({ Changes }) => Changes],
            ]}
          />
        )}
      </div>
      {/^[\w.-]+$/.test(name) && <CommandLine words={`stack history ${name}`} />}
    </>
  );
}

// The rollback of a stack: its plan in the dialog, and then its progress and its result.
import type { OperationJson } from '../../shared/api/operations.ts';
import type { RollbackPlan, StackRollback } from '../../shared/api/ui_messages.ts';
import { useNow } from '../live/clock.ts';
import { useAnswer } from '../live/world.ts';
import { Table } from './layout.tsx';
import { Status } from './marks.tsx';

const REFRESH_MS = 1_000;
const TONES = { busy: 'busy', done: 'good', failed: 'bad', blocked: 'bad' } as const;
const RESULTS: Readonly<Record<OperationJson['State'], string>> = {
  waiting: 'The rollback waits for its turn.',
  running: 'The rollback is on its way.',
  done: 'The rollback is done.',
  failed: 'The rollback has failed.',
  cancelled: 'The rollback has ended early.',
};

export function RollbackPlanText({ stack, to, after }: Omit<StackRollback, 'kind'>) {
  const { answer, trouble } = useAnswer<RollbackPlan>(
    `rollback?stack=${encodeURIComponent(stack)}&to=${to}&after=${after}`,
    [],
  );
  if (answer === undefined) {
    return <p>{trouble ?? 'Planning…'}</p>;
  }
  return (
    <>
      <pre class="plan">{answer.lines.join('\n')}</pre>
      {answer.warnings.map((warning) => (
        <p key={warning}>Warning: {warning}</p>
      ))}
      {answer.problems.map((problem) => (
        <p key={problem} class="notice bad">
          {problem}
        </p>
      ))}
    </>
  );
}

export function RollbackProgress({ operationId }: { readonly operationId: string }) {
  const now = useNow(REFRESH_MS);
  const { answer, trouble } = useAnswer<OperationJson>(`operation?id=${operationId}`, [
    Math.floor(now / REFRESH_MS),
  ]);
  return (
    <section class="card" aria-label="Rollback">
      <p role="status" class="plan">
        {answer === undefined ? (trouble ?? 'Loading…') : `${RESULTS[answer.State]} ${answer.Error}`}
      </p>
      {answer !== undefined && answer.Parts.length > 0 && (
        <Table
          rows={answer.Parts.map((part) => ({ ...part, ID: part.Name }))}
          empty=""
          columns={[
            ['Service', ({ Name }) => Name],
            ['State', ({ State }) => <Status health={{ tone: TONES[State], word: State }} />],
            ['Progress', ({ Text }) => Text],
          ]}
        />
      )}
    </section>
  );
}

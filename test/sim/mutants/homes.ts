// Defects that lose data, at least one for each rule of data. The operator's histories show them.
import { BackupMaker } from '../../../manager/data/backups/service.ts';
import { ServiceCalls } from '../../../manager/control/calls/services.ts';
import { MoveAttempt } from '../../../manager/data/moves/attempt.ts';
import { ServiceLoop } from '../../../manager/orchestrator/loops/service_loop.ts';
import type { ReadView, TableName, Tables } from '../../../manager/store/api.ts';
import { Transaction } from '../../../manager/store/commit/transaction.ts';
import { COMPOSE_LABEL } from '../../../shared/api/stack_labels.ts';
import type { ServiceSpec } from '../../../shared/model/service.ts';
import type { Task } from '../../../shared/model/task.ts';
import { isFolder, SHARED_WRITES_LABEL } from '../../../shared/model/volumes/volume.ts';
import type { BackupJob } from '../../../shared/protocol/backup.ts';
import { ServerGuard } from '../../../worker/volume/databases/server_guard.ts';
import type { DataNote } from '../../../worker/volume/marks/api.ts';
import { Counters } from '../../../worker/volume/marks/counters.ts';
import { DataMarks } from '../../../worker/volume/marks/data_marks.ts';
import type { DataDisk } from '../machine/data_disk.ts';
import { SimMarkStorage } from '../machine/mark_storage.ts';
import { Volumes } from '../machine/volumes.ts';
import type { Step, StepKind } from '../operator/steps.ts';
import { type Method, type Mutant, patch, patchAll } from './mutant.ts';

type Request = { readonly spec: ServiceSpec };

function changeRequests(change: (request: Request) => object): () => void {
  return patchAll(
    ['create', 'update'].map((name) =>
      patch(ServiceCalls.prototype, name, (original) => {
        return function call(this: ServiceCalls, request: Request, context: unknown) {
          return Reflect.apply(original, this, [change(request), context]);
        } as Method;
      }),
    ),
  );
}

function withLabel(key: string, value: string): (request: Request) => Request {
  return ({ spec, ...request }) => ({
    ...request,
    spec: { ...spec, labels: { ...spec.labels, [key]: value } },
  });
}

function withoutGuard(): () => void {
  return patch(ServerGuard.prototype, 'awaitTurn', () => async () => undefined);
}

/** Each concerns the first application, and the host with its data or else the first host. */
function stepsOf(pauseMs: number, ...kinds: readonly StepKind[]): readonly Step[] {
  return kinds.map((kind) => ({ kind, what: 0, where: 0, dice: 0.6, pauseMs, faults: [] }));
}

export const HOME_MUTANTS: readonly Mutant[] = [
  {
    name: 'says nothing of data that an update leaves behind',
    rules: ['told'],
    seed: 1,
    hasOperator: true,
    steps: stepsOf(100, 'deploy').map((step) => ({ ...step, dice: 0.85 })),
    breakIt: () =>
      patch(ServiceCalls.prototype, 'update', (original) => {
        return async function update(this: ServiceCalls, ...args: unknown[]) {
          return { ...(await Reflect.apply(original, this, args)), warnings: [] };
        } as Method;
      }),
  },
  {
    name: 'keeps the former home beside the copy that a person has chosen',
    rules: ['safe-advice'],
    seed: 1,
    hasOperator: true,
    // The deploy drops a constraint. Two moves leave a copy on the second host, and the last step chooses that one.
    steps: (
      [
        ['deploy', 0],
        ['move', 1],
        ['move', 2],
        ['release', 1],
      ] as const
    ).map(([kind, where]) => ({ kind, what: 0, where, dice: 0.2, pauseMs: 6_000, faults: [] })),
    breakIt: () =>
      patch(Transaction.prototype, 'update', (original) => {
        return function update(this: Transaction, table: TableName, object: Tables['volume']) {
          const isChoice = table === 'volume' && object.copy?.chosen !== undefined;
          for (const other of isChoice ? this.byName('volume', object.spec.name) : []) {
            if (other.copy?.state === 'left') {
              Reflect.apply(original, this, [table, { ...other, copy: { ...other.copy, state: 'home' } }]);
            }
          }
          return Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'marks the data of a task that is only ready',
    rules: ['rows-served', 'no-needless-wait'],
    seed: 6,
    hasOperator: true,
    steps: stepsOf(100, 'constraint-add', 'restore-state'),
    breakIt: () =>
      patch(Volumes.prototype, 'mount', (original) => {
        return function mount(this: Volumes, task: Task) {
          Reflect.apply(original, this, [task]);
          void this.marks.claim({ taskId: task.id, data: task.data ?? [], names: [], kept: [] });
        } as Method;
      }),
  },
  {
    name: 'knows only the marks of the volumes that it sees',
    rules: ['rows-served'],
    seed: 1,
    hasOperator: true,
    steps: stepsOf(
      2_000,
      'disk-missing',
      'release',
      'disk-returns',
      'release',
      'disk-missing',
      'restore-state',
      'deploy',
    ),
    breakIt: () =>
      patch(SimMarkStorage.prototype, 'write', (original) => {
        return async function write(this: { readonly disk: DataDisk }, name: string, note: DataNote) {
          await Reflect.apply(original, this, [name, note]);
          if (!isFolder(name)) {
            this.disk.noteFile.delete(name);
          }
        } as Method;
      }),
  },
  {
    name: 'starts a task on whatever data its node has',
    rules: ['rows-served'],
    seed: 5,
    hasOperator: true,
    breakIt: () =>
      patch(DataMarks.prototype, 'judge', (original) => {
        return async function judge(this: DataMarks, expected: object) {
          return { ...(await Reflect.apply(original, this, [expected])), trouble: undefined };
        } as Method;
      }),
  },
  {
    name: 'takes the folder of a returning disk for the one that it hides',
    rules: ['rows-served'],
    seed: 7,
    hasOperator: true,
    steps: stepsOf(2_000, 'back-up', 'disk-missing', 'restore-volume', 'disk-returns'),
    breakIt: () =>
      patch(DataMarks.prototype, 'write', (original) => {
        return function write(this: DataMarks, name: string, { formerPlaces: _, ...note }: DataNote) {
          return Reflect.apply(original, this, [name, note]);
        } as Method;
      }),
  },
  {
    name: 'does not know a host that joins again by its marks',
    rules: ['no-needless-wait', 'safe-advice'],
    seed: 2,
    hasOperator: true,
    steps: stepsOf(2_000, 'leave', 'join'),
    breakIt: () => patch(DataMarks.prototype, 'list', () => async () => []),
  },
  {
    name: 'does not count the start of a task',
    rules: ['rows-served'],
    seed: 1,
    hasOperator: true,
    steps: stepsOf(2_000, 'back-to-snapshot'),
    breakIt: () => patch(DataMarks.prototype, 'count', () => async () => new Map()),
  },
  {
    name: 'starts a task on a disk whose counter is lower than that of the store',
    rules: ['rows-served'],
    seed: 1,
    hasOperator: true,
    steps: stepsOf(2_000, 'snapshot', 'back-up', 'back-to-snapshot'),
    breakIt: () => patch(Counters.prototype, 'expect', () => () => undefined),
  },
  {
    name: 'forgets in a restored state that a disk was behind',
    rules: ['rows-served'],
    seed: 1,
    hasOperator: true,
    steps: stepsOf(3_000, 'back-to-snapshot', 'restore-state'),
    breakIt: () => patch(Counters.prototype, 'noteBehind', () => async () => undefined),
  },
  {
    name: 'does not count on when a clone joins',
    rules: ['rows-served'],
    seed: 2,
    hasOperator: true,
    steps: stepsOf(20_000, 'clone', 'leave'),
    breakIt: () => patch(DataMarks.prototype, 'raiseAll', () => async () => undefined),
  },
  {
    name: 'lets the constraints of a deploy give up data',
    rules: ['rows-served'],
    seed: 9,
    hasOperator: true,
    breakIt: () => changeRequests((request) => ({ ...request, isTyped: true })),
  },
  {
    name: 'lets new backups push out the last one of a generation',
    rules: ['backups-last'],
    seed: 41,
    hasOperator: true,
    breakIt: () =>
      patch(BackupMaker.prototype, 'plan', (original) => {
        return async function plan(this: BackupMaker, context: unknown) {
          const jobs: readonly BackupJob[] = await Reflect.apply(original, this, [context]);
          const mark = { id: 'all', generation: 1, origin: '' };
          const expected = { mark, accepts: 'any' };
          return jobs.map((job) => ({
            ...job,
            data: job.data.map((data) => ({ ...data, expected: { ...expected, name: data.name } })),
          }));
        } as Method;
      }),
  },
  {
    name: 'starts a second server on a database',
    rules: ['one-server'],
    seed: 2,
    hasOperator: true,
    steps: stepsOf(3_000, 'deploy', 'second-stack'),
    breakIt: withoutGuard,
  },
  {
    name: 'adds a replica to a database',
    rules: ['one-server', 'rows-served'],
    seed: 2,
    hasOperator: true,
    steps: stepsOf(3_000, 'deploy', 'scale').map((step) => ({ ...step, dice: 0.9 })),
    breakIt: () => changeRequests(withLabel(SHARED_WRITES_LABEL, 'true')),
  },
  {
    name: 'lets a health check stop a first import',
    rules: ['first-import'],
    seed: 1,
    hasOperator: true,
    breakIt: () => changeRequests(withLabel(COMPOSE_LABEL, 'false')),
  },
  {
    name: 'stores no home',
    rules: ['rows-served', 'no-needless-wait'],
    seed: 6,
    hasOperator: true,
    breakIt: () =>
      patch(Transaction.prototype, 'create', (original) => {
        return function create<T extends TableName>(this: Transaction, table: T, object: Tables[T]) {
          return table === 'volume' ? undefined : Reflect.apply(original, this, [table, object]);
        } as Method;
      }),
  },
  {
    name: 'updates the only writer of a volume start-first',
    rules: ['one-server'],
    seed: 5,
    hasOperator: true,
    steps: stepsOf(3_000, 'deploy', 'deploy'),
    breakIt: () =>
      patchAll([
        withoutGuard(),
        patch(ServiceLoop.prototype, 'plan', (original) => {
          return function plan(this: ServiceLoop, id: string, view: ReadView, now: number) {
            // The plan sees records that call every volume a tmpfs.
            const byName = (table: 'volume', name: string) =>
              view.byName(table, name).map((one) => ({ ...one, copy: { ...one.copy, storage: 'none' } }));
            return Reflect.apply(original, this, [
              id,
              Object.create(view, { byName: { value: byName } }),
              now,
            ]);
          } as Method;
        }),
      ]),
  },
  {
    name: 'moves a volume without a pass after the stop',
    rules: ['moves-whole'],
    seed: 2,
    hasOperator: true,
    steps: stepsOf(2_000, 'move'),
    breakIt: () =>
      patch(MoveAttempt.prototype, 'pass', (original) => {
        return function pass(this: MoveAttempt, isFinal: boolean, bytes: number) {
          return isFinal ? Promise.resolve(1) : Reflect.apply(original, this, [isFinal, bytes]);
        } as Method;
      }),
  },
];

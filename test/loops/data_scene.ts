// For tests: a database on the loops of `operated.ts`, and a person who types the commands that skein advises.
// The part of the nodes in a move or a restore succeeds at once.
import { EXIT_USAGE } from '../../cli/errors.ts';
import { skein } from '../../cli/test/fake_daemon.ts';
import { readSettings } from '../../daemon/api/backups/json.ts';
import { dataJobs } from '../../manager/data/backups/backup_plan.ts';
import { changeBackups, recordBackup } from '../../manager/data/backups/records.ts';
import { commitRestore, planRestore } from '../../manager/data/backups/restore_plan.ts';
import { copiesOf, copyOn } from '../../manager/data/homes/records.ts';
import { putCopy } from '../support/put_copy.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { STOPPED_LABEL } from '../../shared/api/stack_labels.ts';
import { Fields } from '../../shared/json_fields.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import { markText } from '../../shared/model/volumes/backup.ts';
import { isFolder, waitsForData } from '../../shared/model/volumes/volume.ts';
import type { RepositoryContents } from '../../shared/protocol/backup.ts';
import type { MoveSteps } from '../../shared/protocol/move_steps.ts';
import { taskSpec } from '../support/objects.ts';
import { Loops } from './harness.ts';
import { moveRunner } from './move_runner.ts';
import { CONTEXT, OperatedLoops } from './operated.ts';

const QUICK_STEPS: MoveSteps = {
  offer: async () => ({ volumes: [], shipped: [], bytes: 0, diskBytes: 0 }),
  accept: async () => undefined,
  mark: async () => 1,
  copy: async () => true,
  flush: async () => undefined,
  install: async () => [],
  confirm: async () => undefined,
  end: async () => [],
};

export function using(sources: readonly string[], ...constraints: string[]): Partial<ServiceSpec> {
  const mounts = sources.map(
    (source, index) =>
      ({ type: isFolder(source) ? 'bind' : 'volume', source, target: `/${index}`, readOnly: false }) as const,
  );
  const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] };
  return {
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({ container: { ...taskSpec().container, mounts }, placement }),
  };
}

/** The commands that a text has in backticks, behind `from`. */
export function commandsIn(text: string, from = ''): readonly string[] {
  return Array.from(text.slice(text.indexOf(from)).matchAll(/`(skein [^`]+)`/g), ([, line = '']) => line);
}

/** The real command reads the words, and then finds no daemon. */
export async function checkUsage(words: readonly string[]): Promise<void> {
  const { code, stderr } = await skein(words, { host: 'unix:///nonexistent/skein.sock' });
  if (code === EXIT_USAGE || !stderr.includes('/nonexistent/skein.sock')) {
    throw new Error(`skein ${words.join(' ')}: ${stderr}`);
  }
}

export class DataScene extends OperatedLoops {
  /** What the repository has, newest first. */
  private saved: RepositoryContents['data'] = [];
  /** What the nodes answer when the leader asks, by the id of the node and the name. Else a record or a report says it. */
  readonly files = new Map<`${string} ${string}`, 'files' | 'empty' | 'none'>();
  private readonly mover = moveRunner(this, () => QUICK_STEPS);

  override async start(nodes: number): Promise<void> {
    await super.start(nodes);
    await this.mover.start();
  }

  /** From now on, the nodes that are up say what they have under a name. */
  answerQuestions(): void {
    this.volumes.paths.connect((path) => {
      const { view } = this.store;
      const ready = [...view.all('node')]
        .filter(({ status }) => status.state === 'ready')
        .map(({ id }) => id);
      for (const id of ready) {
        const isKnown = copyOn(view, path, id) !== undefined || this.volumes.get(id, path) !== undefined;
        const found = this.files.get(`${id} ${path}`) ?? (isKnown ? 'files' : 'none');
        const finding = {
          path,
          exists: found !== 'none',
          dataId: found === 'files' ? id : '',
          ...(found === 'empty' && { isEmptyFolder: true as const }),
        };
        queueMicrotask(() => this.volumes.paths.answer(id, finding));
      }
      return ready;
    });
  }

  /** For a call that waits for the answers of the nodes. */
  async answered<T>(call: () => Promise<T>): Promise<T> {
    this.answerQuestions();
    const result = call();
    await Promise.allSettled([result, this.clock.advance(1_000)]);
    return result;
  }

  async use(names: readonly string[], node = '', dryRun = false): Promise<string> {
    const { notes } = await this.answered(() => this.api.useData({ names, node, dryRun }, CONTEXT));
    return notes.join('\n');
  }

  override async stop(): Promise<void> {
    await this.mover.stop();
    await super.stop();
  }

  /** For a spec whose networks the scene does not have. */
  createUnchecked(name: string, over: Partial<ServiceSpec>): Promise<void> {
    return Loops.prototype.create.call(this, name, over);
  }

  pass(): Promise<void> {
    return this.clock.advance(60_000);
  }

  where(name = 'db'): string {
    return this.running(name)
      .map(({ nodeId }) => nodeId)
      .join();
  }

  copies(name = 'data'): Readonly<Record<string, string>> {
    return Object.fromEntries(copiesOf(this.store.view, name).map(({ nodeId, state }) => [nodeId, state]));
  }

  /** Gives the data a second home, as when a restored state learns too late of a newer copy. */
  async fork(name: string, from: string, to: string): Promise<void> {
    await this.store.update((tx) => {
      for (const home of copiesOf(tx, name).filter(({ nodeId }) => nodeId === from)) {
        putCopy(tx, name, { ...home, ...siteOf(tx, to) });
      }
    });
  }

  /** What `service ps` says of the tasks that wait for data. */
  async waits(name = 'db'): Promise<string> {
    const tasks = await this.api.listTasks({ filters: { service: [name] } }, CONTEXT);
    return tasks
      .filter(waitsForData)
      .map(({ status }) => status.error)
      .join();
  }

  async backUp(...names: readonly string[]): Promise<void> {
    const asked = {
      Target: { Repository: '/backups', Environment: { RESTIC_PASSWORD: 'sesame-1' } },
      Passphrase: 'sesame-2',
    };
    const settings = readSettings(new Fields(asked, 'Backup'), undefined);
    await changeBackups(this.store, { kind: 'set', settings }, 'series');
    const time = this.store.now();
    const parts = dataJobs(this.store.view)
      .flatMap(({ kind, nodeId, data }) =>
        data.map(({ name, expected }) => ({
          name,
          nodeId,
          mark: markText(expected?.mark),
          time,
          holds: kind === 'dump' ? kind : ('files' as const),
        })),
      )
      .filter(({ name }) => names.includes(name));
    const data = parts.map((part) => ({ ...part, error: '' }));
    await recordBackup(this.store, { startedAt: time, error: '', pruneError: '', data });
    this.saved = [...parts, ...this.saved];
    const contents = {
      id: 'repository',
      completeAt: time,
      ids: [],
      times: this.saved.map((one) => one.time),
      data: this.saved,
    };
    await changeBackups(this.store, { kind: 'contents', contents }, 'series');
    const check = { checkedAt: time, damage: '', corruptFiles: [], damagedBackups: [] };
    await changeBackups(this.store, { kind: 'checked', check }, 'series');
  }

  async type(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      const [, noun, verb, ...words] = Array.from(line.matchAll(/'([^']*)'|\S+/g), (one) => one[1] ?? one[0]);
      await checkUsage([noun ?? '', verb ?? '', ...words]);
      await this.call(`${noun} ${verb}`, words);
      await this.pass();
    }
  }

  protected async call(command: string, words: readonly string[]): Promise<unknown> {
    const values = (flag: string) => words.filter((_, index) => words[index - 1] === flag);
    const [node = ''] = values('--node');
    const names = node === '' ? words : words.slice(2);
    const last = words.at(-1) ?? '';
    switch (command) {
      case 'service update':
        return [...values('--label-add'), ...values('--label-rm')].some((one) =>
          one.startsWith(STOPPED_LABEL),
        )
          ? this.switch(last, words.includes('--label-add'))
          : this.constrain(last, values('--constraint-rm'), values('--constraint-add'));
      case 'service scale':
        for (const [name = '', count] of words.map((word) => word.split('='))) {
          await this.change(name, { mode: { kind: 'replicated', replicas: Number(count) } });
        }
        return undefined;
      case 'node update':
        return this.setNode(last, { availability: 'active' });
      case 'node rm':
        return this.api.removeNode({ ref: last, force: words.includes('--force') }, CONTEXT);
      case 'volume move': {
        const [from = ''] = values('--from');
        return this.api.moveData({ name: words.at(-2) ?? '', from, to: last }, CONTEXT);
      }
      case 'volume release':
        return this.api.releaseData({ names, node, dryRun: false }, CONTEXT);
      case 'volume use':
        return this.use(names, node);
      case 'volume promote':
        return this.api.promoteMirror({ name: last, node, dryRun: false }, CONTEXT);
      case 'backup now':
        return this.backUp(...dataJobs(this.store.view).flatMap((job) => job.names));
      case 'volume restore':
        return this.restore(names, node);
      default:
        throw new Error(`the scene cannot type skein ${command}`);
    }
  }

  private switch(ref: string, isStopped: boolean): Promise<unknown> {
    const { [STOPPED_LABEL]: _, ...labels } = this.service(ref).spec.labels;
    return this.change(ref, { labels: isStopped ? { ...labels, [STOPPED_LABEL]: 'true' } : labels });
  }

  private constrain(ref: string, removed: readonly string[], added: readonly string[]): Promise<unknown> {
    const { spec, meta } = this.service(ref);
    const { placement = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] } } = spec.task;
    const constraints = [...placement.constraints.filter((one) => !removed.includes(one)), ...added];
    const task = { ...spec.task, placement: { ...placement, constraints } };
    return this.api.updateService(
      { ref, version: meta.version, spec: { ...spec, task }, rollback: 'none', isTyped: true },
      CONTEXT,
    );
  }

  private async restore(names: readonly string[], node: string): Promise<void> {
    for (const group of planRestore(this.store.view, { names, node, as: '' })) {
      if (group.obstacle !== '') {
        throw new Error(group.obstacle);
      }
      if (group.data.some(({ name }) => this.saved.find((one) => one.name === name)?.holds === 'dump')) {
        throw new Error('the backup is a dump');
      }
      await this.store.update((tx) => commitRestore({ tx, places: this.volumes }, group));
    }
  }
}

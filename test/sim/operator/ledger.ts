// The rows that clients were promised, and the checks that servers have them. It looks at disks and containers, and asks
// the store only which tasks a person's command has ended. It knows nothing of marks or homes.
import { copyOn } from '../../../manager/data/homes/records.ts';
import { changedOperation } from '../../../manager/operations/records.ts';
import type { Commit, ReadView } from '../../../manager/store/api.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { isTerminal, type Task } from '../../../shared/model/task.ts';
import { taskSpecOf } from '../../../shared/model/task_spec.ts';
import type { MoveRoute } from '../../../shared/model/volumes/data_move.ts';
import { isFolder } from '../../../shared/model/volumes/volume.ts';
import { dataUses } from '../../../shared/task_data.ts';
import type { Fleet } from '../fleet.ts';
import type { Files } from '../machine/data_disk.ts';
import type { Host } from '../machine/host.ts';
import { type Rule, Violation, type World } from '../world.ts';

/** What is promised of one volume or folder. */
export class Account {
  readonly name: string;
  rows: readonly number[] = [];
  /** The copy that has them. */
  files: Files | undefined;
  /** The starts and backups on the promised copies. A disk from before the last one must not pass for the home. */
  milestones = 0;
  /** A backup that the present state has recorded has some of them. */
  hasBackup = false;
  /** Tasks of data that was given up. A node that is cut off may still run them. */
  readonly disowned = new Set<Id>();
  /** Constraints that a person has typed, and that no task has followed yet. */
  typed: readonly string[] = [];
  /** The task that has followed one, until the store has its start. A person may still take the constraint back. */
  pioneer: Task | undefined;
  /** Set while a command may be giving the data up. A violation counts only if the command is refused. */
  doubts: Violation[] | undefined;
  /** A restored state that lacks this copy's last change of place cannot know of it, until its host has reported. Counts down while that is ready. */
  unknownFor = 0;
  /** The data began anew, under another id, after the backup of a restored state. Nothing tells that state which is newer. */
  isStranger = false;
  /** The data was given up in such a state. The copy that the state did not know may then make a task wait for a choice. */
  hasRival = false;
  /** A task has started meanwhile. The data has two histories now, and only a person can choose. */
  isForked = false;

  constructor(name: string) {
    this.name = name;
  }
}

export class Ledger {
  readonly counts = { rows: 0, homecomings: 0, moved: 0, givenUp: 0, forked: 0 };
  isStateRestored = false;
  private readonly world: World;
  private readonly fleet: Fleet;
  private readonly accounts = new Map<string, Account>();
  private readonly moves = new Set<Id>();

  constructor(dependencies: { readonly world: World; readonly fleet: Fleet }) {
    this.world = dependencies.world;
    this.fleet = dependencies.fleet;
  }

  of(name: string): Account {
    const account = this.accounts.get(name) ?? new Account(name);
    this.accounts.set(name, account);
    return account;
  }

  all(): readonly Account[] {
    return [...this.accounts.values()];
  }

  /** The host on which a task would find the promised rows now. */
  holderOf({ name, files }: Account): Host | undefined {
    return files && this.fleet.hosts.find(({ containers }) => containers.data.visible.get(name) === files);
  }

  /** The tasks that serve the data now. */
  serversOf(account: Account): readonly Task[] {
    return this.fleet.hosts
      .flatMap(({ containers }) => containers.running())
      .filter((task) => this.accountsOf(task).includes(account));
  }

  /** Moved or restored data that has no mark yet, and of which the records know nothing under its host's present id. */
  isUnmarkedStray(account: Account): boolean {
    const { name, files } = account;
    const holder = this.holderOf(account);
    const note = isFolder(name) ? holder?.containers.data.noteFile.get(name) : files?.note;
    const isRecorded = holder && this.view && copyOn(this.view, name, holder.nodeId) !== undefined;
    return holder !== undefined && files?.arrivedBy !== undefined && note === undefined && !isRecorded;
  }

  /** The records cannot know that this copy is the newest. So its task may wait for a person, also when it is in place. */
  needsPerson(account: Account): boolean {
    return account.isForked || account.hasRival || account.isStranger || this.isUnmarkedStray(account);
  }

  /** An older state may give a node a task that was ended before it ever had one. That is a new server. */
  forgetEnded({ disowned }: Account): void {
    for (const id of disowned) {
      if (!this.fleet.hosts.some(({ containers }) => containers.kept.has(id))) {
        disowned.delete(id);
      }
    }
  }

  /** Every server acknowledges one more row, also while it stops or is cut off. */
  write(): void {
    this.followPioneers();
    for (const account of this.all().filter((one) => one.unknownFor > 0 && this.isHolderReady(one))) {
      account.unknownFor -= 1;
    }
    for (const { containers } of this.fleet.hosts) {
      for (const task of containers.running().filter(({ status }) => status.state === 'running')) {
        for (const { name } of dataUses(task).filter(({ isWritten }) => isWritten)) {
          const files = containers.data.open(name);
          this.counts.rows += 1;
          files.rows = [...files.rows, this.counts.rows];
          this.serve(task, this.of(name), files);
        }
      }
    }
  }

  started(task: Task): void {
    this.followPioneers();
    const host = this.hostOf(task.nodeId);
    for (const { disowned } of this.isStateRestored && this.isWanted(task) ? this.all() : []) {
      disowned.delete(task.id);
    }
    for (const account of this.accountsOf(task)) {
      const files = host?.containers.data.open(account.name);
      if (host === undefined || files === undefined) {
        return;
      }
      this.world.log(host.name, `${task.name} starts on ${files.rows.length} rows of ${account.name}`);
      // A restored state lacks the typed constraint, but the marks may have followed it.
      const followed = this.isStateRestored
        ? [`node.hostname==${host.containers.name}`, `node.id==${host.nodeId}`]
        : taskSpecOf(task).placement?.constraints;
      if (followed?.some((one) => account.typed.includes(one))) {
        account.typed = [];
        if (files !== account.files) {
          this.giveUp(account, [], (other) => other.nodeId !== task.nodeId);
          account.pioneer = task;
        }
      }
      const isUnknown = account.unknownFor > 0 && !this.isHolderReady(account);
      if (isUnknown && !account.isForked && files !== account.files) {
        account.isForked = true;
        this.counts.forked += 1;
      }
      const other = this.serversOf(account).find(({ id }) => id !== task.id);
      if (other !== undefined) {
        const what = `${task.name} on ${task.nodeId} and ${other.name} on ${other.nodeId} serve ${account.name}`;
        this.violate(account, 'one-server', what);
      }
      account.milestones += 1;
      this.counts.homecomings += Number(account.rows.length > 0);
      this.serve(task, account, files);
    }
  }

  /** Every manager may call this for the same commit. */
  follow({ changes }: Commit): void {
    for (const change of changes) {
      const operation = change.action === 'update' ? changedOperation(change) : undefined;
      if (operation?.kind === 'move' && operation.state === 'done' && !this.moves.has(operation.id)) {
        this.moves.add(operation.id);
        this.moved(operation.move);
      }
    }
  }

  /** For a command that must not delete the promised rows. */
  requireHeld(account: Account, command: string): void {
    if (this.holderOf(account) === undefined && account.unknownFor === 0) {
      this.violate(
        account,
        'rows-served',
        `${command} has deleted ${account.rows.length} rows of ${account.name}`,
      );
    }
  }

  /** For a command that has chosen these rows. It holds as long as no server runs. */
  requireServed(account: Account, rows: readonly number[]): void {
    const lacking = account.files === undefined ? 0 : lacks(account.files.rows, rows);
    if (lacking > 0) {
      this.violate(
        account,
        'rows-served',
        `${account.name} is served without ${lacking} rows of the chosen copy`,
      );
    }
  }

  /** A command that may give up the data is under way. */
  doubt(account: Account): void {
    account.doubts = [];
  }

  /** The command has changed nothing. */
  refuse(account: Account): void {
    const [first] = account.doubts ?? [];
    account.doubts = undefined;
    if (first !== undefined) {
      this.world.violate(first);
    }
  }

  /** @param kept the rows that are still promised */
  giveUp(
    account: Account,
    kept: readonly number[] = [],
    isEnded = (task: Task) => !this.isWanted(task),
  ): void {
    this.world.log('ledger', `${account.name} is given up, but for ${kept.length} rows`);
    this.counts.givenUp += 1;
    account.hasRival ||= account.unknownFor > 0 || account.isStranger;
    Object.assign(account, {
      rows: kept,
      files: undefined,
      doubts: undefined,
      unknownFor: 0,
      isStranger: false,
      hasBackup: false,
    });
    const onHosts = this.fleet.hosts.flatMap(({ containers }) => [...containers.kept.values()]);
    for (const task of [...(this.view?.all('task') ?? []), ...onHosts.map((one) => one.task)].filter(
      isEnded,
    )) {
      account.disowned.add(task.id);
    }
  }

  private get view(): ReadView | undefined {
    return this.fleet.leader()?.manager?.parts.store.view;
  }

  private followPioneers(): void {
    for (const account of this.view === undefined ? [] : this.all()) {
      const { pioneer } = account;
      const stored = pioneer && this.view?.get('task', pioneer.id);
      if (pioneer !== undefined && !this.isWanted(pioneer)) {
        account.pioneer = undefined;
        this.giveUp(account);
      } else if (stored?.status.state === 'starting' || stored?.status.state === 'running') {
        account.pioneer = undefined;
      }
    }
  }

  private isHolderReady(account: Account): boolean {
    const holder = this.holderOf(account);
    // The marks are on the disk, so a host without it cannot report them.
    const canReport = holder !== undefined && !holder.containers.data.isMissing;
    return canReport && this.view?.get('node', holder.nodeId)?.status.state === 'ready';
  }

  /** A restored state may have a running task on no node yet. */
  private isWanted({ id, nodeId }: Task): boolean {
    const task = this.view?.get('task', id);
    return (
      task?.nodeId === nodeId &&
      !isTerminal(task.desiredState) &&
      !isTerminal(task.status.state) &&
      this.view?.get('service', task.serviceId) !== undefined
    );
  }

  private hostOf(nodeId: Id): Host | undefined {
    return this.fleet.hosts.find((host) => host.nodeId === nodeId);
  }

  private accountsOf(task: Task): readonly Account[] {
    return dataUses(task)
      .filter(({ isWritten }) => isWritten)
      .map(({ name }) => this.of(name))
      .filter(({ disowned }) => !disowned.has(task.id));
  }

  private serve(task: Task, account: Account, files: Files): void {
    if (account.disowned.has(task.id)) {
      return;
    }
    if (files.isImportCut) {
      this.violate(account, 'first-import', `${task.name} serves half an import of ${account.name}`);
    }
    const lacking = files === account.files ? 0 : lacks(files.rows, account.rows);
    if (lacking > 0) {
      const what = `${task.name} on ${task.nodeId} lacks ${lacking} of ${account.rows.length} rows of ${account.name}`;
      this.violate(account, 'rows-served', what);
    }
    account.rows = files.rows;
    account.files = files;
  }

  private moved({ names, from, to }: MoveRoute): void {
    for (const account of names.map((name) => this.of(name))) {
      const files = this.hostOf(to.nodeId)?.containers.data.visible.get(account.name);
      const holder = this.holderOf(account);
      this.counts.moved += 1;
      if (files !== undefined && holder?.nodeId === from.nodeId) {
        if (holder.containers.writes(account.name) || lacks(files.rows, account.rows) > 0) {
          this.violate(
            account,
            'moves-whole',
            `${account.name} on ${to.nodeId} lacks writes of ${from.nodeId}`,
          );
        }
        account.files = files;
      } else if (files === undefined || lacks(files.rows, account.rows) === 0) {
        // One of the hosts has gone since the last step.
        account.files = files;
      }
    }
  }

  private violate(account: Account, rule: Rule, message: string): void {
    if (account.doubts !== undefined) {
      account.doubts.push(new Violation(rule, message));
    } else if (!account.isForked) {
      this.world.violate(new Violation(rule, message));
    }
  }
}

/** How many of the wanted rows are not there. */
export function lacks(rows: readonly number[], wanted: readonly number[]): number {
  const present = new Set(rows);
  return wanted.filter((row) => !present.has(row)).length;
}

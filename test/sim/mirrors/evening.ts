// The end of a mirror's history. All faults are over, and the mirror must become current. Then one host dies for good, and a
// task must serve again.
import { countsOn } from '../../../manager/data/homes/counts.ts';
import { openChanges } from '../../../manager/data/homes/mirror_records.ts';
import { waitsIn } from '../operator/advice.ts';
import { Violation } from '../world.ts';
import type { MirrorDay } from './day.ts';
import { VOLUME } from './disk_files.ts';
import type { Servers } from './servers.ts';
import type { MirrorStep } from './steps.ts';

const HEAL_MS = 60_000;
/** So many rows show that a server is no leftover. */
const PROOF_ROWS = 8;

export class Evening {
  promotions = 0;
  choices = 0;
  private readonly day: MirrorDay;
  private readonly servers: Servers;

  constructor(day: MirrorDay, servers: Servers) {
    this.day = day;
    this.servers = servers;
  }

  async play(victim: MirrorStep['who']): Promise<void> {
    const { day } = this;
    await day.outlastFaults();
    day.terminal.log('faults are over');
    await day.hosts.activateAll();
    await this.untilWell();
    const host = day.hostOf(victim);
    if (host !== undefined) {
      day.hosts.die(host);
    }
    if (!(await this.serves(() => this.servers.last?.host !== host))) {
      throw new Violation(
        'outlives-host',
        `no task serves after the death of the ${victim}: ${this.stand()}`,
      );
    }
  }

  async untilWell(): Promise<void> {
    const { day } = this;
    const comesToRest = () => this.serves(() => this.isCurrent() || this.isOff());
    if (!(await comesToRest())) {
      if (day.record?.state === 'parting' && day.record.needsFullCopy) {
        await this.promote();
      } else if (!(await this.chooseUnmarked())) {
        throw this.stall();
      }
      // An end that has waited for the home goes on now.
      if (!(await comesToRest())) {
        throw this.stall();
      }
    }
    if (this.isCurrent()) {
      return;
    }
    await day.commands.mirror();
    if (!(await this.serves(() => this.isCurrent()))) {
      throw this.stall();
    }
  }

  /** A disk has failed, and no disk is known to be complete. A person chooses the better one, and loses what it lacks. */
  private async promote(): Promise<void> {
    const { day, servers } = this;
    const copies = [day.hostOf('home'), day.hostOf('mirror')].flatMap((host) => {
      const storage = host && day.nodes.of(host).storages.get(day.record?.id ?? '');
      const missing = [...servers.promised].filter((row) => !storage?.blocks.has(row));
      return host && storage && storage.meta.quality !== 'inconsistent' ? [{ host, missing }] : [];
    });
    const [best] = copies.sort((a, b) => a.missing.length - b.missing.length);
    if (best !== undefined) {
      this.promotions += 1;
      servers.excuse(best.missing);
      await day.commands.promote(best.host);
    }
  }

  /** A state was restored before the new home had its mark. A person types what the task advises, and may lose no row. */
  private async chooseUnmarked(): Promise<boolean> {
    const { day } = this;
    const files = day.hostOf('home')?.containers.data.visible.get(VOLUME);
    if (day.state.restored === 0 || files === undefined || files.note !== undefined) {
      return false;
    }
    const [wait] = await waitsIn(day.terminal);
    const [command = ''] = wait?.ways.flatMap(({ commands }) => commands) ?? [];
    const node = /^skein volume use --node (\S+) rows$/.exec(command)?.[1];
    this.choices += 1;
    return node !== undefined && (await day.commands.use(node)) === 'done';
  }

  /** True if the condition holds in time, while a server acknowledges rows. */
  private serves(holds: () => boolean): Promise<boolean> {
    const { counts } = this.servers;
    let before = counts.rows;
    return this.day.terminal.until(HEAL_MS, () => {
      before = holds() ? before : counts.rows;
      return counts.rows >= before + PROOF_ROWS;
    });
  }

  private isCurrent(): boolean {
    const { record } = this.day;
    const isHome = this.servers.last?.host === this.day.hostOf('home');
    return record?.state === 'current' && record.held.length > 0 && isHome && this.isIdle() && this.counts();
  }

  /** Also the generation that a failover or a swap has begun. */
  private counts(): boolean {
    const { home, held = [] } = this.day.record ?? {};
    const view = this.day.hostOf('leader')?.manager?.parts.store.view;
    const counts = view === undefined || home === undefined ? [] : countsOn(view, home.nodeId);
    return held.every(({ origin }) => counts.some(({ mark }) => mark.origin === origin));
  }

  private isOff(): boolean {
    return this.day.record === undefined && this.isIdle();
  }

  private isIdle(): boolean {
    const view = this.day.hostOf('leader')?.manager?.parts.store.view;
    return view !== undefined && openChanges(view).length === 0;
  }

  private stall(): Violation {
    return new Violation('mirror-heals', `a minute after the last fault: ${this.stand()}`);
  }

  private stand(): string {
    const { record } = this.day;
    const parts = this.day.hostOf('leader')?.manager?.parts;
    const tasks = [...(parts?.store.view.all('task') ?? [])]
      .filter(({ desiredState }) => desiredState === 'running')
      .map(
        ({ nodeId, status }) => `a task is ${status.state} on ${nodeId}: ${status.error || status.message}`,
      );
    const disks = (parts?.volumes.mirrors.holdersOf(record?.id ?? '') ?? []).map(
      ({ nodeId, report: { role, isPrimary, disk, link, problem } }) =>
        `${nodeId} is ${role}${isPrimary ? ' primary' : ''} ${disk} ${link} ${problem}`,
    );
    return [`${record?.state} with ${record?.held.length} held`, ...disks, ...tasks].join('; ');
  }
}

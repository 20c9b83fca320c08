// The database servers of a mirrored volume, and the two rules about the rows that they acknowledge. It looks only at disks
// and containers.
import type { Id } from '../../../shared/model/meta.ts';
import type { Task } from '../../../shared/model/task.ts';
import type { Host } from '../machine/host.ts';
import type { Simulation } from '../simulation.ts';
import { type Rule, Violation } from '../world.ts';
import { VOLUME } from './disk_files.ts';
import type { WriteEnd } from './drbd/drbd.ts';
import type { MirrorNodes } from './nodes.ts';

interface Server {
  readonly taskId: Id;
  readonly host: Host;
  /** Rises with each start. */
  readonly number: number;
  /** Undefined if it has found no volume to mount. */
  readonly volume: Volume | undefined;
  isWaiting: boolean;
}

interface Volume {
  rows(): ReadonlySet<number>;
  write(row: number, end: (how: WriteEnd) => void): void;
}

export class Servers {
  readonly promised = new Set<number>();
  readonly counts = { rows: 0, homes: 0, excusedRows: 0, longestPauseMs: 0 };
  /** The rows that a home acknowledged while its disk failed during a copy, until the leader knows of that failure. */
  readonly fragile = new Map<number, Host>();
  /** The one that has acknowledged last. */
  last: Server | undefined;
  private readonly simulation: Simulation;
  private readonly nodes: MirrorNodes;
  private running: readonly Server[] = [];
  private starts = 0;
  private lastRow = 0;
  private acknowledgedAt: number | undefined;

  constructor(simulation: Simulation, nodes: MirrorNodes) {
    this.simulation = simulation;
    this.nodes = nodes;
  }

  started({ id, nodeId }: Task): void {
    const host = this.simulation.fleet.hosts.find((one) => one.nodeId === nodeId);
    if (host !== undefined) {
      this.starts += 1;
      const server = { taskId: id, host, number: this.starts, volume: this.volumeOn(host), isWaiting: false };
      this.running = [...this.running, server];
    }
  }

  /** Each server that waits for no row writes another, also while it stops or is cut off. */
  write(): void {
    for (const [row, { down }] of this.fragile) {
      if (down) {
        this.excuse([row]);
      }
    }
    this.running = this.running.filter(isAlive);
    for (const server of this.running.filter(({ isWaiting }) => !isWaiting)) {
      this.lastRow += 1;
      const row = this.lastRow;
      server.isWaiting = true;
      if (server.volume === undefined) {
        crash(server);
      }
      server.volume?.write(row, (how) => {
        server.isWaiting = false;
        if (how === 'failed') {
          crash(server);
        } else if (isAlive(server)) {
          this.acknowledge(server, row, how);
        }
      });
    }
  }

  excuse(rows: readonly number[]): void {
    for (const row of rows) {
      this.counts.excusedRows += Number(this.promised.delete(row));
      this.fragile.delete(row);
    }
  }

  private acknowledge(server: Server, row: number, how: WriteEnd): void {
    const { host, number, volume } = server;
    const { last } = this;
    if (last !== undefined && last.number > number && last.host !== host) {
      this.violate(
        'one-writer',
        `${host.name} acknowledges row ${row}, after ${last.host.name} has taken over`,
      );
    }
    if (last !== server) {
      this.simulation.world.log(host.name, `serves, with ${this.promised.size} rows promised`);
      this.counts.homes += Number(last?.host !== host);
    }
    const rows = how === 'done' ? volume?.rows() : undefined;
    // Only a copy can take rows from a server that has had them all.
    if (rows !== undefined && (last !== server || rows.size <= this.promised.size)) {
      const missing = [...this.promised].filter((one) => !rows.has(one));
      if (missing.length > 0) {
        this.violate('home-has-writes', `${host.name} serves without the rows ${missing.join()}`);
      }
    }
    if (how === 'partial') {
      this.fragile.set(row, host);
    }
    const { now } = this.simulation.world;
    this.counts.longestPauseMs = Math.max(
      this.counts.longestPauseMs,
      Math.round(now - (this.acknowledgedAt ?? now)),
    );
    this.acknowledgedAt = now;
    this.promised.add(row);
    this.counts.rows += 1;
    this.last = server;
  }

  private volumeOn(host: Host): Volume | undefined {
    const files = host.containers.data.open(VOLUME);
    if (files.mirror === undefined) {
      return {
        rows: () => new Set(files.rows),
        write: (row, end) => {
          files.rows = [...files.rows, row];
          end('done');
        },
      };
    }
    const device = this.nodes.of(host).deviceOf(files.mirror);
    return files.isBound
      ? { rows: () => device.content(), write: (row, end) => device.write([row], false, end) }
      : undefined;
  }

  private violate(rule: Rule, message: string): void {
    this.simulation.world.violate(new Violation(rule, message));
  }
}

function isAlive({ host, taskId }: Server): boolean {
  return host.containers.kept.get(taskId)?.alive === true;
}

function crash({ host, taskId }: Server): void {
  host.agent?.executor.exit(taskId, 1);
  const kept = host.containers.kept.get(taskId);
  if (kept !== undefined) {
    kept.alive = false;
  }
}

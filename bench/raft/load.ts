// The load that both groups get: one process, one connection, so many clients that each wait for the answer to
// their last write before they send the next. Writes that fail end the bench: nothing fails here.
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { quantile } from '../support/numbers.ts';
import { type Group, MEMBERS } from './contender.ts';

export interface LoadOptions {
  readonly clients: number;
  readonly seconds: number;
  /** Not measured. With one client, V8 needs tens of seconds to compile what is hot. */
  readonly warmUpSeconds: number;
  readonly valueBytes: number;
}

/** The machine's speed hardly changes in such a turn, and a manager's burst of lone writes outlasts the turns of the others. */
const TURN_SECONDS = 0.4;

export interface LoadResult {
  readonly clients: number;
  readonly writes: number;
  readonly writesPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU time of one write, microseconds: of each member, the leader first, and of the client process. */
  readonly memberCpuUs: readonly number[];
  readonly clientCpuUs: number;
  /** Shares of the machine's CPU time while it was measured: all that was used, and by members and client alone. */
  readonly machineBusy: number;
  readonly ownBusy: number;
}

/** Written one after the other, so that no value is like the last. */
const VALUES = 64;

/** What one group did in one turn. */
interface Turn {
  readonly latencies: readonly number[];
  readonly tookMs: number;
  readonly memberMs: readonly number[];
  readonly clientMs: number;
  /** Of all cores. */
  readonly machineMs: number;
  readonly idleMs: number;
}

/** Several groups take short turns, so that a change of the machine's speed hits all alike. */
export async function load(groups: readonly Group[], options: LoadOptions): Promise<readonly LoadResult[]> {
  const values = Array.from({ length: VALUES }, () =>
    randomBytes(options.valueBytes).toString('hex').slice(0, options.valueBytes),
  );
  const inTurns = async (seconds: number): Promise<readonly (readonly Turn[])[]> => {
    const count = groups.length === 1 ? 1 : Math.ceil(seconds / TURN_SECONDS);
    const turns = groups.map((): Turn[] => []);
    for (let round = 0; round < count; round += 1) {
      for (const [at, group] of groups.entries()) {
        turns[at]?.push(
          await measure(group, () => writeFor(seconds / count, group, options.clients, values)),
        );
      }
    }
    return turns;
  };
  await inTurns(options.warmUpSeconds);
  return (await inTurns(options.seconds)).map((turns) => resultOf(turns, options.clients));
}

async function measure(group: Group, write: () => Promise<readonly number[]>): Promise<Turn> {
  const machineBefore = await machineMs();
  const cpuBefore = await Promise.all(group.pids.map(cpuMs));
  const ownBefore = process.cpuUsage();
  const started = performance.now();
  const latencies = await write();
  const tookMs = performance.now() - started;
  const own = process.cpuUsage(ownBefore);
  const cpuAfter = await Promise.all(group.pids.map(cpuMs));
  const machineAfter = await machineMs();
  return {
    latencies,
    tookMs,
    memberMs: cpuAfter.map((after, at) => after - (cpuBefore[at] ?? 0)),
    clientMs: (own.user + own.system) / 1000,
    machineMs: machineAfter.totalMs - machineBefore.totalMs,
    idleMs: machineAfter.idleMs - machineBefore.idleMs,
  };
}

function resultOf(turns: readonly Turn[], clients: number): LoadResult {
  const total = (of: (turn: Turn) => number) => sum(turns.map(of));
  const latencies = turns.flatMap((turn) => turn.latencies);
  const writes = latencies.length;
  const memberMs = Array.from({ length: MEMBERS }, (_, at) => total((turn) => turn.memberMs[at] ?? 0));
  const clientMs = total((turn) => turn.clientMs);
  const allMs = total((turn) => turn.machineMs);
  return {
    clients,
    writes,
    writesPerSecond: (writes * 1000) / total((turn) => turn.tookMs),
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    memberCpuUs: memberMs.map((ms) => (ms * 1000) / writes),
    clientCpuUs: (clientMs * 1000) / writes,
    machineBusy: 1 - total((turn) => turn.idleMs) / allMs,
    ownBusy: (clientMs + sum(memberMs)) / allMs,
  };
}

async function writeFor(
  seconds: number,
  group: Group,
  clients: number,
  values: readonly string[],
): Promise<readonly number[]> {
  const end = performance.now() + seconds * 1000;
  const latencies: number[] = [];
  const client = async (number: number): Promise<void> => {
    const put = group.put(number);
    for (let turn = number; ; turn += 1) {
      const sent = performance.now();
      if (sent >= end) {
        return;
      }
      await put(values[turn % values.length] ?? '');
      latencies.push(performance.now() - sent);
    }
  };
  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
  return latencies;
}

/** CPU time of a process so far; the kernel counts in hundredths of a second. */
async function cpuMs(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * 10;
}

/** CPU time of all cores since the machine started, and how much of it nobody wanted. */
async function machineMs(): Promise<{ readonly totalMs: number; readonly idleMs: number }> {
  const [line = ''] = (await readFile('/proc/stat', 'utf8')).split('\n');
  // user, nice, system, idle, iowait, irq, softirq, steal; what follows is contained in user.
  const ticks = line.trim().split(/\s+/).slice(1, 9).map(Number);
  return { totalMs: sum(ticks) * 10, idleMs: ((ticks[3] ?? 0) + (ticks[4] ?? 0)) * 10 };
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

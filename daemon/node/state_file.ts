// What a node remembers of its cluster between two starts, besides its certificate: its addresses and the managers.
import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { WorkQueue } from '../../shared/async/work_queue.ts';
import { writeDurably } from '../../shared/durable_file.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { ManagerPeer } from '../../shared/protocol/dispatcher.ts';

export interface NodeState {
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  readonly dataPathAddress: string;
  /** The interface that had each of these addresses when the node chose it. */
  readonly interfaces: Readonly<Record<string, string>>;
  /** The last list of managers. The agent and a restarting manager ask them. */
  readonly managers: readonly ManagerPeer[];
}

export function addressesOf(state: NodeState): string[] {
  return state.managers.map((manager) => manager.address);
}

export class StateFile {
  private readonly path: string;
  /** Writes never overlap, because they share one temporary file. */
  private readonly writes = new WorkQueue();

  constructor(directory: string) {
    this.path = join(directory, 'node.json');
  }

  /** undefined when the node is in no swarm. @throws SkeinError `state-unreadable` naming the file */
  async load(): Promise<NodeState | undefined> {
    let text: string;
    try {
      text = await readFile(this.path, 'utf8');
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
        return undefined;
      }
      throw error;
    }
    return readState(text, this.path);
  }

  /** Replaces the file so that a crash leaves the old or the new one. */
  save(state: NodeState): Promise<void> {
    return this.writes.run(() => this.write(state));
  }

  private async write(state: NodeState): Promise<void> {
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 });
    await writeDurably(this.path, `${JSON.stringify(state, undefined, 2)}\n`);
  }

  async remove(): Promise<void> {
    await this.writes.settled();
    await rm(this.path, { force: true });
  }
}

/** @throws SkeinError `state-unreadable` naming the file */
export function readState(text: string, path: string): NodeState {
  try {
    return parseState(JSON.parse(text));
  } catch (error) {
    throw new SkeinError(
      'internal',
      'state-unreadable',
      `${path} is damaged: restore it from a backup, or remove the directory it is in and join again`,
      { cause: error },
    );
  }
}

function parseState(value: unknown): NodeState {
  const text = (from: unknown, name: string): string => {
    const field: unknown = typeof from === 'object' && from !== null ? Reflect.get(from, name) : undefined;
    if (typeof field !== 'string') {
      throw new Error(`${name} is missing`);
    }
    return field;
  };
  const managers: unknown =
    typeof value === 'object' && value !== null ? Reflect.get(value, 'managers') : undefined;
  if (!Array.isArray(managers)) {
    throw new Error('managers is missing');
  }
  return {
    listenAddress: text(value, 'listenAddress'),
    advertiseAddress: text(value, 'advertiseAddress'),
    dataPathAddress: text(value, 'dataPathAddress'),
    interfaces: interfacesIn(value),
    managers: managers.map((item) => ({ nodeId: text(item, 'nodeId'), address: text(item, 'address') })),
  };
}

/** Empty in a file of an older version: its addresses stay as they are. */
function interfacesIn(value: unknown): Readonly<Record<string, string>> {
  const found: unknown =
    typeof value === 'object' && value !== null ? Reflect.get(value, 'interfaces') : undefined;
  const entries = typeof found === 'object' && found !== null ? Object.entries(found) : [];
  return Object.fromEntries(
    entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
  );
}

// Stores the raft id of this manager before its log exists. A manager that stops between joining and its first
// entry then returns under the same id. Later the log itself names the id.
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../shared/durable_file.ts';
import { SkeinError } from '../../shared/errors.ts';
import type { RaftMember } from '../../shared/protocol/raft.ts';

export interface MemberFile {
  readonly raftId: number;
  /** The members at the time of the join. */
  readonly members: readonly RaftMember[];
  /** A leader has shown that the log does not fit its own. The next leader would not know, so the member remembers it. */
  readonly isBehind?: true;
}

const NAME = 'member.json';

export async function readMember(directory: string): Promise<MemberFile | undefined> {
  let text: string;
  try {
    text = await readFile(join(directory, NAME), 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
  const parsed = parse(text);
  if (!isMemberFile(parsed)) {
    throw new SkeinError(
      'internal',
      'member-unreadable',
      `${join(directory, NAME)} is damaged: demote this manager on another one, and promote it again`,
    );
  }
  return parsed;
}

/** Undefined for text that is not JSON, which `isMemberFile` then refuses. */
function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isMemberFile(value: unknown): value is MemberFile {
  if (typeof value !== 'object' || value === null) {
    return false;
  }
  const members: unknown = Reflect.get(value, 'members');
  return (
    Number.isSafeInteger(Reflect.get(value, 'raftId')) && Array.isArray(members) && members.every(isMember)
  );
}

function isMember(value: unknown): value is RaftMember {
  return (
    typeof value === 'object' &&
    value !== null &&
    Number.isSafeInteger(Reflect.get(value, 'raftId')) &&
    ['nodeId', 'address'].every((name) => typeof Reflect.get(value, name) === 'string') &&
    typeof Reflect.get(value, 'learner') === 'boolean'
  );
}

export async function writeMember(directory: string, member: MemberFile): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeDurably(join(directory, NAME), JSON.stringify(member));
}

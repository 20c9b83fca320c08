// Finds the ids of the host that `--userns-remap` means, in the host's account files (subuid(5)). Pure.
import { SkeinError } from '../../../shared/errors.ts';
import { type IdMap, USUAL_IDS } from '../../../shared/system_calls/id_map.ts';

/** The texts of the files of these names in /etc. */
export type AccountFiles = Readonly<Record<'passwd' | 'group' | 'subuid' | 'subgid', string>>;

/** Docker's account for `default`. */
const DEFAULT_ACCOUNT = 'dockremap';
/** Many programs take higher ids for negative numbers. */
const ID_END = 2 ** 31;

/**
 * @param wish `default`, `USER[:GROUP]` by name or number, or `FIRST+COUNT`
 * @throws SkeinError `bad-flag`
 */
export function findIdMap(wish: string, files: AccountFiles): IdMap {
  const [, first, count] = /^(\d+)\+(\d+)$/.exec(wish) ?? [];
  const map =
    first === undefined
      ? ofAccount(wish, files)
      : { uid: Number(first), gid: Number(first), count: Number(count) };
  if (Math.min(map.uid, map.gid, map.count) < USUAL_IDS || Math.max(map.uid, map.gid) + map.count > ID_END) {
    throw refused(`it needs at least ${USUAL_IDS} ids in a row, between ${USUAL_IDS} and ${ID_END}`);
  }
  return map;
}

function ofAccount(wish: string, files: AccountFiles): IdMap {
  const [user = '', group, ...more] = (wish === 'default' ? DEFAULT_ACCOUNT : wish).split(':');
  if (user === '' || group === '' || more.length > 0) {
    throw refused(`it takes default, USER, USER:GROUP or FIRST+COUNT, not '${wish}'`);
  }
  const userNames = namesOf(user, files.passwd);
  const users = rangeOf(userNames, files, 'subuid');
  const groups = rangeOf(group === undefined ? userNames : namesOf(group, files.group), files, 'subgid');
  return { uid: users.first, gid: groups.first, count: Math.min(users.count, groups.count) };
}

/** A range may be listed under an account's name or under its number. */
function namesOf(account: string, accounts: string): readonly string[] {
  const [name = account, , id = account] =
    rowsOf(accounts).find((row) => row[0] === account || row[2] === account) ?? [];
  return [name, id];
}

/** The account's largest range. */
function rangeOf(names: readonly string[], files: AccountFiles, file: 'subuid' | 'subgid') {
  const [range] = rowsOf(files[file])
    .filter(([name = '', ...numbers]) => names.includes(name) && /^\d+:\d+$/.test(numbers.join(':')))
    .map(([, first, count]) => ({ first: Number(first), count: Number(count) }))
    .sort((one, other) => other.count - one.count);
  if (range === undefined) {
    throw refused(
      `/etc/${file} has no ids for ${names[0]}: add a line with ids that nobody has, such as ${names[0]}:1000000:${USUAL_IDS}`,
    );
  }
  return range;
}

function rowsOf(text: string): readonly (readonly string[])[] {
  return text.split('\n').map((line) => line.trim().split(':'));
}

function refused(reason: string): SkeinError {
  return new SkeinError('invalid', 'bad-flag', `--userns-remap: ${reason}`);
}

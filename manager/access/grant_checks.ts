// Checks a new grant. Its name and keys go into the managers' authorized_keys, so nothing else may pass for one. No error
// quotes a value that it refuses, because people paste private keys into the wrong place.
import { GRANT_NAME, GRANT_NAME_RULE, STACK_PATTERN } from '../../shared/api/access.ts';
import { readSshKey } from '../../shared/formats/ssh_key.ts';
import type { Grant, GrantSpec } from '../../shared/model/access.ts';
import { invalid, nameTaken, precondition } from '../control/errors.ts';

/** sshd reads all keys at each login, and each daemon gets all grants at each change. */
const MAX_GRANTS = 500;
const MAX_KEYS = 20;
const MAX_PATTERNS = 100;
const LAST_END = Date.UTC(2200, 0);
/** The records of changes use these for clients without a grant. */
const RESERVED_NAMES = ['root', 'unknown'];

/** @returns the spec with its defaults, and without repeats or comments. @throws SkeinError */
export function checkGrant(spec: GrantSpec, others: readonly Grant[]): GrantSpec {
  const { name, endsAt } = spec;
  if (!GRANT_NAME.test(name)) {
    throw invalid(GRANT_NAME_RULE);
  }
  if (RESERVED_NAMES.includes(name.toLowerCase())) {
    throw invalid(`${name} stands for clients without a grant: choose another name`);
  }
  if (endsAt < 0 || endsAt > LAST_END) {
    throw invalid('the grant would end after the year 2199: leave out --ttl for a grant without an end');
  }
  const checked = { ...spec, stacks: checkStacks(spec), sshKeys: checkKeys(spec.sshKeys) };
  if (others.some((other) => other.spec.name === name)) {
    throw nameTaken(`grant ${name} exists: run \`skein access rm ${name}\` first`);
  }
  const holder = others.find((other) => other.spec.sshKeys.some((key) => checked.sshKeys.includes(key)));
  if (holder !== undefined) {
    throw precondition(
      `grant ${holder.spec.name} has this key, and a key opens only one grant: make another key, or run \`skein access rm ${holder.spec.name}\``,
    );
  }
  if (others.length >= MAX_GRANTS) {
    throw precondition(`a cluster has at most ${MAX_GRANTS} grants: remove one with \`skein access rm\``);
  }
  return checked;
}

function checkStacks({ role, stacks }: GrantSpec): readonly string[] {
  if (stacks.length > MAX_PATTERNS) {
    throw invalid(`a grant has at most ${MAX_PATTERNS} stacks: name several by a pattern, such as 'shop*'`);
  }
  if (!stacks.every((pattern) => STACK_PATTERN.test(pattern))) {
    throw invalid("--stack takes the name of a stack, or its beginning with * at the end, such as 'shop*'");
  }
  if (role === 'admin' && stacks.some((pattern) => pattern !== '*')) {
    throw invalid('an admin has all stacks: leave out --stack, or give the role deploy');
  }
  if (role === 'deploy' && stacks.length === 0) {
    throw invalid("the role deploy needs its stacks: add --stack NAME, or --stack '*' for all");
  }
  return stacks.length === 0 ? ['*'] : [...new Set(stacks)];
}

function checkKeys(lines: readonly string[]): readonly string[] {
  if (lines.length > MAX_KEYS) {
    throw invalid(`a grant has at most ${MAX_KEYS} keys: give each person a grant`);
  }
  const keys = lines.map((line, at) => {
    const read = readSshKey(line);
    if ('problem' in read) {
      throw invalid(`key ${at + 1} ${read.problem}`);
    }
    return read.key;
  });
  return [...new Set(keys)];
}

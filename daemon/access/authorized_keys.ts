// The text of the account's authorized_keys: each key may run one command, which names its grant to skeind. Pure.
import { GRANT_NAME } from '../../shared/api/access.ts';
import { readSshKey } from '../../shared/formats/ssh_key.ts';
import type { Grant } from '../../shared/model/access.ts';
import { shellWord } from '../../shared/text.ts';

/** skeind refuses a grant at its end. sshd takes the key this much longer, because only skeind can tell the user why. */
const EXPLAINED_MS = 7 * 86_400_000;

/** @param program the forced command's words, up to the grant's name */
export function authorizedKeys(grants: Iterable<Grant>, program: readonly string[]): string {
  return [...grants].flatMap((grant) => linesOf(grant, program)).join('');
}

/** The leader has checked the grant. It is checked again, because a restored backup may hold anything. */
function linesOf({ id, spec }: Grant, program: readonly string[]): readonly string[] {
  if (!GRANT_NAME.test(spec.name) || !/^\w+$/.test(id)) {
    return [];
  }
  // sshd may accept variables from the user, and Node.js obeys some.
  const words = ['/usr/bin/env', '-i', ...program, spec.name, id].map(shellWord);
  const command = `exec ${words.join(' ')} "$SSH_ORIGINAL_COMMAND"`;
  const options = [
    'restrict',
    ...(spec.endsAt === 0 ? [] : [`expiry-time="${dayOf(spec.endsAt + EXPLAINED_MS)}"`]),
    `command="${command.replaceAll('"', '\\"')}"`,
  ];
  return spec.sshKeys
    .map(readSshKey)
    .filter((read) => 'key' in read)
    .map(({ key }) => `${options.join(',')} ${key} ${spec.name}\n`);
}

/** sshd reads it in the host's time zone. Only OpenSSH 9.1 and later can be told another. */
function dayOf(time: number): string {
  return new Date(time).toISOString().slice(0, 10).replaceAll('-', '');
}

// Adds advice to what ssh or a server says when a login fails, or is of no use. Pure.
import type { SshTarget } from '../client/ssh.ts';

const NEEDS_SUDO = 'That user needs sudo. Without a terminal, sudo must not ask for a password.';
/** Characters that are enough to find the line. */
const GREETING_SHOWN = 40;

interface Host {
  /** As the user wrote it. */
  readonly name: string;
  readonly target: SshTarget;
}

/** The caller puts the host's name before the text, so ssh's mention of it is dropped. That of a jump host stays. */
export function refusalText(said: string, { name, target }: Host): string {
  const words = said.replace(`${target.user}@${target.host}: Permission denied`, 'Permission denied');
  const advice = adviceFor(said, name.slice(name.lastIndexOf('@') + 1));
  return advice === undefined ? words : `${words}\n${advice}`;
}

/** skeind's answers come by the same standard output. */
export function greetingText(greeting: string): string {
  const line = JSON.stringify(greeting.trim().slice(0, GREETING_SHOWN));
  return `its login shell prints ${line} before each command. Let its start files, such as ~/.bashrc, print only on a terminal`;
}

function adviceFor(said: string, address: string): string | undefined {
  const user = /login as the user "(\w[\w.-]*)"/.exec(said)?.[1];
  // cloud-init writes NONE if the image has no such user.
  if (user !== undefined && user !== 'NONE') {
    return `Use ${user}@${address}. ${NEEDS_SUDO}`;
  }
  if (said.includes('Permission denied (')) {
    return `Give ssh the right key, by ssh-add or --ssh-config. Or name another user, such as admin@${address} on a cloud image. ${NEEDS_SUDO}`;
  }
  return said.includes('Host key verification failed')
    ? 'Log in with ssh once, and compare the fingerprint with that of the server.'
    : undefined;
}

// Builds the two parts by which grants come in over ssh: the keys that sshd reads, and the socket of their forced command.
import { join } from 'node:path';
import type { Startable } from '../../shared/lifecycle.ts';
import type { Logger } from '../../shared/log.ts';
import { GrantSocket, type GrantSocketDependencies } from './grant_socket.ts';
import { SshKeys } from './ssh_keys.ts';

export function createSshAccess(
  dependencies: GrantSocketDependencies & { readonly log: Logger },
  { execRoot, etc }: { readonly execRoot: string; readonly etc: string },
): { readonly grantSocket: Startable; readonly sshKeys: SshKeys } {
  const socket = join(execRoot, 'grants.sock');
  const script = join(import.meta.dirname, '..', '..', '..', 'bin', 'ssh_command.js');
  const grantSocket = new GrantSocket(dependencies, { path: socket });
  const trust = (uid: number | undefined) => grantSocket.trust(uid);
  return { grantSocket, sshKeys: new SshKeys({ ...dependencies, trust }, { etc, script, socket }) };
}

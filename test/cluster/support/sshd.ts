// Real sshd on hosts of the lab, and users with a key each. A user's `ssh` knows only that key and the lab's hosts.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type CommandOptions, type CommandResult, run } from './command.ts';
import { addressOf, type Host, lab, projectRoot, stateOf, subnet } from './lab.ts';

/** deploy/prepare.sh --test unpacks it. */
export const hasSshd = existsSync('/var/cache/skein-test/sshd/usr/sbin/sshd');

/** It listens until the host is killed. A host that boots again needs a new one. */
export async function startSshd(host: Host, usesPam = true): Promise<void> {
  await lab.shape(host, 'sshd', usesPam ? 'yes' : 'no');
}

export function sshAddressOf(host: Host): string {
  return `ssh://skein@${addressOf(host)}`;
}

/** Empty while there is no such file. */
export function authorizedKeysOf(host: Host): string {
  const file = join(dirname(stateOf(host)), 'ssh', host, 'home/.ssh/authorized_keys');
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}

export class SshUser {
  readonly home = mkdtempSync(join(tmpdir(), 'skt-ssh-'));
  /** For `skein access add --ssh-key`. */
  readonly publicKey = join(this.home, 'key.pub');
  /** With these, `skein`, `docker` and `ssh` log in as this user. */
  readonly env = { HOME: this.home, PATH: `${this.home}:${projectRoot}bin:${process.env['PATH']}` };

  constructor() {
    const { home } = this;
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(home, 'key')]);
    const settings = [
      `Host ${subnet}.*`,
      `IdentityFile ${home}/key`,
      'IdentitiesOnly yes',
      'IdentityAgent none',
      'BatchMode yes',
      'StrictHostKeyChecking accept-new',
      `UserKnownHostsFile ${home}/known_hosts`,
      'LogLevel ERROR',
      // The default exchange takes a fifth of a second on a slow machine.
      'KexAlgorithms curve25519-sha256',
    ];
    writeFileSync(join(home, 'config'), `${settings.join('\n')}\n`);
    // ssh looks for its settings in the account's home, whatever HOME says.
    writeFileSync(join(home, 'ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${home}/config "$@"\n`, {
      mode: 0o755,
    });
  }

  close(): void {
    rmSync(this.home, { recursive: true, force: true });
  }

  /** Runs a program, such as `skein`, with this user's environment. */
  run([program = '', ...args]: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    return run(program, args, { ...options, env: { ...this.env, ...options.env } });
  }

  skein(host: Host, args: readonly string[], options?: CommandOptions): Promise<CommandResult> {
    return this.run(['skein', '-H', sshAddressOf(host), ...args], options);
  }
}

// Bare Debian servers with systemd and sshd, in namespaces of this machine, and a user's key for them. The user sits at their
// switch, so ssh can reach nothing else.
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The first time, the servers' root is made. */
export const SERVER_LIMIT_MS = 900_000;
const SWITCH = `/run/netns/${process.env['SKEIN_LAB'] ?? 'skein'}-debian-switch`;

/** Recommended packages stay out, because apparmor would load its profiles into this machine's kernel. */
const SET_UP = `
echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/lab
echo "127.0.1.1 $(hostname)" >>/etc/hosts
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
useradd -m -p '*' admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
for home in /root /home/admin; do mkdir -p $home/.ssh; echo "$1" >$home/.ssh/authorized_keys; done
cat /etc/ssh/ssh_host_ed25519_key.pub`;

export class Servers {
  readonly sshConfig: string;
  readonly knownHosts: string;
  private readonly project: string;
  private readonly folder: string;
  private readonly numbers: readonly number[];

  /** @param folder an empty one, for the user's files */
  constructor(project: string, folder: string, count: number) {
    this.project = project;
    this.folder = folder;
    this.numbers = Array.from({ length: count }, (_, at) => at + 1);
    this.sshConfig = join(folder, 'ssh_config');
    this.knownHosts = join(folder, 'known_hosts');
  }

  /** ssh then knows them as h1, h2 and so on, with the users root and admin. */
  async start(suite = 'bookworm'): Promise<void> {
    const key = join(this.folder, 'key');
    await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
    let config = `IdentityFile ${key}\nIdentitiesOnly yes\nIdentityAgent none\nUserKnownHostsFile ${this.knownHosts}\n`;
    let known = '';
    for (const number of this.numbers) {
      await this.control(number, 'up', suite);
      known += `10.0.0.${number} ${await this.sh(number, SET_UP, await readFile(`${key}.pub`, 'utf8'))}\n`;
      config += `Host h${number}\n  HostName 10.0.0.${number}\n`;
    }
    await writeFile(this.sshConfig, config);
    await writeFile(this.knownHosts, known);
  }

  async stop(): Promise<void> {
    for (const number of this.numbers) {
      await this.control(number, 'down');
    }
  }

  /** Ends a server for good, with its disk. */
  async kill(number: number): Promise<void> {
    await this.control(number, 'down');
  }

  /** Runs a script on a server, without ssh. @returns its output */
  sh(number: number, script: string, ...args: readonly string[]): Promise<string> {
    return this.control(number, 'exec', 'bash', '-ec', `cd /root\n${script}`, 'bash', ...args);
  }

  /** Copies files to a server's /root. */
  async put(number: number, ...files: readonly string[]): Promise<void> {
    await this.control(number, 'put', ...files);
  }

  /** The arguments for nsenter that run a command as the user, in the user's folder. */
  asUser(...command: readonly string[]): readonly string[] {
    return [`--net=${SWITCH}`, `--wd=${this.folder}`, ...command];
  }

  clusterUp(...args: readonly string[]): readonly string[] {
    return [join(this.project, 'bin/skein'), 'cluster', 'up', '-F', this.sshConfig, ...args];
  }

  private control(number: number, ...args: readonly string[]): Promise<string> {
    return run(join(this.project, 'test/install/debian_host.sh'), args, {
      SKEIN_DEBIAN_HOST: String(number),
    });
  }
}

async function run(file: string, args: readonly string[], env = {}): Promise<string> {
  const options = { env: { ...process.env, ...env }, timeout: SERVER_LIMIT_MS };
  return (await promisify(execFile)(file, args, options)).stdout.trim();
}

// Debian's knot as the name server of two zones, and two hooks that change one of them. `other.test` takes no update.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';

/** `deploy/prepare.sh --test` unpacks Debian 13's acme.sh and pebble here. Debian 12's pebble has no ARI. */
const ACME_TOOLS = '/var/cache/skein-test/acme/usr/bin';
export const ACME_SH = `${ACME_TOOLS}/acme.sh`;
export const NEWER_PEBBLE = `${ACME_TOOLS}/pebble`;
export const hasAcmeTools = existsSync(ACME_SH) && existsSync(NEWER_PEBBLE);
export const hasKnot = existsSync('/usr/sbin/knotd') && existsSync('/usr/bin/knsupdate');

export class Knot {
  /** Of the key that may change `shop.test`. */
  readonly secret = randomBytes(32).toString('base64');
  /** For `PATH`: has acme.sh, and knot's nsupdate. */
  readonly programs: string;
  readonly ownHook: string;
  private readonly folder: string;
  private readonly address: string;
  private readonly port: number;
  private child: ChildProcess | undefined;

  constructor(folder: string, address: string, port: number) {
    this.folder = folder;
    this.address = address;
    this.port = port;
    this.programs = `${folder}/bin`;
    this.ownHook = `${folder}/own-hook`;
  }

  get acmeShKeys(): string {
    const { address, port, folder } = this;
    return `NSUPDATE_SERVER=${address}\nNSUPDATE_SERVER_PORT=${port}\nNSUPDATE_KEY=${folder}/tsig\nNSUPDATE_ZONE=shop.test\n`;
  }

  /**
   * @param records further lines of each zone
   * @param prefix a command that runs knot elsewhere
   */
  start(records: string, prefix: readonly string[] = []): void {
    const { folder, address, port, secret } = this;
    const zone = `$TTL 1\n@ SOA ns hostmaster 1 60 60 60 1\n@ NS ns\nns A ${address}\n${records}\n`;
    writeFileSync(`${folder}/shop.test.zone`, zone);
    writeFileSync(`${folder}/other.test.zone`, zone);
    writeFileSync(
      `${folder}/knot.conf`,
      `server:
  listen: ${address}@${port}
  rundir: ${folder}
database:
  storage: ${folder}
key:
  - id: acme
    algorithm: hmac-sha256
    secret: ${secret}
acl:
  - id: acme
    key: acme
    action: update
template:
  - id: default
    storage: ${folder}
zone:
  - domain: shop.test
    acl: acme
  - domain: other.test
`,
    );
    this.writeHooks();
    const [program = '', ...words] = [...prefix, '/usr/sbin/knotd', '-c', `${folder}/knot.conf`];
    this.child = spawn(program, words, { stdio: 'ignore' });
  }

  stop(): void {
    this.child?.kill('SIGKILL');
  }

  private writeHooks(): void {
    const { folder, address, port, programs } = this;
    mkdirSync(programs);
    symlinkSync(ACME_SH, `${programs}/acme.sh`);
    symlinkSync('/usr/bin/knsupdate', `${programs}/nsupdate`);
    writeFileSync(`${folder}/tsig`, `hmac-sha256:acme:${this.secret}\n`);
    const script = `#!/bin/sh
[ "$1" = present ] && change=add || change=delete
knsupdate <<END
server ${address} ${port}
key hmac-sha256:acme $TSIG_SECRET
zone shop.test.
update $change $2 60 TXT "$3"
send
END
`;
    writeFileSync(this.ownHook, script, { mode: 0o755 });
  }
}

// Debian's pebble as an ACME CA on the lab's client, with a name server of its own. It really fetches each challenge.
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { run } from './command.ts';
import { eventually } from './eventually.ts';
import { clientAddress, lab, namespaceOf } from './lab.ts';

const ENV = { PEBBLE_VA_NOSLEEP: '1', PEBBLE_AUTHZREUSE: '0' };
const NAME_SERVER = '127.0.0.1:8053';
const NAME_CONTROL = '127.0.0.1:8055';

/** Writes a self-signed `PATH.crt` and its `PATH.key`. */
export async function writeSelfSigned(path: string, altName: string): Promise<void> {
  const line = `req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=own -addext subjectAltName=${altName}`;
  await run('openssl', [...line.split(' '), '-days', '90', '-keyout', `${path}.key`, '-out', `${path}.crt`]);
}

interface Variant {
  readonly program?: string;
  /** In place of its own, which `point` changes. */
  readonly nameServer?: string;
  /** The external account that it demands. */
  readonly binding?: { readonly id: string; readonly key: string };
}

export class Pebble {
  readonly directory = `https://${clientAddress}:14000/dir`;
  /** Verifies pebble's own server. */
  readonly serverRoot: string;
  /** Verifies what pebble issues. */
  readonly root: string;
  private readonly folder: string;
  private readonly children: ChildProcess[] = [];
  private output = '';
  private freezeAt: RegExp | undefined;

  constructor(folder: string) {
    this.folder = folder;
    this.serverRoot = `${folder}/pebble.crt`;
    this.root = `${folder}/root.crt`;
  }

  async start(
    lifeSeconds: number,
    { program = 'pebble', nameServer = NAME_SERVER, binding }: Variant = {},
  ): Promise<void> {
    await writeSelfSigned(`${this.folder}/pebble`, `IP:${clientAddress}`);
    const pebble = {
      listenAddress: `${clientAddress}:14000`,
      managementListenAddress: `${clientAddress}:15000`,
      certificate: this.serverRoot,
      privateKey: `${this.folder}/pebble.key`,
      httpPort: 80,
      tlsPort: 443,
      certificateValidityPeriod: lifeSeconds,
      ...(binding && {
        externalAccountBindingRequired: true,
        externalAccountMACKeys: { [binding.id]: binding.key },
      }),
    };
    await writeFile(`${this.folder}/pebble.json`, JSON.stringify({ pebble }));
    const unused = ['http01', 'https01', 'tlsalpn01', 'defaultIPv4', 'defaultIPv6'].map(
      (flag) => `-${flag}=`,
    );
    this.spawn('pebble-challtestsrv', '-dns01', NAME_SERVER, '-management', NAME_CONTROL, ...unused);
    this.spawn(program, '-config', `${this.folder}/pebble.json`, '-dnsserver', nameServer);
    await this.ask(this.directory);
    await writeFile(this.root, await this.ask(`https://${clientAddress}:15000/roots/0`));
  }

  async point(host: string, address: string): Promise<void> {
    await this.ask(`http://${NAME_CONTROL}/add-a`, '-d', JSON.stringify({ host, addresses: [address] }));
  }

  get issued(): number {
    return this.output.split('Issued certificate serial').length - 1;
  }

  get orders(): number {
    return this.output.split('Added order').length - 1;
  }

  /** Stops the CA as soon as the next order is proven. */
  async freezeInOrder(cause: () => Promise<unknown>): Promise<void> {
    // Now and then pebble reuses a proof, whatever its settings say.
    this.freezeAt = /set VALID|POST \/finalize-order/;
    await cause();
    await eventually('a proven order', 90_000, async () => this.freezeAt === undefined);
  }

  signal(name: 'SIGCONT' | 'SIGKILL'): void {
    for (const child of this.children) {
      child.kill(name);
    }
  }

  private spawn(...command: readonly string[]): void {
    const child = spawn('nsenter', [`--net=${namespaceOf('client')}`, ...command], {
      env: { ...ENV, PATH: process.env['PATH'] },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.children.push(child);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.output += text;
      if (this.freezeAt?.test(text)) {
        child.kill('SIGSTOP');
        this.freezeAt = undefined;
      }
    });
  }

  private async ask(...words: readonly string[]): Promise<string> {
    const curl = ['curl', '-fsS', '--noproxy', '*', '--cacert', this.serverRoot, ...words];
    return (await eventually('an answer of pebble', 60_000, () => lab.exec('client', curl))).stdout;
  }
}

// The certificates in a running worker. A new one is added before the old one goes, and a name keeps its old one if
// HAProxy refuses the new one.
import { errorMessage } from '../../shared/errors.ts';
import type { CommandSocket } from './command_socket.ts';
import { BUFFER_BYTES, certificateLine, RESERVE_BYTES } from './config.ts';
import { hasCode, proxyFailed } from './errors.ts';
import type { ProxyFiles } from './files.ts';
import { FILE } from './names.ts';
import type { WantedCertificate } from './wanted.ts';

/** Leaves room for the command, and for HAProxy's reserve. */
const PEM_MAX_BYTES = BUFFER_BYTES - RESERVE_BYTES - 1_024;

export class LoadedCertificates {
  /** The name for which each file is served. */
  readonly names = new Map<string, string>();
  private readonly socket: CommandSocket;
  private readonly files: ProxyFiles;
  /** The reason for each file. */
  private refused = new Map<string, string>();

  constructor(socket: CommandSocket, files: ProxyFiles) {
    this.socket = socket;
    this.files = files;
  }

  get problems(): readonly string[] {
    return [...this.refused.values()];
  }

  /** Also discards what an interrupted change has left. */
  async read(): Promise<void> {
    for (const words of await this.socket.table(`show ssl crt-list ${FILE.certificates}`)) {
      this.names.set(words[0] ?? '', words.at(-1) ?? '');
    }
    for (const [file = ''] of await this.socket.table('show ssl cert')) {
      if (!this.names.has(file) && file !== FILE.fallbackCertificate) {
        await this.discard(file.replace('*', ''));
      }
    }
  }

  async change(wanted: ReadonlyMap<string, WantedCertificate>): Promise<void> {
    const refused = new Map<string, string>();
    for (const certificate of wanted.values()) {
      if (!this.names.has(certificate.file)) {
        const reason = this.refused.get(certificate.file) ?? (await this.tryToAdd(certificate));
        if (reason !== undefined) {
          refused.set(certificate.file, reason);
        }
      }
    }
    this.refused = refused;
    for (const [file, name] of this.names) {
      const next = wanted.get(name)?.file ?? '';
      if (next !== file && !refused.has(next)) {
        await this.socket.order(`del ssl crt-list ${FILE.certificates} ${file}`, /deleted in crtlist/);
        this.names.delete(file);
        await this.discard(file);
      }
    }
  }

  /** @returns why HAProxy refused it */
  private async tryToAdd(certificate: WantedCertificate): Promise<string | undefined> {
    const { name, file, pem } = certificate;
    try {
      if (pem === '' || pem.length > PEM_MAX_BYTES) {
        throw proxyFailed(`takes a chain and key of at most ${PEM_MAX_BYTES} bytes, in PEM`);
      }
      await this.files.addCertificate(certificate);
      await this.socket.order(`new ssl cert ${file}`, /^New empty/);
      await this.socket.order(`set ssl cert ${file} <<\n${pem}`, /^Transaction created/);
      await this.socket.order(`commit ssl cert ${file}`, /Success!/);
      await this.socket.order(
        `add ssl crt-list ${FILE.certificates} <<\n${certificateLine(file, name)}\n`,
        /Success!/,
      );
      this.names.set(file, name);
      return undefined;
    } catch (error) {
      if (!hasCode(error, 'proxy-failed')) {
        throw error;
      }
      await this.discard(file);
      return `replace the certificate of ${name}: ${errorMessage(error)}`;
    }
  }

  private async discard(file: string): Promise<void> {
    await this.socket.ask(`abort ssl cert ${file}`);
    await this.socket.ask(`del ssl cert ${file}`);
  }
}

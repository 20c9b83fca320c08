// The certificate authorities for TLS to registries: those of the system, and for each registry the files in
// /etc/docker/certs.d/HOST[:PORT]/, as in Docker. Changed files are used from the next pull on.
import { X509Certificate } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { errorMessage, SkeinError } from '../../../shared/errors.ts';
import { readUnixText, typedLines } from '../../../shared/formats/typed_text.ts';

export interface TrustOptions {
  /** Docker's folder of certificates, with a folder for each registry. */
  readonly directory: string;
  /** Files of certificate authorities for all registries. The first that exists is used. */
  readonly systemFiles: readonly string[];
  /** Used too, if it exists. */
  readonly extraFile: string;
}

/** Files of distributions with the certificate authorities that the machine trusts. */
const SYSTEM_FILES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** A context takes 30 ms of processor time and some memory. No node pulls from more registries at a time. */
const MAX_CONTEXTS = 32;

const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [A-Z0-9 ]+-----/g;

interface Kept {
  /** Names, times and sizes of the files in the context. */
  readonly state: string;
  readonly context: SecureContext;
}

interface Files {
  readonly system: string | undefined;
  readonly extra: string | undefined;
  readonly own: readonly string[];
}

/** Reads `SSL_CERT_FILE` and `NODE_EXTRA_CA_CERTS`, which other programs use too. */
export function trustOptions(
  env: Readonly<Record<string, string | undefined>>,
  directory: string,
): TrustOptions {
  const chosen = env['SSL_CERT_FILE'];
  return {
    directory,
    systemFiles: chosen ? [chosen] : SYSTEM_FILES,
    extraFile: env['NODE_EXTRA_CA_CERTS'] ?? '',
  };
}

export class TrustStore {
  private readonly options: TrustOptions;
  private readonly kept = new Map<string, Kept>();

  constructor(options: TrustOptions) {
    this.options = options;
  }

  /**
   * @param registry `host[:port]`, as in names of images
   * @throws SkeinError `bad-certificates` with the file and the problem
   */
  async contextFor(registry: string): Promise<SecureContext> {
    const files = await this.find(registry);
    const state = (await Promise.all(pathsOf(files).map(stateOf))).join('\n');
    const kept = this.kept.get(registry);
    if (kept?.state === state) {
      return kept.context;
    }
    // Registries without files of their own share one context.
    const same =
      files.own.length === 0 ? [...this.kept.values()].find((one) => one.state === state) : undefined;
    const context = same?.context ?? (await makeContext(files));
    this.kept.delete(registry);
    this.kept.set(registry, { state, context });
    for (const oldest of [...this.kept.keys()].slice(0, -MAX_CONTEXTS)) {
      this.kept.delete(oldest);
    }
    return context;
  }

  private async find(registry: string): Promise<Files> {
    const { directory, systemFiles, extraFile } = this.options;
    const folder = join(directory, basename(registry));
    const names = (await readdir(folder).catch(nothingIfMissing)) ?? [];
    const present = await Promise.all(systemFiles.map(async (path) => ((await stateOf(path)) ? path : '')));
    return {
      system: present.find((path) => path !== ''),
      extra: extraFile !== '' && (await stateOf(extraFile)) ? extraFile : undefined,
      own: names.filter((name) => /\.(?:crt|cert|key)$/.test(name)).map((name) => join(folder, name)),
    };
  }
}

function pathsOf({ system, extra, own }: Files): string[] {
  return [system, extra, ...own].filter((path) => path !== undefined);
}

/** Changes when the file does. Empty if there is no such file. */
async function stateOf(path: string): Promise<string> {
  const found = await stat(path).catch(nothingIfMissing);
  return found === undefined ? '' : `${path} ${found.ino} ${found.size} ${found.mtimeMs}`;
}

function nothingIfMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') {
    throw error;
  }
}

async function makeContext({ system, extra, own }: Files): Promise<SecureContext> {
  const authorities = own.filter((path) => path.endsWith('.crt'));
  const clients = own.filter((path) => path.endsWith('.cert'));
  checkPairs(own);
  const shared = [system, extra].filter((path) => path !== undefined);
  const ca = [
    // Without a list of the system, that of Node is used.
    ...(system === undefined ? rootCertificates : []),
    ...(await Promise.all(shared.map((path) => readFile(path)))),
    ...(await readAll(authorities)),
  ];
  const cert = await readAll(clients);
  const key = await Promise.all(
    clients.map(async (path) => pemText(await readFile(path.replace(/\.cert$/, '.key')))),
  );
  try {
    return createSecureContext({ ca, ...(cert.length > 0 && { cert, key }) });
  } catch (error) {
    throw badCertificates(`cannot use ${own.join(', ') || shared.join(', ')}: ${errorMessage(error)}`);
  }
}

/** As in Docker, `NAME.cert` is the certificate of a client, and `NAME.key` its key. */
function checkPairs(paths: readonly string[]): void {
  for (const path of paths) {
    const other = path.endsWith('.cert') ? path.replace(/cert$/, 'key') : path.replace(/key$/, 'cert');
    if (!path.endsWith('.crt') && !paths.includes(other)) {
      throw badCertificates(
        `${other} is missing: ${path} needs it (certificate authorities have the extension .crt)`,
      );
    }
  }
}

function readAll(paths: readonly string[]): Promise<string[]> {
  return Promise.all(paths.map(async (path) => pemOf(path, await readFile(path))));
}

function pemText(bytes: Buffer): string {
  try {
    return readUnixText(bytes);
  } catch {
    // Comments between certificates may be in an old encoding. The certificates themselves are ASCII.
    return typedLines(bytes.toString('latin1')).join('\n');
  }
}

/** Accepts the binary form too, which Windows exports. */
function pemOf(path: string, bytes: Buffer): string {
  const found = pemText(bytes).match(CERTIFICATE);
  if (found !== null) {
    return found.join('\n').replace(/\r\n?/g, '\n');
  }
  try {
    return new X509Certificate(bytes).toString();
  } catch {
    throw badCertificates(`${path} holds no certificate: it takes PEM (-----BEGIN CERTIFICATE-----) or DER`);
  }
}

function badCertificates(message: string): SkeinError {
  return new SkeinError('invalid', 'bad-certificates', message);
}

// Runs unmodified docker commands against a socket: the one in PATH, and those that deploy/prepare.sh --test installed
// (Debian's, and conda-forge's docker 29).
import { type ChildProcessByStdio, execFile, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Readable } from 'node:stream';
import { condaTool } from '../conda_tools.ts';

/** Where deploy/prepare.sh --test keeps clients. */
const CACHE = '/var/cache/skein-test';
/** No command of the tests takes longer, in ms. */
const COMMAND_MS = 90_000;
/** The most that a command may print, in bytes: an image that is saved to standard output. */
const OUTPUT_BYTES = 64 * 1024 * 1024;

export interface DockerClient {
  readonly path: string;
  /** As it tells it, e.g. `28.2.2`. */
  readonly version: string;
  /** The folder of its plugins. */
  readonly plugins?: string;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly bytes: Buffer;
}

function clientAt(path: string | undefined): DockerClient | undefined {
  if (path === undefined || !existsSync(path)) {
    return undefined;
  }
  const told = execFileSync(path, ['--version'], { encoding: 'utf8', timeout: COMMAND_MS });
  const version = /version v?([\d.]+)/.exec(told)?.[1];
  return version === undefined ? undefined : { path, version };
}

/** Undefined on a machine without micromamba. */
export function docker29(): DockerClient | undefined {
  return clientAt(condaTool('docker-29'));
}

/** The newest docker command of this machine, then the oldest. Versions between them would only add time. */
export function dockerClients(): readonly DockerClient[] {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), join(CACHE, 'docker-debian')];
  const found = [docker29(), ...folders.map((folder) => clientAt(join(folder, 'docker')))]
    .filter((client) => client !== undefined)
    .sort((a, b) => b.version.localeCompare(a.version, 'en', { numeric: true }));
  const older = found.filter(({ version }) => version !== found[0]?.version);
  return [...found.slice(0, 1), ...older.slice(-1)];
}

/** For slow suites that are the same with each docker command. Only the long run repeats them with the oldest. */
export function clientsOfThisRun(): readonly DockerClient[] {
  return process.env['SKEIN_LONG_TESTS'] === '1' ? dockerClients() : dockerClients().slice(0, 1);
}

/** Debian 13's docker command with `compose` and `buildx`; undefined until deploy/docker-tools.sh has unpacked it. */
export function dockerWithPlugins(): DockerClient | undefined {
  const path = join(CACHE, 'trixie', 'docker');
  const plugins = join(CACHE, 'trixie', 'cli-plugins');
  return existsSync(path) ? { path, version: 'of Debian 13', plugins } : undefined;
}

/** docker 29 with buildx and compose 5, as people install it today. Undefined on a machine without micromamba. */
export function docker29WithPlugins(): DockerClient | undefined {
  const client = condaTool('buildx') && condaTool('compose-5') ? docker29() : undefined;
  return client && { ...client, plugins: join(import.meta.dirname, 'plugins') };
}

export class Docker {
  readonly client: DockerClient;
  private readonly home: string;
  private readonly environment: NodeJS.ProcessEnv;

  constructor(client: DockerClient, socket: string, variables: NodeJS.ProcessEnv = {}) {
    this.client = client;
    // Settings of whoever runs the tests must not matter.
    this.home = mkdtempSync(join(tmpdir(), 'skt-docker-'));
    if (client.plugins !== undefined) {
      mkdirSync(join(this.home, '.docker'));
      symlinkSync(client.plugins, join(this.home, '.docker', 'cli-plugins'));
    }
    this.environment = {
      PATH: process.env['PATH'],
      HOME: this.home,
      DOCKER_HOST: `unix://${socket}`,
      // A buildx of this machine would take over `docker build`.
      ...(client.plugins === undefined && { DOCKER_BUILDKIT: '0' }),
      ...variables,
    };
  }

  close(): void {
    rmSync(this.home, { recursive: true, force: true });
  }

  /** Runs one command to its end; `input` goes to its standard input. */
  run(args: readonly string[], input: Buffer | string = ''): Promise<Outcome> {
    return new Promise((resolve) => {
      const child = execFile(
        this.client.path,
        [...args],
        { env: this.environment, timeout: COMMAND_MS, maxBuffer: OUTPUT_BYTES, encoding: 'buffer' },
        (error, stdout, stderr) => {
          const code = error === null ? 0 : typeof error.code === 'number' ? error.code : 1;
          resolve({ code, stdout: String(stdout), stderr: String(stderr), bytes: stdout });
        },
      );
      // A command that does not read its input closes it: that is its own affair.
      child.stdin?.on('error', () => undefined);
      child.stdin?.end(input);
    });
  }

  /** What a command that must work prints, without the last line end. */
  async ok(args: readonly string[], input: Buffer | string = ''): Promise<string> {
    const { code, stdout, stderr } = await this.run(args, input);
    if (code !== 0) {
      throw new Error(`docker ${args.join(' ')} ended with ${code}: ${stderr}${stdout}`);
    }
    return stdout.trimEnd();
  }

  /** What a command that must fail says on standard error. */
  async fails(args: readonly string[], input: Buffer | string = ''): Promise<string> {
    const { code, stdout, stderr } = await this.run(args, input);
    if (code === 0) {
      throw new Error(`docker ${args.join(' ')} was expected to fail, and printed: ${stdout}`);
    }
    return stderr.trimEnd();
  }

  /** Starts a command that goes on until it is ended. */
  start(args: readonly string[]): ChildProcessByStdio<null, Readable, Readable> {
    return spawn(this.client.path, [...args], { env: this.environment, stdio: ['ignore', 'pipe', 'pipe'] });
  }
}

/** What a started command prints, line by line, from the call on. */
export async function* linesOf(stream: Readable): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of stream) {
    const parts = (rest + String(chunk)).split('\n');
    rest = parts.pop() ?? '';
    yield* parts;
  }
}

// The folder from which CI deploys one stack: its compose file, its variables and its secrets.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Terminal, Typing } from './terminal.ts';

export interface ComposeFile {
  services: Record<string, Record<string, unknown>>;
  volumes?: Record<string, unknown>;
}

export interface Deploy extends Typing {
  readonly stack?: string;
  readonly service?: string;
  readonly flags?: string;
  /** These hold for this deploy only. */
  readonly variables?: Readonly<Record<string, string>>;
  /** A second compose file, for this deploy only. */
  readonly override?: object;
}

export class Project {
  readonly stack: string;
  readonly folder: string;
  /** It changes between these two. */
  readonly domains: readonly [string, string];
  readonly variables: Record<string, string>;
  private readonly terminal: Terminal;
  private changes = 0;

  constructor(stack: string, source: string, scratch: string, terminal: Terminal) {
    this.stack = stack;
    this.folder = join(scratch, stack);
    this.domains = [`${stack}.soak.test`, `${stack}.moved.test`];
    this.variables = { DOMAIN: this.domains[0], RELEASE: '0' };
    this.terminal = terminal;
    cpSync(source, this.folder, { recursive: true });
  }

  /** A text that no earlier call has given. */
  fresh(): string {
    this.changes += 1;
    return String(this.changes);
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.folder, name), text);
  }

  read(): ComposeFile {
    return parse(readFileSync(join(this.folder, 'compose.yml'), 'utf8'), { merge: true });
  }

  edit(change: (file: ComposeFile) => void): void {
    const file = this.read();
    change(file);
    this.write('compose.yml', stringify(file));
  }

  /** Deploys the folder, which must succeed. */
  deploy(how: Deploy = {}) {
    return this.terminal.type(this.deployLine(how), { isCi: true, ...how });
  }

  /** skein may refuse it, and the release may fail. */
  attemptDeploy(how: Deploy = {}) {
    return this.terminal.attempt(this.deployLine(how), { isCi: true, ...how });
  }

  private deployLine({ stack = this.stack, service, flags = '', variables, override }: Deploy): string {
    const files = ['compose.yml'];
    if (override !== undefined) {
      const name = `override-${this.fresh()}.yml`;
      this.write(name, stringify(override));
      files.push(name);
    }
    const settings = Object.entries({ ...this.variables, ...variables }).map((pair) => pair.join('='));
    const named = files.map((file) => `-c ${file}`).join(' ');
    const scope = service === undefined ? '--prune' : `--service ${service}`;
    const command = `skein stack deploy ${named} -q -y ${scope} --timeout 3m ${flags} ${stack}`;
    return `cd ${this.folder} && ${settings.join(' ')} ${command}`;
  }
}

// A reader of docs/recipes.md, who types its `$` lines into a shell beside a lab. They put in their own cluster's nodes.
// The lab has no ssh and no init: a host's address is its socket, and a reboot is a power cut.
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { run } from '../support/command.ts';
import { eventually } from '../support/eventually.ts';
import { type Host, lab, projectRoot, socketOf } from '../support/lab.ts';

const PAGE = readFileSync(`${projectRoot}docs/recipes.md`, 'utf8');
const COMMAND_LIMIT_MS = 300_000;
const DOCTOR_LIMIT_MS = 120_000;

export const COMPOSE_FILE = /```yaml\n(.*?)```/s.exec(PAGE)?.[1] ?? '';

function blockOf(heading: string): readonly string[] {
  const section = PAGE.split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const block = /```console\n(.*?)\n```/s.exec(section)?.[1];
  return block?.split('\n') ?? expect.fail(`the page has no commands under "${heading}"`);
}

export function commandsOf(heading: string): readonly string[] {
  return blockOf(heading)
    .filter((line) => line.startsWith('$ '))
    .map((line) => line.slice('$ '.length));
}

/** Without what differs between two runs: IDs, numbers, and the widths of columns. */
function shapeOf(line: string): string {
  return line
    .replace(/\b[\da-f]{8,}\b|\b\d+\b|(?<=\bh)\d\b|(?<=T)\d\d|\d\d(?=[TZ])/g, 'N')
    .replace('N notes', 'N note')
    .replace(/\s+/g, ' ')
    .trim();
}

export class Reader {
  /** What the reader pastes at `swarm unlock`. */
  unlockKey = '';
  private readonly folder: string;
  private readonly seen = new Set<string>();
  private manager: Host = 'h1';

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Runs a line as it is. */
  shell(line: string, options: { readonly input?: string; readonly mayFail?: boolean } = {}) {
    return run('bash', ['-ec', `exec 2>&1; cd ${this.folder}; ${line}`], {
      env: {
        PATH: `${projectRoot}bin:${process.env['PATH']}`,
        HOME: this.folder,
        SKEIN_HOST: `unix://${socketOf(this.manager)}`,
      },
      timeoutMs: COMMAND_LIMIT_MS,
      ...options,
    });
  }

  /** Types the commands under that heading. Each must succeed. */
  async follow(heading: string): Promise<void> {
    for (const line of commandsOf(heading)) {
      await this.type(await this.withOwnNode(line));
    }
  }

  /** Returns what the screen shows, and prints it for the page. */
  async type(line: string): Promise<string> {
    const screen = await this.answerTo(line);
    process.stdout.write(`$ ${line}\n${screen}`);
    for (const shown of screen.split('\n')) {
      this.seen.add(shapeOf(shown));
    }
    return screen;
  }

  /** The lines of output under that heading that no command has printed. */
  unseenOutput(heading: string): readonly string[] {
    const output = blockOf(heading).filter((line) => !line.startsWith('$ ') && line !== '…');
    return output.filter((line) => !this.seen.has(shapeOf(line)));
  }

  private async answerTo(line: string): Promise<string> {
    const host = /root@(h\d)/.exec(line)?.[1] as Host | undefined;
    if (host === undefined) {
      const ask = async () => (await this.shell(line)).stdout;
      return line === 'skein doctor' ? eventually('the doctor says OK', DOCTOR_LIMIT_MS, ask) : ask();
    }
    if (line === `export SKEIN_HOST=ssh://root@${host}`) {
      this.manager = host;
      return '';
    }
    if (line === `ssh root@${host} systemctl reboot`) {
      await lab.kill(host);
      await lab.boot(host);
      return '';
    }
    const local = line.replace(`ssh://root@${host}`, `unix://${socketOf(host)}`);
    return (await this.shell(local, { input: this.unlockKey })).stdout;
  }

  /** Looks up the node of a volume that the line deletes. */
  private async withOwnNode(line: string): Promise<string> {
    const volume = /^skein volume rm --node h\d (\S+)$/.exec(line)?.[1];
    if (volume === undefined) {
      return line;
    }
    const { stdout } = await this.shell('skein volume ls --cluster');
    const node = new RegExp(`^${volume} +(h\\d)`, 'm').exec(stdout)?.[1];
    return line.replace(/h\d/, node ?? expect.fail(`no ${volume} in\n${stdout}`));
  }
}

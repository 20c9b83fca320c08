// The people who use the sites all the time. They know only domains and the addresses of the hosts.
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../shared/errors.ts';
import { addressOf } from '../support/lab.ts';
import type { Application, Site } from './applications/application.ts';
import { request } from './applications/request.ts';
import { Ledger } from './ledger.ts';
import type { Project } from './project.ts';
import type { Terminal } from './terminal.ts';
import type { Transcript } from './transcript.ts';

/** The login of the site without data that never changes. */
export const LOGIN = 'reader:only-for-this-test';
const WRITE_REST_MS = 3000;
const READ_REST_MS = 300;

interface Surroundings {
  readonly terminal: Terminal;
  readonly transcript: Transcript;
}

export async function statusWith(site: Site, login?: string): Promise<number> {
  const headers = login === undefined ? {} : { authorization: `Basic ${btoa(login)}` };
  return (await request(site, { path: '/', headers })).status;
}

export abstract class Visitor {
  readonly project: Project;
  /** Undefined while the site answers. */
  downSinceMs: number | undefined;
  protected readonly surroundings: Surroundings;
  /** The one that has answered last. */
  private domain: string;

  constructor(project: Project, surroundings: Surroundings) {
    this.project = project;
    this.surroundings = surroundings;
    this.domain = project.domains[0];
  }

  site(domain = this.domain): Site {
    return { domain, address: addressOf(this.surroundings.terminal.anyHost()) };
  }

  /** Tries both domains, because a deploy or a rollback may have changed it. */
  async isServed(): Promise<boolean> {
    for (const domain of new Set([this.domain, ...this.project.domains])) {
      if (await this.answers(this.site(domain))) {
        this.domain = domain;
        this.noteServed(true);
        return true;
      }
    }
    this.noteServed(false);
    return false;
  }

  async keepVisiting(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.visit();
    }
  }

  protected noteServed(isServed: boolean): void {
    if (isServed !== (this.downSinceMs === undefined)) {
      this.downSinceMs = isServed ? undefined : Date.now();
      this.surroundings.transcript.note(
        `  (${this.project.stack} ${isServed ? 'answers again' : 'is down'})`,
      );
    }
  }

  protected abstract answers(site: Site): Promise<boolean>;
  protected abstract visit(): Promise<void>;
}

/** Pushes, edits and uploads, and notes what was acknowledged. */
export class Writer extends Visitor {
  readonly application: Application;
  readonly ledger = new Ledger();
  /** The judge has seen all entries up to this one. */
  judgedUpTo = 0;
  private lastEntry = 0;

  constructor(application: Application, project: Project, surroundings: Surroundings) {
    super(project, surroundings);
    this.application = application;
  }

  get volumes(): readonly string[] {
    return this.application.volumes.map((key) => `${this.project.stack}_${key}`);
  }

  /** @throws Error if the site does not acknowledge it */
  async write(): Promise<void> {
    this.lastEntry += 1;
    const entry = this.lastEntry;
    const beganMs = Date.now();
    await this.application.write(this.site(), entry);
    this.ledger.acknowledge(entry, { beganMs, acknowledgedMs: Date.now() });
    this.noteServed(true);
  }

  protected answers(site: Site): Promise<boolean> {
    return this.application.answers(site);
  }

  protected async visit(): Promise<void> {
    await this.write().catch(() => this.isServed());
    await delay(WRITE_REST_MS);
  }
}

/** Reads the site without data, with the login and without. */
export class Reader extends Visitor {
  /** Since the judge has last asked. */
  readonly failures: string[] = [];

  protected async answers(site: Site): Promise<boolean> {
    return (await statusWith(site, LOGIN).catch(() => 0)) === 200;
  }

  protected async visit(): Promise<void> {
    const site = this.site();
    const outcome = await statusWith(site, LOGIN).catch(errorMessage);
    if (outcome === 200) {
      this.noteServed(true);
    } else {
      this.failures.push(`${new Date().toISOString()} at ${site.address}: ${outcome}`);
      await this.isServed();
    }
    if ((await statusWith(site).catch(() => 0)) === 200) {
      this.surroundings.transcript.complain('visitor', `${site.domain} at ${site.address} asks for no login`);
    }
    await delay(READ_REST_MS);
  }
}

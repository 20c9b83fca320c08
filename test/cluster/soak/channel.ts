// The webhook that gets the cluster's alerts, and remembers which are open.
import { webServer } from '../../support/alert_servers.ts';
import { machineAddress } from '../support/lab.ts';
import type { Transcript } from './transcript.ts';

interface Message {
  readonly Event: 'begin' | 'worse' | 'reminder' | 'end' | 'test';
  readonly Serial: number;
  readonly Text: string;
  readonly Alert: { readonly Number: number; readonly Title: string; readonly Severity: string };
}

export interface Told {
  readonly event: Message['Event'];
  readonly number: number;
  readonly title: string;
  readonly severity: string;
  readonly atMs: number;
}

export class Channel {
  readonly told: Told[] = [];
  url = '';
  close = () => {};
  private readonly seen = new Set<string>();

  /** The lab must be up, because the server listens on this machine's address in it. */
  async open(transcript: Transcript): Promise<void> {
    const server = await webServer({
      host: machineAddress,
      answer: (response, { body }) => {
        this.take(JSON.parse(body), transcript);
        response.end();
      },
    });
    this.url = server.url;
    this.close = server.close;
  }

  /** The last message of each alert that has had no all-clear. */
  openAlerts(): Told[] {
    const last = new Map(this.told.map((told) => [told.number, told]));
    return [...last.values()].filter(({ event }) => event !== 'end');
  }

  private take({ Event, Serial, Text, Alert }: Message, transcript: Transcript): void {
    // An election may repeat a message.
    const identity = `${Serial} ${Text}`;
    if (!this.seen.has(identity)) {
      this.seen.add(identity);
      const { Number: number, Title: title, Severity: severity } = Alert;
      this.told.push({ event: Event, number, title, severity, atMs: Date.now() });
      transcript.note(`  (alert ${number}, ${Event}, ${severity}: ${title})`);
    }
  }
}

// The webhook that gets the cluster's alerts, and remembers which are open.
import type { AlertJson } from '../../../shared/api/alerts.ts';
import { webServer } from '../../support/alert_servers.ts';
import { machineAddress } from '../support/lab.ts';
import type { Transcript } from './transcript.ts';

interface Message {
  readonly Event: 'begin' | 'worse' | 'reminder' | 'end' | 'test';
  readonly Serial: number;
  readonly Text: string;
  readonly Alert: AlertJson;
}

export interface Told {
  readonly event: Message['Event'];
  readonly number: number;
  readonly title: string;
  readonly severity: string;
  /** Two alerts that share a topic may have the same fault. */
  readonly topics: readonly string[];
  readonly atMs: number;
}

/**
 * The subject, each domain that is named, and each service with a finding, also in the alert of its stack or its node.
 * A site that is down and one that answers with errors are one fault.
 */
function topicsOf({ Subject, Findings }: AlertJson, text: string): readonly string[] {
  const services = Findings.filter(({ Check }) => Check === 'services')
    .flatMap(({ Problem }) => Problem.match(/\b[a-z]+_[a-z]+\b/) ?? [])
    .map((name) => `service ${name}`);
  return [`${Subject.Kind} ${Subject.Name}`, ...services, ...(text.match(/[\w.-]+\.test\b/g) ?? [])];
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
      const topics = topicsOf(Alert, Text);
      this.told.push({ event: Event, number, title, severity, topics, atMs: Date.now() });
      transcript.note(`  (alert ${number}, ${Event}, ${severity}: ${title})`);
    }
  }
}

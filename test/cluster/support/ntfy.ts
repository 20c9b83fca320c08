// Debian 13's ntfy on the lab's client, with one topic for a cluster's alerts.
import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { Background } from './background.ts';
import { eventually } from './eventually.ts';
import { clientAddress, machineAddress } from './lab.ts';
import type { StackFolder } from './stack_folder.ts';

const PROGRAM = '/var/cache/skein-test/ntfy/usr/bin/ntfy';
const ADDRESS = `${clientAddress}:8090`;
const TOPIC = `http://${ADDRESS}/sesame`;
const POLL_MS = 2_000;

export const hasNtfy = existsSync(PROGRAM);

interface Published {
  /** Epoch seconds. */
  readonly time: number;
  readonly title: string;
  readonly message: string;
}

/** Also writes `ntfy.url` into the folder, for `skein alert add`. */
export function startNtfy(folder: StackFolder): Promise<Background> {
  folder.write({
    // By default, ntfy limits a visitor to one request in five seconds after the first 60.
    'ntfy.yml': `listen-http: "${ADDRESS}"\nvisitor-request-limit-exempt-hosts: "${machineAddress}"\n`,
    'ntfy.url': `${TOPIC}\n`,
  });
  return Background.start('client', [PROGRAM, 'serve', '--config', `${folder.path}/ntfy.yml`], 'Listening');
}

/** All messages of the topic, the oldest first. */
export async function published(): Promise<readonly Published[]> {
  const lines = (await (await fetch(`${TOPIC}/json?poll=1`)).text()).split('\n').filter(Boolean);
  return lines.map((line): Published => JSON.parse(line));
}

export function awaitMessage(title: string, timeoutMs: number): Promise<Published> {
  return eventually(title, timeoutMs, async () => {
    await delay(POLL_MS);
    return (await published()).find((one) => one.title === title);
  });
}

// Runs the built `skein ui`, and opens its page in the Chromium of this machine.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { projectRoot } from './lab.ts';
import { weighSession } from './weights.ts';

/** Chromium looks up no name, so it reaches nothing but the page. */
const FLAGS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-proxy-server',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
];

async function launchChromium(args: readonly string[] = FLAGS): Promise<Browser> {
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  const browser = await chromium.launch({ executablePath, args: [...args] });
  const { processInfo } = await (await browser.newBrowserCDPSession()).send('SystemInfo.getProcessInfo');
  await Promise.all(processInfo.map(({ id }) => weighSession(id)));
  return browser;
}

/** A Chromium for which all names under `.test` lead to this address, and no others to any. */
export function chromiumAt(address: string): Promise<Browser> {
  return launchChromium([
    ...FLAGS.slice(0, -1),
    `--host-resolver-rules=MAP *.test ${address}, MAP * ~NOTFOUND`,
  ]);
}

/** Registers the hooks that end everything. A test fails when a script of a page throws. */
export function useBrowser() {
  let browser: Browser;
  const stops: (() => Promise<unknown>)[] = [];
  const errors: Error[] = [];
  beforeAll(async () => {
    browser = await launchChromium();
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));
  afterAll(() => Promise.all([...stops.map((stop) => stop()), browser?.close()]));

  return {
    /** @returns the link that the command prints */
    async serve(host: string, flags: readonly string[] = [], env = process.env): Promise<string> {
      const words = [`${projectRoot}bin/skein`, '-H', host, 'ui', '--listen=0', ...flags];
      const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'pipe', 'inherit'] });
      const ended = once(child, 'exit');
      stops.push(async () => child.kill('SIGINT') && ended);
      const [said] = await Promise.race([once(child.stdout, 'data'), ended]);
      return /http\S+/.exec(String(said))?.[0] ?? expect.fail(`skein ui ended with ${said}`);
    },
    async newPage(): Promise<Page> {
      const page = await browser.newPage({
        ignoreHTTPSErrors: true,
        permissions: ['clipboard-read', 'clipboard-write'],
      });
      return page.on('pageerror', (error) => errors.push(error));
    },
  };
}

/** Answers how to ask for the processor time, in ms, that the page has used since. A busy machine does not stretch it. */
export async function watchPageWork(page: Page): Promise<() => Promise<number>> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  return async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
  };
}

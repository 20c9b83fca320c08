// The web page in Chromium, on three managers, used by clicks and keys. The tests build on each other.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import axe from 'axe-core';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { FindingList } from '../../shared/api/findings.ts';
import type { HistoryRange } from '../../shared/api/history.ts';
import { selfSigned } from '../support/self_signed.ts';
import { useBrowser } from './support/browser.ts';
import { useCluster, WEB_IMAGE } from './support/cluster.ts';
import { LOCAL_SSH } from './support/command.ts';
import { eventually } from './support/eventually.ts';
import { type Host, lab, projectRoot, socketOf } from './support/lab.ts';
import { measured } from './support/measures.ts';
import { writePastWeek } from './support/past_week.ts';
import { freePort } from '../support/free_port.ts';

const SECRET = 'correct-horse-battery';
const TALK = 'trap exit TERM; echo "<b>hello</b>"; sleep 1000 & wait';

const cluster = useCluster({ managers: 3 });
const browser = useBrowser();
let page: Page;
/** All that came over websockets. */
let received = '';

const skein = (line: string, ...more: readonly string[]) =>
  lab.exec('h2', ['skein', ...line.split(' '), ...more]);
const click = (role: 'link' | 'button', name: string) =>
  page.getByRole(role, { name, exact: true }).first().click();
const see = (text: string | RegExp) => page.getByText(text).first().waitFor();

const historyOn = async (host: Host, query: string) =>
  (await cluster.on(host).call('GET', `/skein/history?${query}`)) as HistoryRange;

/** How many samples of the service `web` a manager has from the last half hour. */
async function samplesOn(host: Host): Promise<number> {
  const { Points } = await historyOn(host, `service=web&since=${Date.now() / 1000 - 1800}`);
  return Points.reduce((sum, { Samples }) => sum + Samples, 0);
}

async function startManager(host: Host): Promise<void> {
  await lab.start(host);
  await eventually(`${host} has a leader`, 30_000, () => cluster.node(host, host).catch(() => undefined));
}

async function visit(...links: readonly string[]): Promise<void> {
  for (const name of links) {
    await click('link', name);
    await page.getByRole('heading', { level: 1, name }).waitFor();
  }
}

async function act(verb: string, commandLine: string): Promise<void> {
  await click('button', verb);
  await see(commandLine);
  await page.getByRole('dialog').getByRole('button', { name: verb }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

beforeAll(async () => {
  const create = 'service create -d --no-resolve-image --label com.docker.stack.namespace=shop';
  const quick = '--update-parallelism 0 --rollback-parallelism 0 --rollback-monitor 100ms';
  await Promise.all([
    skein(`${create} ${quick} --name web --replicas 2 -p 8080:80 -e KEY=${SECRET} ${WEB_IMAGE} sh -c`, TALK),
    skein(`${create} --name console --tty ${WEB_IMAGE} sh -c`, TALK),
    skein(`${create} --name picky --constraint node.labels.disk==ssd ${WEB_IMAGE}`),
  ]);
  await cluster.whole('web', 2);
  page = await browser.newPage();
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => {
      received += payload;
    }),
  );
  await page.goto(await browser.serve(`unix://${socketOf('h2')}`));
  await see('3 of 3 up');
  measured('first picture of three nodes', await page.evaluate('performance.now()'));
});

describe('the web page', () => {
  test("opens with the doctor's finding and its command", async () => {
    const entry = page
      .getByRole('region', { name: 'Findings' })
      .getByRole('listitem')
      .filter({ hasText: 'picky' })
      .first();
    await entry.waitFor();
    const { Findings } = (await cluster.on('h2').call('POST', '/skein/doctor')) as FindingList;
    const { Title, Command } =
      Findings.find(({ Subject }) => Subject.Name === 'picky') ?? expect.fail('no finding');
    await entry.getByText(Title, { exact: true }).waitFor();
    await entry.getByText(Command, { exact: true }).waitFor();
  });

  test('filters the map by keyboard, and says node by node why a task waits', async () => {
    await page.keyboard.type('/picky');
    await expect.poll(() => page.locator('.box').count()).toBe(1);
    await page.locator('.box').press('Enter');
    await see('none of the 3 nodes');
    expect(await page.locator('.explanation li').filter({ hasText: 'node.labels.disk==ssd' }).count()).toBe(
      3,
    );
  });

  test('scales a service, and copies the command line', async () => {
    await visit('Services', 'web');
    await click('button', 'Scale');
    await page.getByLabel('Replicas').fill('3');
    await page.getByRole('dialog').getByRole('button', { name: 'Copy' }).click();
    await expect
      .poll(() => page.evaluate('navigator.clipboard.readText()'))
      .toBe('skein service scale web=3');
    await page.getByLabel('Replicas').press('Enter');
    await see('3 of 3 running');
    await see(/web\.1 on h\d, web\.2 on h\d, web\.3 on h\d/);
  });

  test('merges, follows and searches the logs of a stack, with a shell beside them', async () => {
    await visit('Stacks', 'Logs of shop');
    for (const source of ['web.\\d@h1', 'web.\\d@h2', 'web.\\d@h3', 'console.1@h\\d']) {
      await see(new RegExp(`${source} <b>hello</b>`));
    }
    await click('button', 'Shell');
    const [replica = ''] = await page.getByRole('option', { name: /web.* on h3/ }).allTextContents();
    await page.getByLabel('Replica').selectOption({ label: replica });
    await see('/ #');
    await page.keyboard.type('ech');
    await page.keyboard.press('Tab');
    await page.keyboard.type('answer-$((6*7)) >/proc/1/fd/1; sleep 777\n');
    await page.keyboard.press('Shift+Tab');
    await page.keyboard.type('/ANSWER');
    await see(/@h3 answer-42/);
    await see(/^1 line$/);

    const isBusy = async () => (await skein(`exec ${replica.split(' ')[0]} ps`)).stdout.includes('sleep 777');
    await eventually("the shell's command", 15_000, isBusy);
    await click('button', 'Shell');
    await eventually("the end of the shell's command", 15_000, async () => !(await isBusy()));
  });

  test('searches the logs of a removed service by time and pattern', async () => {
    const script = 'trap exit TERM; echo order 4711 paid; echo order 4712 lost; sleep 1000 & wait';
    await skein(`service create -d --no-resolve-image --name till ${WEB_IMAGE} sh -c`, script);
    await eventually('its lines', 15_000, async () =>
      (await skein('service logs till')).stdout.includes('lost'),
    );
    await skein('service rm till');
    await page.evaluate("location.hash = '#/service/till'");
    await click('link', 'Look for its logs');
    await see(/till\.1@h\d order 4712 lost/);
    const search = async (label: string, text: string) => {
      await page.getByLabel(label, { exact: true }).fill(text);
      await click('button', 'Search the nodes');
    };
    await search('Since', '3d');
    await search('Pattern', 'order \\d+ p');
    await see(/^1 line$/);
    await see("service logs --since 3d --grep 'order \\d+ p' till");
    await search('Until', '1d');
    await see('No line matches.');
    await search('Pattern', 'order (');
    await see(/invalid pattern/);
  });

  test('shows the history of a stack, without its environment', async () => {
    const input = `services: {idle: {image: "${WEB_IMAGE}", scale: 0, network_mode: none, environment: [KEY=${SECRET}]}}`;
    await lab.exec('h2', ['skein', 'stack', 'deploy', '-c', '-', 'shop'], { input });
    const answer = page.waitForResponse(/api\/releases/);
    await visit('Stacks', 'History of shop');
    await page.getByRole('row', { name: /2.*deployed.*create idle/ }).waitFor();
    const [newest] = await (await answer).json();
    expect(Object.keys(newest)).toEqual([
      'ID',
      'Release',
      'CreatedAt',
      'State',
      'Cause',
      'Changes',
      'Author',
      'Commit',
      'Modified',
      'OperationID',
    ]);
    await skein('service rm shop_idle');
  });

  test('shows the plan of a rollback of a stack, and then its result', async () => {
    for (const value of [SECRET, 'other']) {
      const input = `services: {idle: {image: "${WEB_IMAGE}", scale: 0, network_mode: none, environment: [KEY=${value}]}}`;
      await lab.exec('h2', ['skein', 'stack', 'deploy', '-c', '-', 'desk'], { input });
    }
    await visit('Stacks', 'History of desk');
    await click('button', 'Roll back');
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Env: ~KEY').waitFor();
    expect(await dialog.textContent()).not.toContain(SECRET);
    await dialog.getByRole('button', { name: 'Roll back' }).click();
    await see('The rollback is done.');
    expect(
      (await skein('service inspect -f {{.Spec.TaskTemplate.ContainerSpec.Env}} desk_idle')).stdout,
    ).toContain(SECRET);
    expect((await skein('stack history --format {{.Cause}} desk')).stdout).toBe(
      'rollback to 1\ndeploy\ndeploy\n',
    );
    await skein('stack rm desk');
  });

  test('shows why an update stopped, and rolls it back', async () => {
    await visit('Services', 'web');
    await skein('service update -d --no-resolve-image web --args', 'sh -c "echo no such table; exit 37"');
    await page.getByRole('region', { name: 'Update' }).getByText('non-zero exit (37)').waitFor();
    await page.getByRole('cell', { name: '37', exact: true }).first().waitFor();
    await page.locator('.log').getByText('no such table').waitFor();
    await expect.poll(() => page.locator('.log p').count()).toBe(1);
    await act('Roll back', 'skein service rollback web');
    await see('completed its rollback');
    await see('3 of 3 running');
  });

  test('restarts a service', async () => {
    await visit('Services', 'console');
    await act('Restart', 'skein service update --force console');
    await page.getByRole('cell', { name: 'shutdown' }).waitFor();
  });

  test('drains a node and activates it again', async () => {
    await visit('Map', 'h3');
    await act('Drain', 'skein node update --availability drain h3');
    await see('No task is left on this node.');
    await act('Activate', 'skein node update --availability active h3');
    await see('was activated');
  });

  test('keeps the history through a restart, and fetches what another manager has', async () => {
    const { ID = '' } = (await cluster.node('h1')) ?? {};
    await lab.stop('h3');
    await writePastWeek('h3', ID, [
      [6, { Text: 'got the image <b>web:2</b>', Deploy: true }],
      [9, { Kind: 'alert', Text: 'has an alert: service web has a fault', Fault: true }],
      [100, { Text: 'got the image web:0', Deploy: true }],
    ]);
    await startManager('h3');
    await eventually('a sample', 30_000, async () => (await samplesOn('h2')) > 0);
    const before = await samplesOn('h2');
    await lab.stop('h2');
    await startManager('h2');
    expect(await samplesOn('h2')).toBeGreaterThanOrEqual(before);
    const week = `since=${Date.now() / 1000 - 7 * 86_400}`;
    await eventually('the week of h3 on h2', 60_000, async () => {
      const { Points } = await historyOn('h2', `node=h1&${week}`);
      return Points.length > 330;
    });
    const { Moments } = await historyOn('h2', 'service=web');
    expect(Moments.filter(({ Text }) => Text.startsWith('was created'))).toHaveLength(1);
    expect(Moments).toContainEqual(
      expect.objectContaining({
        Stack: 'shop',
        Deploy: true,
        Text: expect.stringMatching(/^began release 2 .* by /),
      }),
    );
  });

  test('draws a day and a week, with their gaps and their deploys', async () => {
    const cpu = page.getByRole('figure').filter({ has: page.getByRole('img', { name: /^CPU/ }) });
    await visit('Services', 'web');
    await click('button', 'Day');
    await expect.poll(() => cpu.locator('polyline').count()).toBe(3);
    await cpu.getByRole('button', { name: 'web got the image <b>web:2</b>' }).hover();
    await cpu.getByText('web got the image <b>web:2</b>').waitFor();
    expect(await cpu.getByRole('button', { name: 'web:0' }).count()).toBe(0);
    await cpu.locator('.bad').getByRole('button', { name: 'web has an alert' }).hover();
    await visit('Map', 'h1');
    await cpu.locator('polyline').first().waitFor({ state: 'attached' });
    await click('button', 'Week');
    await cpu.getByRole('button', { name: 'web got the image web:0' }).waitFor();
    await visit('Timeline');
    await click('button', '14 days');
    await page.getByRole('searchbox').fill('web:0');
    await see('web got the image web:0');
  });

  test.each([
    ['light', 1280],
    ['dark', 375],
  ] as const)('has labels and contrast, and fits the window: %s, %i pixels', async (colorScheme, width) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    await page.evaluate(axe.source);
    for (const name of [
      'Map',
      'h1',
      'Stacks',
      'History of shop',
      'Services',
      'web',
      'Logs',
      'Domains',
      'Networks',
      'Timeline',
    ]) {
      await visit(name);
      if (name === 'web' || name === 'Timeline') {
        await click('button', 'Week');
        await page
          .getByRole('button', { name: /web:0|^Deploys at \w+ \d/ })
          .first()
          .waitFor();
      }
      const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
      expect(violations, name).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth'), name).toBe(width);
    }
  });

  test('works read-only by ssh, with TLS, a password and a path prefix', async () => {
    const folder = await mkdtemp(`${tmpdir()}/skt-ui-`);
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const files = { ...(await selfSigned('page')), 'password-file': `${SECRET}\r\n` };
    for (const [name, text] of Object.entries({ ...files, ssh: LOCAL_SSH })) {
      await writeFile(`${folder}/${name}`, text, { mode: 0o700 });
    }
    const port = await freePort();
    const flags = Object.keys(files).map((name) => `--${name}=${folder}/${name}`);
    flags.push('--read-only', `--listen=${port}`, `--url=https://127.0.0.1:${port}/ops/skein`);
    const env = { ...process.env, PATH: `${folder}:${projectRoot}bin:${process.env['PATH']}` };
    const guest = await browser.newPage();
    onTestFinished(() => guest.close());
    await guest.goto(`${await browser.serve(`ssh://h3${socketOf('h3')}`, flags, env)}#/service/web`);
    await guest.getByLabel('Password').fill(SECRET);
    await guest.keyboard.press('Enter');
    await guest.getByText('3 of 3 running').waitFor();
    expect(await guest.getByText(/^(Scale|Restart|Shell)$/).count()).toBe(0);
    await guest.getByRole('button', { name: 'Sign out' }).click();
    await guest.getByLabel('Password').waitFor();
  });

  test('shows each user only the actions of the role', async () => {
    const folder = await mkdtemp(`${tmpdir()}/skt-ui-`);
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    await writeFile(
      `${folder}/users`,
      ['viewer', 'ci', 'boss'].map((name) => `${name}:${SECRET}\n`).join(''),
    );
    const grants = {
      viewer: { Role: 'view' },
      ci: { Role: 'deploy', Stacks: ['roles'] },
      boss: { Role: 'admin' },
    };
    for (const [Name, grant] of Object.entries(grants)) {
      await cluster.on('h2').call('POST', '/skein/access/grants', { Name, ...grant });
    }
    const label = 'com.docker.stack.namespace=roles';
    await skein(`service create -d --replicas=0 --name=roles_web --label=${label} ${WEB_IMAGE}`);
    const url = await browser.serve(`unix://${socketOf('h2')}`, [
      '--listen=0',
      `--users-file=${folder}/users`,
    ]);
    const guest = await browser.newPage();
    onTestFinished(() => guest.close());
    const offered: Record<string, string[]> = {};
    for (const name of Object.keys(grants)) {
      await guest.goto(url);
      await guest.getByLabel('Name').fill(name);
      await guest.getByLabel('Password').fill(SECRET);
      await guest.keyboard.press('Enter');
      await guest.getByText(`${name}: `).waitFor();
      offered[name] = [];
      for (const [kind, title] of [
        ['service', 'roles_web'],
        ['service', 'web'],
        ['node', 'h2'],
      ] as const) {
        await guest.goto(`${url}#/${kind}/${title}`);
        await guest.getByRole('heading', { name: title, exact: true }).waitFor();
        const words = await guest.getByText(/^(Logs|Scale|Drain)$/).allTextContents();
        offered[name].push(words.join(' '));
      }
      if (name === 'ci') {
        await guest.goto(`${url}#/stack-logs/shop`);
        await guest.getByRole('alert').filter({ hasText: 'shop' }).waitFor();
        expect(await guest.getByText('Waiting for the nodes').count()).toBe(0);
      }
      await guest.getByRole('button', { name: 'Sign out' }).click();
      await guest.getByLabel('Name').waitFor();
    }
    expect(offered).toEqual({
      viewer: ['Logs', 'Logs', ''],
      ci: ['Logs Scale', '', ''],
      boss: ['Logs Scale', 'Logs Scale', 'Drain'],
    });
    await skein('service rm roles_web');
  });

  test('has received no value of an environment', () => {
    expect(received).toContain(WEB_IMAGE);
    expect(received).not.toContain(SECRET);
  });

  test('shows a dead node, and has the hour from before it was opened', async () => {
    await visit('Map');
    // The script cleans up long after the host is dead, so the time counts from its start.
    const killedAt = performance.now();
    const killing = lab.kill('h1');
    await eventually('h1 lost', 15_000, () =>
      page.getByRole('article', { name: 'h1' }).getByText('Lost at').isVisible(),
    );
    const tookMs = performance.now() - killedAt;
    await killing;
    measured("from the death of the leader's host to the map", tookMs);
    await visit('Timeline');
    for (const event of ['h1 went down', /h[23] became the leader/, 'web was created']) {
      // The list shows only its first rows.
      await page.getByRole('searchbox').fill(typeof event === 'string' ? event : 'leader');
      await see(event);
    }
    const before = await samplesOn('h2');
    await eventually('a sample under the new leader', 40_000, async () => (await samplesOn('h2')) > before);
  });

  test('says when its picture may be old, and comes back by itself', async () => {
    await lab.stop('h2', { hard: true });
    await see('This picture is not live.');
    await lab.kill('h3');
    await lab.start('h2');
    await see('This manager has no leader.');
    await see('Faults are not known.');
    await see('web was created');
    await click('button', 'Week');
    await page.getByRole('searchbox').fill('web:0');
    await see('web got the image web:0');
  });
});

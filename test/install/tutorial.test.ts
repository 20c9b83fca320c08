// Types each `$` line of docs/tutorial.md and docs/dead-host.md into a shell, beside Debian servers with real sshd, apt and
// systemd. It prints what they answer, for the pages. Only the long run has the dead host.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVER_LIMIT_MS, Servers } from '../../bench/support/servers.ts';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { projectRoot } from '../cluster/support/lab.ts';
import { hasServers, makeServerImages } from '../cluster/support/server_images.ts';
import { BUILD_LIMIT_MS } from './packages.ts';
import { namedPackage } from './shared_packages.ts';

const isLong = process.env['SKEIN_LONG_TESTS'] === '1';
const WAIT_MS = 60_000;
const EXAMPLE = 'deploy/examples/guestbook';
/** Other nodes fetch an image when they need it. In the long run any node may die, so each has them all. */
const NODES_WITH_IMAGES = isLong ? ['h1', 'h2', 'h3'] : ['h1'];
/** Lines that change the shell, and so count for all later ones. */
const LASTING = /^(?:cd|export) /;
/** The node that dies on the page. */
const DEAD = 'h3';

const read = (path: string) => readFileSync(join(projectRoot, path), 'utf8');
const commandsOf = (page: string): readonly string[] => read(`docs/${page}`).match(/(?<=^\$ ).*/gm) ?? [];

/** The warnings that `skein stack deploy` prints on that screen or page. A plan marks each of its own with `!`. */
function deployWarnings(screen: string): readonly string[] {
  const output =
    screen.split(/^\$ /m).find((part) => part.startsWith('skein stack deploy\n')) ?? expect.fail('no deploy');
  return output.match(/^(?: *! |warning).*/gim) ?? [];
}

it('the tutorial shows the compose file of the example', () => {
  expect(read('docs/tutorial.md')).toContain(`\`\`\`yaml\n${read(`${EXAMPLE}/compose.yaml`)}\`\`\``);
});

describe.runIf(hasServers)('the pages', { timeout: SERVER_LIMIT_MS }, () => {
  let folder = '';
  let servers: Servers;
  const lasting: string[] = [];

  const shell = (line: string, mayFail = false) =>
    run('nsenter', servers.asUser('bash', '-ec', ['exec 2>&1', ...lasting, line].join('\n')), {
      env: { PATH: `${folder}/bin:${projectRoot}bin:${process.env['PATH']}`, HOME: folder },
      timeoutMs: SERVER_LIMIT_MS,
      mayFail,
    });

  /** A line must succeed, but the doctor may find faults and a visitor may try again. @returns what the screen shows */
  async function type(lines: readonly string[]): Promise<string> {
    let screen = '';
    for (const line of lines) {
      const { stdout } = line.startsWith('curl ')
        ? await eventually(line, WAIT_MS, () => shell(line))
        : await shell(line, line === 'skein doctor');
      if (LASTING.test(line)) {
        lasting.push(line);
      }
      process.stdout.write(`$ ${line}\n${stdout}`);
      screen += `$ ${line}\n${stdout}`;
    }
    return screen;
  }

  /** In the place of a registry. */
  async function giveImages(host: string): Promise<void> {
    const image = (...words: readonly string[]) =>
      shell(`skein -H ssh://root@${host} image ${words.map((word) => `'${word}'`).join(' ')}`);
    await image('import', join(folder, 'web.tar'), 'web:1');
    await makeServerImages(image);
  }

  /** In the place of DNS. */
  function pointDomainAt(host: string): void {
    const settings = `fail\nsilent\nshow-error\nnoproxy = *\nconnect-to = "::10.0.0.${host.slice(1)}:"\n`;
    writeFileSync(join(folder, '.curlrc'), settings);
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skt-tutorial-'));
    // h4 takes the backups, and h5 replaces the dead host.
    servers = new Servers(projectRoot, folder, isLong ? 5 : 4);
    await namedPackage(folder);
    await servers.start();
    await run(`${projectRoot}deploy/web-image.sh`, [join(folder, 'web.tar')]);
    cpSync(join(projectRoot, EXAMPLE), join(folder, EXAMPLE), { recursive: true });
    mkdirSync(join(folder, 'bin'));
    const ssh = `#!/bin/sh\nexec /usr/bin/ssh -F ${servers.sshConfig} "$@"\n`;
    writeFileSync(join(folder, 'bin/ssh'), ssh, { mode: 0o755 });
    pointDomainAt('h1');
  }, BUILD_LIMIT_MS + SERVER_LIMIT_MS);
  afterAll(async () => {
    await servers.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it('lead from bare servers to a backed-up application with HTTPS', async () => {
    const lines = commandsOf('tutorial.md');
    const application = lines.indexOf(`cd ${EXAMPLE}`);
    expect(
      (await type(lines.slice(0, application))).match(/ Ready +Active +(Leader|Reachable)/g),
    ).toHaveLength(3);
    await Promise.all(NODES_WITH_IMAGES.map(giveImages));
    const screen = await type(lines.slice(application));
    expect(screen).toContain('Guest book, visit 1\nhello\n');
    expect(screen).toMatch(/^Saved volume guestbook_data.*^Backup \w+ is complete/ms);
    expect(screen).toMatch(/^guestbook_data\S* +h\d +files +good /m);
    expect.soft(deployWarnings(screen)).toEqual(deployWarnings(read('docs/tutorial.md')));
    const { stdout: volumes } = await shell('skein volume ls --cluster');
    expect(volumes.match(/^.* home .*/gm)).toEqual([
      expect.stringMatching(/^guestbook_data-.* guestbook_db$/),
    ]);
  });

  it.runIf(isLong)('bring the application back after the death of the host with its data', async () => {
    const { stdout } = await shell(
      "skein service ps -f desired-state=running --format '{{.Node}}' guestbook_db",
    );
    const home = stdout.trim();
    const swapped = (text: string) =>
      text.replace(/\bh\d\b/g, (host) => ({ [DEAD]: home, [home]: DEAD })[host] ?? host);
    const [connect = '', ...lines] = commandsOf('dead-host.md').map(swapped);
    await servers.kill(Number(home.slice(1)));
    pointDomainAt(swapped('h2'));
    await type(['cd ~', `cp ${EXAMPLE}/root.pem .`, connect]);
    await eventually('the node is down', WAIT_MS, async () =>
      (await shell('skein node ls')).stdout.includes(' Down '),
    );
    const screen = await type(lines);
    expect(screen).toMatch(/\$ skein doctor\n[^$]*skein volume restore guestbook_data/);
    expect(screen).toMatch(/^Guest book, visit \d+\nhello\n/m);
    const nodes = await shell("skein node ls --format '{{.Status}} {{if .ManagerStatus}}manager{{end}}'");
    expect(nodes.stdout).toBe('Ready manager\n'.repeat(3));
  });
});

// A virtual machine of 1 GB, without swap and without systemd, runs a manager, the proxy and the guest book. Then containers
// take all of its memory. Each test goes on where the one before ended.
import { cpSync } from 'node:fs';
import { afterAll, describe, expect, test } from 'vitest';
import { useCluster, WEB_IMAGE } from '../cluster/support/cluster.ts';
import { run } from '../cluster/support/command.ts';
import { eventually } from '../cluster/support/eventually.ts';
import { addressOf, lab, projectRoot } from '../cluster/support/lab.ts';
import { hasServers, makeServerImages } from '../cluster/support/server_images.ts';
import { StackFolder } from '../cluster/support/stack_folder.ts';
import { shell } from './support/kernel.ts';

const STEP_LIMIT_MS = 900_000;
/** Prints the pid, the OOM score and the kind of each process of skein and of its containers. */
const PROCESSES = `
for process in /proc/[0-9]*; do
  read -r group <$process/cgroup && read -r score <$process/oom_score_adj && mapfile -d '' words <$process/cmdline || continue
  case "$group \${words[*]}" in
    0::/skein/*) kind=container ;;
    0::/lab*bin/skeind*) kind=skeind ;;
    0::/lab*manager*) kind=manager ;;
    0::/lab*haproxy*) kind=proxy ;;
    0::/lab*conmon*--sync*) kind=conmon ;;
    0::/lab*socket-holder*) kind=holder ;;
    *) continue ;;
  esac
  echo "\${process#/proc/} $score $kind"
done 2>/dev/null; true`;
/** The lab's agent is the parent of each command. It carries the test's connections, and is larger than a small process. */
const SPARE_AGENT = 'grep -q agent.js /proc/$PPID/cmdline && echo -1000 >/proc/$PPID/oom_score_adj';
const ONE_LARGE = 'dd if=/dev/zero of=/dev/null bs=900M count=1';
/** Each `dd` keeps 20 MB that nobody reads, and so is smaller than skeind and the manager. */
const MANY_SMALL =
  'for n in $(seq 50); do dd if=/dev/zero bs=20M count=1 | sleep 9999 & sleep 0.3; done; wait';

describe.runIf(hasServers)('a server of 1 GB', { timeout: STEP_LIMIT_MS }, () => {
  const cluster = useCluster({ managers: 1 });
  const folder = new StackFolder();
  const rows: string[] = [];
  afterAll(() => folder.remove());

  const skein = async (line: string, ...more: readonly string[]) =>
    (await run('env', folder.words(line, ...more), { timeoutMs: STEP_LIMIT_MS })).stdout;
  const processes = async () => (await shell('h1', PROCESSES)).trim().split('\n');
  const daemons = async () => (await processes()).filter((line) => /skeind|manager|proxy/.test(line));
  const kills = async () => Number(/^oom_kill (\d+)/m.exec(await shell('h1', 'cat /proc/vmstat'))?.[1]);

  async function sign(): Promise<void> {
    const way = ['-fksS', '-m', '60', '--noproxy', '*', '--connect-to', `::${addressOf('h1')}:`];
    const curl = async (...words: readonly string[]) =>
      (await lab.exec('client', ['curl', ...way, ...words])).stdout;
    await eventually('the guest book', 60_000, async () =>
      (await curl('https://book.test')).includes('Guest book'),
    );
    rows.push(`row ${rows.length}`);
    expect(await curl('https://book.test', '-d', rows.at(-1) ?? '')).toContain(`\n${rows.join('\n')}\n`);
  }

  test('serves the guest book', async () => {
    expect(await shell('h1', 'grep -E "MemTotal|SwapTotal" /proc/meminfo')).toMatch(/ 9\d{5} kB\n.* 0 kB/);
    await makeServerImages((...words) => skein('image', ...words));
    cpSync(`${projectRoot}deploy/examples/guestbook`, folder.path, { recursive: true });
    folder.write({ '.env': 'DB_PASSWORD=hush-hush\nDOMAIN=book.test\n' });
    await skein('stack deploy book');
    await sign();
    expect(await kills()).toBe(0);
  });

  test("skein's processes have low OOM scores, and no process of a container has", async () => {
    await skein('exec -d book_db.1 busybox sleep 9999');
    await eventually('the scores', 10_000, async () => {
      // A process that is just entering its container may be seen in between.
      const scores = new Set((await processes()).map((line) => line.replace(/^\d+ /, '')));
      expect([...scores].sort()).toEqual([
        '-1000 conmon',
        '-500 holder',
        '-500 manager',
        '-500 proxy',
        '-500 skeind',
        '0 container',
      ]);
      return true;
    });
  });

  test.for([
    ['one large process', ONE_LARGE],
    ['many small processes', MANY_SMALL],
  ] as const)(
    'skeind, the manager and the proxy live on when a container takes all memory with %s',
    async ([, hog]) => {
      await shell('h1', SPARE_AGENT);
      const before = await daemons();
      const killed = await kills();
      const node = await cluster.node('h1');
      await skein(`run -d --name hog ${WEB_IMAGE} sh -c`, hog);
      await eventually('the kernel kills', 100_000, async () => (await kills()) > killed);
      await skein('rm -f hog');
      expect(await daemons()).toEqual(before);
      // A node that was down for a moment would have a later version.
      expect(await cluster.node('h1')).toEqual(node);
      await sign();
    },
  );
});

// The lines of real containers on their way to a server that comes and goes. Needs root.
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ContainerConsole } from '../../conmon/console.ts';
import { canRunContainers } from '../../test/able.ts';
import { BusyboxHost } from '../../test/busybox.ts';
import { originOf, receiver } from '../test/receiver.ts';

const SOON = { interval: 10 };

describe.runIf(canRunContainers)('a container with a log server', () => {
  let host: BusyboxHost;
  let path: string;
  beforeEach(() => {
    host = new BusyboxHost();
    path = join(host.directory, 'syslog');
  });
  afterEach(() => host.dispose());

  function container(script: string) {
    const logOrigin = originOf('syslog', { 'syslog-address': `unix://${path}` });
    return host.container('c', script, { logDriver: logOrigin.driver, logOrigin, spec: { openStdin: true } });
  }

  async function listen(): Promise<() => string> {
    const server = await receiver({ path });
    return () => server.text().replace(/^.*?\]: /gm, '');
  }

  it('sends each line once, also those written while no skeind runs, and those of the next run', async () => {
    const heard = await listen();
    const first = await host.runtime();
    await first.create(container('printf "one\\ntw"; read a; printf "o\\nthree"'));
    await first.startContainer('c');
    await expect.poll(heard, SOON).toBe('one\n');
    await first.stop();
    const console = new ContainerConsole(first.bundleDirectory('c'));
    await console.write(Buffer.from('\n'));
    await host.untilLog(first, 'c', 'three');
    console.close();
    const second = await host.runtime();
    await expect.poll(heard, SOON).toBe('one\ntwo\nthree\n');
    await second.clean('c');
    await host.run(second, container('echo four'));
    await expect.poll(heard, SOON).toBe('one\ntwo\nthree\nfour\n');
  });

  it('runs and is removed while the server is dead, and its lines arrive later', async () => {
    const runtime = await host.runtime();
    const { exit, text } = await host.run(runtime, container('busybox seq 3000'));
    expect(exit.code).toBe(0);
    await expect.poll(() => runtime.outlets.warnings().join(), SOON).toContain(`cannot send logs to ${path}`);
    await expect.poll(await listen(), SOON).toBe(text);
    expect(runtime.outlets.warnings()).toEqual([]);
  });
});

// What real containers of runc and crun can reach. Needs root.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../shared/clock.ts';
import { silentLogger } from '../../shared/log.ts';
import { MS, mount } from '../kernel/mounts/mount.ts';
import type { HostMount } from './api.ts';
import { monitorHealth } from './health/health_monitor.ts';
import { findProgram } from './host/host_facts.ts';
import { unmountIfMounted } from './bundle/rootfs.ts';
import { BusyboxHost, type ContainerChange } from './test/busybox.ts';

const able = process.getuid?.() === 0 && (await findProgram('conmon')) !== undefined;
const installed = await Promise.all(['runc', 'crun'].map(findProgram));
const runtimes = (['runc', 'crun'] as const).filter((_, index) => installed[index] !== undefined);

/** Prints the paths that can be written to. */
const writable = (...paths: string[]): string =>
  `for f in ${paths.join(' ')}; do (echo x >> $f) 2>/dev/null && echo $f; done; true`;

describe.runIf(able).each(runtimes)('confinement by %s', (name) => {
  let host: BusyboxHost;
  beforeEach(() => {
    host = new BusyboxHost();
  });
  afterEach(() => host.dispose());

  const output = async (script: string, change: ContainerChange = {}): Promise<string> =>
    (await host.run(await host.runtime(name), host.container('c1', script, change))).text.trim();

  it('a read-only root has no writable files except on a tmpfs or volume', async () => {
    const files = ['/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/new', '/dev/shm/new'];
    expect(await output(writable(...files))).toBe(files.join('\n'));
    expect(await output(writable(...files), { spec: { readOnly: true } })).toBe('/dev/shm/new');
  });

  it('a read-only mount also protects what is mounted below it, by default', async () => {
    const source = join(host.directory, 'shared');
    const below = join(source, 'below');
    mkdirSync(below, { recursive: true });
    mount('tmpfs', below, 'tmpfs', MS.NOSUID, 'size=64k');
    try {
      writeFileSync(join(below, 'file'), '');
      const found = (more: Partial<HostMount>) => {
        const one = {
          source,
          target: '/m',
          readOnly: true,
          propagation: 'rprivate',
          recursive: true,
        } as const;
        return output(`ls /m/below; ${writable('/m/x', '/m/below/x')}`, { mounts: [{ ...one, ...more }] });
      };
      expect(await found({})).toBe('file');
      expect(await found({ below: 'read-only' })).toBe('file');
      expect(await found({ recursive: false })).toBe('');
      expect(await found({ below: 'writable' })).toBe('file\n/m/below/x');
    } finally {
      await unmountIfMounted(below);
    }
  });

  it('a file can be mounted read-only', async () => {
    const source = join(host.directory, 'one-file');
    writeFileSync(source, 'text\n');
    const file = { source, target: '/m', readOnly: true, propagation: 'rprivate', recursive: true } as const;
    expect(await output(`cat /m; ${writable('/m')}`, { mounts: [file] })).toBe('text');
  });

  it("a health probe has the container's OOM score, and not that of the daemon", async () => {
    const runtime = await host.runtime(name);
    await runtime.create(host.container('c1', 'exec sleep 1000', { spec: { oomScoreAdj: 300 } }));
    await runtime.startContainer('c1');
    const command = ['/bin/sh', '-c', '[ "$(cat /proc/self/oom_score_adj)" = 300 ]'];
    const times = { intervalMs: 1, timeoutMs: 30_000, startPeriodMs: 0, startIntervalMs: 1, retries: 1 };
    const over = new AbortController();
    const health = await new Promise((resolve) => {
      const on = { clock: systemClock, log: silentLogger, runtime };
      void monitorHealth(on, 'c1', { command, ...times }, 0, resolve, over.signal);
    });
    over.abort();
    expect(health).toBe('healthy');
  });

  it('an unlimited ulimit works, also for health probes', async () => {
    const ulimits = [{ name: 'core', soft: -1, hard: -1 }];
    const runtime = await host.runtime(name);
    const script = 'ulimit -c; ulimit -Hc; exec sleep 1000';
    await runtime.create(host.container('c1', script, { spec: { ulimits } }));
    await runtime.startContainer('c1');
    const command = ['/bin/sh', '-c', '[ "$(ulimit -Hc)" = unlimited ]'];
    const times = { intervalMs: 1, timeoutMs: 30_000, startPeriodMs: 0, startIntervalMs: 1, retries: 1 };
    const over = new AbortController();
    const health = await new Promise((resolve) => {
      const on = { clock: systemClock, log: silentLogger, runtime };
      void monitorHealth(on, 'c1', { command, ...times }, 0, resolve, over.signal);
    });
    over.abort();
    expect([health, host.log(runtime, 'c1')]).toEqual(['healthy', 'unlimited\nunlimited\n']);
  });

  it('a seccomp rule for a capability does not apply without that capability', async () => {
    const profileJson = JSON.stringify({
      defaultAction: 'SCMP_ACT_ALLOW',
      syscalls: [
        {
          names: ['chmod', 'fchmodat'],
          action: 'SCMP_ACT_ERRNO',
          errnoRet: 1,
          excludes: { caps: ['CAP_SYS_TIME'] },
        },
      ],
    });
    const spec = { privileges: { seccomp: { mode: 'custom', profileJson } } } as const;
    const script = 'busybox chmod 700 /etc 2>/dev/null && echo changed || echo refused';
    expect(await output(script, { spec })).toBe('refused');
    expect(await output(script, { spec: { ...spec, capabilityAdd: ['SYS_TIME'] } })).toBe('changed');
  });
});

// What containers see of the host when they ask for more of it than services can. Real containers; needs root.
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { HostLimits, HostOptions } from './host_options.ts';
import { findProgram, readHostFacts } from './host/host_facts.ts';
import type { ContainerRuntime } from './runtime.ts';
import { BusyboxHost, type ContainerChange } from './test/busybox.ts';

const able = process.getuid?.() === 0;
const names = (['crun', 'runc'] as const).filter(() => able);
const facts = await readHostFacts();

describe.each(names)('containers of %s', (name) => {
  let host: BusyboxHost;
  let runtime: ContainerRuntime;
  let count = 0;
  beforeAll(async () => {
    expect(await findProgram(name)).toBeDefined();
    host = new BusyboxHost();
    runtime = await host.runtime(name);
  });
  afterAll(() => host.dispose());

  const output = async (script: string, options: HostOptions, change: ContainerChange = {}) => {
    count += 1;
    const desired = host.container(`c${count}`, script, { host: options, ...change });
    const { text } = await host.run(runtime, desired);
    return text.trim();
  };

  it('--privileged has all capabilities and devices, nothing is masked, and /sys is writable', async () => {
    const script =
      'grep -E "CapEff|Seccomp:" /proc/self/status; ls /dev | grep -c loop; grep -E " /(sys|sys/fs/cgroup|proc/sys|proc/kcore) " /proc/self/mountinfo';
    const text = await output(script, { privileged: true });
    const own = readFileSync('/proc/self/status', 'utf8');
    expect(text).toContain(/^CapBnd:\t(.*)$/m.exec(own)?.[1]);
    expect(text).toMatch(/^Seccomp:\s*0$/m);
    expect(text).toMatch(/ \/sys rw,/);
    expect(text).toMatch(/ \/sys\/fs\/cgroup rw,/);
    expect(text).not.toMatch(/ \/proc\/(sys|kcore) /);
    const plain = await output(script, {});
    expect(plain).toMatch(/ \/proc\/sys ro,/);
    expect(plain).toMatch(/ \/sys ro,/);
  });

  it('--device gives a device another path, with the access that was asked for', async () => {
    const devices = [{ source: '/dev/loop-control', target: '/dev/x/control', access: 'r' }];
    const script = 'stat -c "%t:%T" /dev/x/control; cat < /dev/x/control; echo > /dev/x/control';
    const text = await output(script, { devices });
    expect(text).toMatch(/^a:ed\n/);
    expect(text).toMatch(/can't create \/dev\/x\/control: Operation not permitted/);
  });

  it('--device takes a folder, and a rule allows devices that come later', async () => {
    const devices = [{ source: '/dev/net', target: '/dev/nets', access: 'rwm' }];
    expect(await output('ls /dev/nets', { devices })).toBe('tun');
    await expect(
      output('true', { devices: [{ source: '/etc', target: '/dev/e', access: 'r' }] }),
    ).rejects.toThrow(
      'error gathering device information while adding custom device "/etc": not a device node',
    );
    await expect(output('true', { deviceRules: ['x'] })).rejects.toThrow('invalid device cgroup rule format');
    expect(await output('echo yes', { deviceRules: ['c 10:* rwm', 'b *:* m'] })).toBe('yes');
  });

  it('--pid host, --ipc host and --uts host show the host’s own', async () => {
    const links = 'ls -l /proc/self/ns | grep -E "(pid|ipc|uts) "; hostname; stat -c %i /dev/shm';
    const text = await output(links, { pidMode: 'host', ipcMode: 'host', utsMode: 'host' });
    for (const type of ['pid', 'ipc', 'uts']) {
      expect(text).toContain(readlinkSync(`/proc/self/ns/${type}`));
    }
    expect(text).toContain(`\n${hostname()}\n`);
  });

  it('--ipc none has no /dev/shm, and --shm-size sets its size', async () => {
    expect(await output('ls /dev | grep -c shm', { ipcMode: 'none' })).toBe('0');
    const shm = 'grep " /dev/shm " /proc/self/mountinfo';
    expect(await output(shm, { shmBytes: 1_048_576 })).toContain('size=1024k');
    expect(await output(shm, { ipcMode: 'shareable', shmBytes: 2_097_152 })).toContain('size=2048k');
    expect(host.traces()).toEqual([]);
  });

  it('a tmpfs has the options that were asked for', async () => {
    const mounts = [{ type: 'tmpfs', source: '', target: '/t', readOnly: false } as const];
    const spec = { mounts, command: ['/bin/sh', '-c', 'grep " /t " /proc/self/mountinfo; stat -c %u /t'] };
    const options = { tmpfsOptions: { '/t': ['exec', 'uid=5', 'nr_inodes=10'] } };
    const text = await output('', options, { spec });
    expect(text).toMatch(/ \/t rw,nosuid,nodev,relatime .*nr_inodes=10.*uid=5/);
    expect(text).toMatch(/\n5$/);
  });

  it('a domain name, masked and read-only paths are as asked', async () => {
    const text = await output('cat /proc/sys/kernel/domainname; grep -c " /proc/" /proc/self/mountinfo', {
      domainname: 'example.com',
      maskedPaths: [],
      readonlyPaths: [],
    });
    expect(text).toBe('example.com\n0');
  });

  it.runIf(facts.cgroupMode !== 'v2')(
    'limits are in its cgroup, below the parent that was asked for',
    async () => {
      const cgroupParent = `/${host.cgroupParent}/batch`;
      const limits: HostLimits = {
        cpuShares: 512,
        cpuPeriodUs: 50_000,
        cpuQuotaUs: 25_000,
        cpuSet: '0',
        memoryNodes: '0',
        memoryReservationBytes: 8_388_608,
        memorySwapBytes: facts.memorySwapLimit ? 33_554_432 : 0,
        io: { readBytes: [{ path: '/dev/loop0', value: 1_048_576 }] },
        isOomKillDisabled: true,
      };
      const resources = {
        limits: { nanoCpus: 0, memoryBytes: 16_777_216, pids: 0 },
        reservations: { nanoCpus: 0, memoryBytes: 0, generic: [] },
      };
      await runtime.create(host.container('limited', 'true', { host: { cgroupParent }, limits, resources }));
      const pathOf = (controller: string, file: string) =>
        join(facts.controllerPaths.get(controller) ?? '', cgroupParent, 'limited', file);
      const read = (controller: string, file: string) =>
        readFileSync(pathOf(controller, file), 'utf8').trim();
      // New kernels ignore writes to this file. So the runtime must have had the effect that a write by hand has.
      const softLimit = read('memory', 'memory.soft_limit_in_bytes');
      writeFileSync(pathOf('memory', 'memory.soft_limit_in_bytes'), '8388608');
      expect([
        ...['cpu.shares', 'cpu.cfs_period_us', 'cpu.cfs_quota_us'].map((file) => read('cpu', file)),
        ...['cpuset.cpus', 'cpuset.mems'].map((file) => read('cpuset', file)),
        read('memory', 'memory.soft_limit_in_bytes'),
        read('blkio', 'blkio.throttle.read_bps_device'),
      ]).toEqual(['512', '50000', '25000', '0', '0', softLimit, '7:0 1048576']);
      expect(read('memory', 'memory.oom_control')).toContain('oom_kill_disable 1');
      await runtime.remove('limited');
    },
  );
});

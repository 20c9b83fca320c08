// A host for tests that run real containers, with busybox as the only image layer. Its files are in one temporary directory,
// and its cgroups below one parent.
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ContainerSpec } from '../../../shared/model/container.ts';
import { systemClock } from '../../../shared/clock.ts';
import { systemRandom } from '../../../shared/random.ts';
import { silentLogger } from '../../../shared/log.ts';
import { containerSpec } from '../../../test/support/objects.ts';
import type { ImageConfig } from '../../image/api.ts';
import type { DesiredContainer } from '../api.ts';
import { AppArmor } from '../host/apparmor.ts';
import { RUN_MARK } from '../logs/cri_log.ts';
import { type OciRuntimeName, findPrograms, readHostFacts } from '../host/host_facts.ts';
import { ContainerRuntime } from '../runtime.ts';
import { unmountIfMounted } from '../bundle/rootfs.ts';
import type { RuntimeDependencies } from '../options.ts';

export const EMPTY_SPEC: ContainerSpec = containerSpec({ image: 'busybox:latest' });

export const EMPTY_IMAGE: ImageConfig = {
  user: '',
  env: [],
  entrypoint: [],
  cmd: ['sh'],
  workingDir: '',
  labels: {},
  exposedPorts: [],
  volumes: [],
  stopSignal: '',
};

/** The fields that a test sets. Its `spec` has only what differs from `EMPTY_SPEC`. */
export type ContainerChange = Partial<Omit<DesiredContainer, 'spec'>> & {
  readonly spec?: Partial<ContainerSpec>;
};

export class BusyboxHost {
  readonly directory: string;
  readonly root: string;
  readonly execRoot: string;
  readonly cgroupParent: string;
  readonly layer: string;
  /** What its runtimes emitted: the action and what is known besides. */
  readonly events: string[] = [];
  onEvent: (event: string) => void = () => undefined;
  private readonly runtimes: ContainerRuntime[] = [];

  constructor() {
    this.directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
    this.root = join(this.directory, 'state');
    this.execRoot = join(this.directory, 'run');
    this.cgroupParent = `skt-${process.pid}-${this.directory.slice(-6)}`;
    this.layer = join(this.directory, 'layer');
    mkdirSync(join(this.layer, 'bin'), { recursive: true });
    mkdirSync(join(this.layer, 'etc'));
    copyFileSync('/bin/busybox', join(this.layer, 'bin/busybox'));
    for (const name of [
      'sh',
      'sleep',
      'cat',
      'id',
      'ls',
      'stat',
      'dd',
      'mount',
      'hostname',
      'env',
      'grep',
      'head',
    ]) {
      symlinkSync('busybox', join(this.layer, 'bin', name));
    }
    writeFileSync(join(this.layer, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nweb:x:33:34::/srv:/bin/sh\n');
    writeFileSync(join(this.layer, 'etc/group'), 'root:x:0:\nweb:x:34:\nlog:x:40:web\n');
  }

  async runtime(
    name: OciRuntimeName | 'auto' = 'auto',
    more: Partial<RuntimeDependencies> = {},
  ): Promise<ContainerRuntime> {
    const host = await readHostFacts();
    const programs = await findPrograms(host, name);
    const appArmor = new AppArmor({ clock: systemClock });
    await appArmor.start();
    const runtime = new ContainerRuntime(
      {
        clock: systemClock,
        random: systemRandom,
        log: silentLogger,
        host,
        programs,
        appArmor,
        ...more,
        emit: (_id, action, attributes = {}) => {
          const event = [action, ...Object.values(attributes)].join(' ');
          this.events.push(event);
          this.onEvent(event);
        },
      },
      { root: this.root, execRoot: this.execRoot, cgroupParent: this.cgroupParent },
    );
    await runtime.start();
    this.runtimes.push(runtime);
    return runtime;
  }

  container(id: string, script: string, change: ContainerChange = {}) {
    const desired: DesiredContainer = {
      id,
      hostname: 'box',
      image: EMPTY_IMAGE,
      lowerDirs: [this.layer],
      resources: undefined,
      netnsPath: '',
      resolvConf: 'nameserver 127.0.0.11\n',
      hostsLines: ['10.0.0.5 box'],
      mounts: [],
      secrets: [],
      configs: [],
      logDriver: undefined,
      ...change,
      spec: { ...EMPTY_SPEC, command: ['/bin/sh', '-c', script], ...change.spec },
    };
    return desired;
  }

  /** Runs a container to its end and removes it. Returns its log and exit. */
  async run(runtime: ContainerRuntime, desired: DesiredContainer) {
    await runtime.create(desired);
    await runtime.startContainer(desired.id);
    const exit = await runtime.wait(desired.id);
    const text = this.log(runtime, desired.id);
    await runtime.remove(desired.id);
    return { exit, text };
  }

  log(runtime: ContainerRuntime, id: string): string {
    return (
      readFileSync(join(runtime.bundleDirectory(id), 'log'), 'utf8')
        .replaceAll(RUN_MARK, '')
        .replace(/^\S+ \S+ F /gm, '')
        // Output that the program wrote piece by piece may come in parts.
        .replace(/^\S+ \S+ P (.*)\n/gm, '$1')
    );
  }

  /** Resolves when the file is there. The time limit of the test ends the wait. */
  untilFile(path: string): Promise<void> {
    return new Promise((resolve) => {
      const watcher = watch(dirname(path), () => {
        if (existsSync(path)) {
          watcher.close();
          resolve();
        }
      });
    });
  }

  /** Resolves when the container's newest log file has this text. */
  async untilLog(runtime: ContainerRuntime, id: string, text: string): Promise<void> {
    while (!this.log(runtime, id).includes(text)) {
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
  }

  /** Makes a file in a running container. */
  touchIn(pid: number, path: string): void {
    writeFileSync(`/proc/${pid}/root${path}`, '');
  }

  existsIn(pid: number, path: string): boolean {
    return existsSync(`/proc/${pid}/root${path}`);
  }

  /** Leaves the host as after a power cut: without these programs, their monitors, and everything on a tmpfs. */
  async reboot(pids: readonly number[]): Promise<void> {
    for (const pid of pids) {
      const monitor = Number(/^PPid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
      process.kill(monitor, 'SIGKILL');
      process.kill(pid, 'SIGKILL');
    }
    for (const line of this.traces()) {
      const mountPoint = line.split(' ')[4];
      if (mountPoint?.includes(this.directory) === true) {
        await unmountIfMounted(mountPoint);
      }
    }
    rmSync(this.execRoot, { recursive: true, force: true });
  }

  /** Mounts and cgroups of this host that are still there. */
  traces(): readonly string[] {
    const mounts = readFileSync('/proc/self/mountinfo', 'utf8')
      .split('\n')
      .filter((line) => line.includes(this.directory));
    // Other tests remove their cgroups meanwhile. Then find fails, but has still found ours.
    const find = `find /sys/fs/cgroup -path '*/${this.cgroupParent}/*' -type d 2>/dev/null || true`;
    const cgroups = execFileSync('sh', ['-c', find])
      .toString()
      .split('\n')
      .filter((line) => line !== '');
    return [...mounts, ...cgroups];
  }

  /** Removes everything, also after a failed test. */
  async dispose(): Promise<void> {
    for (const one of this.runtimes) {
      await one.stop();
    }
    const last = await this.runtime();
    for (const { id } of last.list()) {
      await last.remove(id);
    }
    await last.stop();
    for (const line of this.traces()) {
      const mountPoint = line.split(' ')[4];
      if (mountPoint !== undefined) {
        await unmountIfMounted(mountPoint);
      }
    }
    execFileSync('sh', [
      '-c',
      `find /sys/fs/cgroup -depth -path '*/${this.cgroupParent}*' -type d -exec rmdir {} \\; 2>/dev/null || true`,
    ]);
    rmSync(this.directory, { recursive: true, force: true });
  }
}

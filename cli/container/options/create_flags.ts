// The flags of container create and run: docker's names, letters and words.
import { bytes, cpus, duration, integer, list, listOf, text, toggle, unserved } from '../../flags/flag.ts';
import { parseMount } from '../../opts/mount.ts';
import { parseUlimit } from '../../opts/resources.ts';

const PROGRAM = {
  attach: list('Attach to STDIN, STDOUT or STDERR', 'a'),
  entrypoint: text('Overwrite the default ENTRYPOINT of the image'),
  env: list('Set environment variables', 'e'),
  'env-file': list('Read in a file of environment variables'),
  'group-add': list('Add additional groups to join'),
  'health-cmd': text('Command to run to check health'),
  'health-interval': duration('Time between running the check (ms|s|m|h) (default 0s)'),
  'health-retries': integer('Consecutive failures needed to report unhealthy'),
  'health-start-interval': duration('Time between running the check during the start period (ms|s|m|h)'),
  'health-start-period': duration(
    'Start period for the container to initialize before starting health-retries countdown (ms|s|m|h)',
  ),
  'health-timeout': duration('Maximum time to allow one check to run (ms|s|m|h) (default 0s)'),
  init: toggle('Run an init inside the container that forwards signals and reaps processes'),
  interactive: toggle('Keep STDIN open even if not attached', 'i'),
  'no-healthcheck': toggle('Disable any container-specified HEALTHCHECK'),
  restart: text('Restart policy to apply when a container exits (default "no")'),
  'stop-signal': text('Signal to stop the container'),
  'stop-timeout': integer('Timeout (in seconds) to stop a container'),
  tty: toggle('Allocate a pseudo-TTY', 't'),
  user: text('Username or UID (format: <name|uid>[:<group|gid>])', 'u'),
  workdir: text('Working directory inside the container', 'w'),
};

const NETWORK = {
  'add-host': list('Add a custom host-to-IP mapping (host:ip)'),
  dns: list('Set custom DNS servers'),
  'dns-option': list('Set DNS options'),
  'dns-search': list('Set custom DNS search domains'),
  domainname: text('Container NIS domain name'),
  expose: list('Expose a port or a range of ports'),
  hostname: text('Container host name', 'h'),
  ip: text('IPv4 address (e.g., 172.30.100.104)', undefined, 'ip'),
  ip6: text('IPv6 address (e.g., 2001:db8::33)', undefined, 'ip'),
  link: list('Add link to another container'),
  'link-local-ip': unserved(list('Container IPv4/IPv6 link-local addresses')),
  'mac-address': text('Container MAC address (e.g., 92:d0:c6:0a:29:33)'),
  network: list('Connect a container to a network', undefined, 'network'),
  'network-alias': list('Add network-scoped alias for the container'),
  publish: list("Publish a container's port(s) to the host", 'p'),
  'publish-all': toggle('Publish all exposed ports to random ports', 'P'),
};

const LIMITS = {
  'blkio-weight': integer('Block IO (relative weight), between 10 and 1000, or 0 to disable (default 0)'),
  'blkio-weight-device': list('Block IO weight (relative device weight)'),
  'cgroup-parent': text('Optional parent cgroup for the container'),
  'cpu-period': integer('Limit CPU CFS (Completely Fair Scheduler) period'),
  'cpu-quota': integer('Limit CPU CFS (Completely Fair Scheduler) quota'),
  'cpu-rt-period': integer('Limit CPU real-time period in microseconds'),
  'cpu-rt-runtime': integer('Limit CPU real-time runtime in microseconds'),
  'cpu-shares': integer('CPU shares (relative weight)', 'c'),
  cpus: cpus('Number of CPUs'),
  'cpuset-cpus': text('CPUs in which to allow execution (0-3, 0,1)'),
  'cpuset-mems': text('MEMs in which to allow execution (0-3, 0,1)'),
  'device-read-bps': list('Limit read rate (bytes per second) from a device'),
  'device-read-iops': list('Limit read rate (IO per second) from a device'),
  'device-write-bps': list('Limit write rate (bytes per second) to a device'),
  'device-write-iops': list('Limit write rate (IO per second) to a device'),
  'kernel-memory': bytes('Kernel memory limit (ignored, as in Docker)'),
  memory: { ...bytes('Memory limit'), short: 'm' },
  'memory-reservation': bytes('Memory soft limit'),
  'memory-swap': text(
    "Swap limit equal to memory plus swap: '-1' to enable unlimited swap",
    undefined,
    'bytes',
  ),
  'memory-swappiness': integer('Tune container memory swappiness (0 to 100) (default -1)'),
  'oom-kill-disable': toggle('Disable OOM Killer'),
  'oom-score-adj': integer("Tune host's OOM preferences (-1000 to 1000)"),
  'pids-limit': integer('Tune container pids limit (set -1 for unlimited)'),
  'shm-size': bytes('Size of /dev/shm'),
  'storage-opt': list('Storage driver options for the container'),
  sysctl: list('Sysctl options'),
  ulimit: listOf('Ulimit options', parseUlimit, 'ulimit'),
};

const CONFINEMENT = {
  'cap-add': list('Add Linux capabilities'),
  'cap-drop': list('Drop Linux capabilities'),
  cgroupns: text('Cgroup namespace to use (host|private)'),
  device: list('Add a host device to the container'),
  'device-cgroup-rule': list('Add a rule to the cgroup allowed devices list'),
  gpus: text("GPU devices to add to the container ('all' to pass all GPUs)", undefined, 'gpu-request'),
  ipc: text('IPC mode to use'),
  isolation: text('Container isolation technology'),
  pid: text('PID namespace to use'),
  privileged: toggle('Give extended privileges to this container'),
  runtime: text('Runtime to use for this container'),
  'security-opt': list('Security Options'),
  userns: text('User namespace to use'),
  uts: text('UTS namespace to use'),
};

const FILES = {
  mount: listOf('Attach a filesystem mount to the container', parseMount, 'mount'),
  'read-only': toggle("Mount the container's root filesystem as read only"),
  tmpfs: list('Mount a tmpfs directory'),
  volume: list('Bind mount a volume', 'v'),
  'volume-driver': text('Optional volume driver for the container'),
  'volumes-from': list('Mount volumes from the specified container(s)'),
};

export const CREATE_FLAGS = {
  ...PROGRAM,
  ...NETWORK,
  ...LIMITS,
  ...CONFINEMENT,
  ...FILES,
  annotation: list(
    'Add an annotation to the container (passed through to the OCI runtime)',
    undefined,
    'map',
  ),
  cidfile: text('Write the container ID to the file'),
  label: list('Set meta data on a container', 'l'),
  'label-file': list('Read in a line delimited file of labels'),
  'log-driver': text('Logging driver for the container'),
  'log-opt': list('Log driver options'),
  name: text('Assign a name to the container'),
  platform: text('Set platform if server is multi-platform capable'),
  pull: text('Pull image before creating ("always", "missing", "never") (default "missing")'),
  quiet: toggle('Suppress the pull output', 'q'),
  rm: toggle('Automatically remove the container and its anonymous volumes when it exits'),
};

export const RUN_FLAGS = {
  ...CREATE_FLAGS,
  detach: toggle('Run container in background and print container ID', 'd'),
  'detach-keys': text('Override the key sequence for detaching a container'),
  'sig-proxy': toggle('Proxy received signals to the process', undefined, true),
};

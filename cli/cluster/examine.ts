// Reads the facts of a host. It changes nothing there, and judges nothing.
import type { Client } from '../client/client.ts';
import type { Info, SwarmNode } from '../client/types.ts';
import type { DaemonFacts, HostFacts, NodeFacts } from './facts.ts';
import { UNPACKING_MARK } from './install_scripts.ts';
import type { Login } from './login.ts';

/** Prints one fact a line: a key, and words. In /proc/net, state 0A is a listening TCP socket and 07 an unconnected UDP socket. */
const FACTS = `
echo "kernel $(uname -r)"
for module in overlay vxlan nf_tables; do
  [ -d /sys/module/$module ] || modprobe -qn $module || grep -qw $module /proc/filesystems ||
    grep -q " $module"_ /proc/kallsyms || echo "no-module $module"
done
has() { command -v "$1" >/dev/null; }
[ ! -d /run/systemd/system ] || echo systemd
! has apt-get || echo "apt $(dpkg --print-architecture)"
echo "machine $(uname -m)"
has crun || has runc || echo "no-program crun"
has nft || echo "no-program nftables"
has ip || echo "no-program iproute2"
for program in conmon tar gzip groupadd; do has $program || echo "no-program $program"; done
ldconfig -p | grep -q 'libatomic[.]so[.]1 ' || echo "no-program libatomic"
perl -MIO::Socket::IP -MIO::Select -e 1 || echo "no-program perl with IO::Socket::IP"
[ ! "$(command -v skein)" -ef /usr/lib/skein/bin/skein ] ||
  awk -F '"' '$2 == "version" { print "unpacked", $4 }' /usr/lib/skein/package.json
[ ! -e ${UNPACKING_MARK} ] || echo "unpacking $(cat ${UNPACKING_MARK})"
df -Pk /usr/lib /var/tmp /var/lib /var/lib/skein | awk 'NR > 1 { print "free", $4 }'
cat /proc/net/tcp /proc/net/tcp6 | awk '$4 == "0A" { sub(/.*:/, "", $2); print "port tcp", $2 }'
cat /proc/net/udp /proc/net/udp6 | awk '$4 == "07" { sub(/.*:/, "", $2); print "port udp", $2 }'
ip -o address show scope global | awk '{ sub("/", " ", $4); print "address", $2, $4 }'
dpkg-query -s skein | awk '$1 == "Status:" { print "status", $4 } $1 == "Version:" { print "version", $2 }'
! has skein || echo command
[ ! -e /var/lib/skein/swarm/node.json ] || echo cluster-state`;

const DEBIAN_NAMES = new Map([
  ['x86_64', 'amd64'],
  ['aarch64', 'arm64'],
]);

/** Every host has the same addresses on the bridges of containers. */
const CONTAINER_DEVICE = /^(docker|br-[0-9a-f]{12}|sk-|skein)/;

export async function examine(login: Login, now: () => number): Promise<HostFacts> {
  const before = now();
  const time = Number(/^time ([\d.]+)/m.exec(await login.run('date "+time %s.%N"'))?.[1]) * 1_000;
  const doubtMs = (now() - before) / 2;
  const lines = (await login.run(FACTS)).split('\n').map((line) => line.split(' '));
  const rows = (key: string) => lines.filter(([first]) => first === key).map((words) => words.slice(1));
  const word = (key: string) => rows(key)[0]?.[0] ?? '';
  const hasCommand = rows('command').length > 0;
  return {
    name: login.name,
    kernel: word('kernel'),
    missingModules: rows('no-module').flat(),
    hasSystemd: rows('systemd').length > 0,
    missingPrograms: rows('no-program').map((words) => words.join(' ')),
    ...packageFacts(word),
    freeBytes: Math.min(...rows('free').flat().map(Number)) * 1_024,
    clock: { aheadMs: time - before - doubtMs, doubtMs },
    takenPorts: rows('port').map(([protocol, hex = '']) => `${Number.parseInt(hex, 16)}/${protocol}`),
    sshAddress: login.sshAddress,
    addresses: rows('address')
      .map(([device = '', ip = '', bits = ip.includes(':') ? '128' : '32']) => ({
        device,
        ip,
        bits: Number(bits),
      }))
      .filter(({ device }) => !CONTAINER_DEVICE.test(device)),
    hasCommand,
    hasClusterState: rows('cluster-state').length > 0,
    daemon: hasCommand ? await askDaemon(login.api).catch(() => undefined) : undefined,
  };
}

/** A host keeps the format that it has. A bare one takes the Debian package if it has apt. */
function packageFacts(
  word: (key: string) => string,
): Pick<HostFacts, 'format' | 'architecture' | 'installed'> {
  const architecture = word('apt') || (DEBIAN_NAMES.get(word('machine')) ?? word('machine'));
  if (!['', 'not-installed', 'config-files'].includes(word('status'))) {
    const installed = { version: word('version'), isWhole: word('status') === 'installed' };
    return { format: 'deb', architecture, installed };
  }
  const version = word('unpacking') || word('unpacked');
  if (version !== '') {
    return { format: 'archive', architecture, installed: { version, isWhole: word('unpacking') === '' } };
  }
  return { format: word('apt') === '' ? 'archive' : 'deb', architecture, installed: undefined };
}

export async function askDaemon(api: Client): Promise<DaemonFacts> {
  const { Swarm = {}, ServerVersion } = await api.get<Info>('/info');
  return {
    state: Swarm.LocalNodeState ?? '',
    version: String(ServerVersion),
    error: Swarm.Error ?? '',
    nodeId: Swarm.NodeID ?? '',
    address: Swarm.NodeAddr ?? '',
    cluster: Swarm.Cluster && { dataPathPort: Swarm.Cluster.DataPathPort, nodes: await askNodes(api) },
  };
}

export async function askNodes(api: Client): Promise<readonly NodeFacts[]> {
  return (await api.get<readonly SwarmNode[]>('/nodes')).map(
    ({ ID, Description, Status, ManagerStatus }) => ({
      id: ID,
      hostname: Description?.Hostname || ID,
      version: Description?.Engine?.EngineVersion ?? '',
      isWell: Status.State === 'ready' && (ManagerStatus?.Reachability ?? 'reachable') === 'reachable',
      isLeader: ManagerStatus?.Leader === true,
      managerAddress: ManagerStatus?.Addr,
    }),
  );
}

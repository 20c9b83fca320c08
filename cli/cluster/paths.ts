// Tries the network paths that a plan needs, before anything is installed. New hosts listen on the cluster's ports for a
// moment. The two small programs are in Perl, because every host with apt has that and none has Node.js yet.
import { withPort } from './address.ts';
import { onEach } from './each_host.ts';
import { type Login, outputOf } from './login.ts';
import type { HostPlan, Plan } from './plan.ts';

/** Both programs take pairs of a protocol and an address. This one ends with its input, or after ten minutes. */
const LISTEN = `
alarm 600; $| = 1;
my $inputs = IO::Select->new(*STDIN{IO});
my @kept;
while (my ($protocol, $address) = splice @ARGV, 0, 2) {
  my @tcp = $protocol eq "tcp" ? (Listen => 1024, ReuseAddr => 1) : ();
  my $socket = IO::Socket::IP->new(Proto => $protocol, LocalAddr => $address, @tcp) or die "cannot listen on $address: $@";
  @tcp ? push @kept, $socket : $inputs->add($socket);
}
print "listening";
while (my ($ready) = $inputs->can_read) {
  last if fileno($ready) == 0;
  recv $ready, my $text, 16, 0;
  print " heard" if $text eq "skein";
}`;

/** Prints the TCP addresses that do not answer. Datagrams go one way, as those of tunnels do, and several make up for losses. */
const CALL = `
while (my ($protocol, $address) = splice @ARGV, 0, 2) {
  for (1 .. ($protocol eq "udp" ? 5 : 1)) {
    my $socket = IO::Socket::IP->new(Proto => $protocol, PeerAddr => $address, Timeout => 5);
    if ($protocol eq "udp") { $socket and $socket->send("skein"); select undef, undef, undef, 0.02 }
    elsif (!$socket) { print " $address " }
  }
}`;
const PERL = 'exec perl -MIO::Socket::IP -MIO::Select -e "$@"';

export interface Host extends HostPlan {
  readonly login: Login;
}

/** Each host calls the managers that are new to it. Each new host gets datagrams from the host before it. @returns the problems */
export async function tryPaths(plan: Plan, hosts: readonly Host[]): Promise<readonly string[]> {
  const newcomers = hosts.filter(({ entry }) => entry !== 'member');
  if (hosts.length === 1 || newcomers.length === 0) {
    return [];
  }
  const listeners: Listener[] = [];
  const problems: string[] = [];
  try {
    await onEach(newcomers, async (host) => listeners.push(await listen(plan, host)));
    problems.push(...(await onEach(hosts, (host) => call(plan, hosts, host))).flat());
  } finally {
    await onEach(listeners, async ({ name, address, stop }) => {
      if (!(await stop())) {
        problems.push(
          `${name}: no packet arrives at ${address}: open ${plan.dataPathPort}/udp between the hosts`,
        );
      }
    });
  }
  return problems;
}

interface Listener {
  readonly name: string;
  readonly address: string;
  /** True if a datagram came. */
  stop(): Promise<boolean>;
}

async function listen(
  { listenPort, dataPathPort }: Plan,
  { name, address, role, login }: Host,
): Promise<Listener> {
  const any = address.includes(':') ? '::' : '0.0.0.0';
  const tcp = role === 'manager' ? ['tcp', withPort(any, listenPort)] : [];
  const child = login.begin(PERL, [LISTEN, 'udp', withPort(any, dataPathPort), ...tcp]);
  const output = outputOf(child);
  const listening = new Promise<void>((resolve) => {
    child.stdout.on('data', (text: string) => text.includes('listening') && resolve());
  });
  await Promise.race([listening, output]);
  return {
    name,
    address: withPort(address, dataPathPort),
    stop: async () => {
      child.stdin.end();
      return (await output).includes('heard');
    },
  };
}

async function call(plan: Plan, hosts: readonly Host[], host: Host): Promise<readonly string[]> {
  const listenerOf = ({ address }: Host) => withPort(address, plan.listenPort);
  const added = hosts.filter(({ entry, role }) => entry !== 'member' && role === 'manager').map(listenerOf);
  const managers =
    host.entry === 'member' ? added : plan.managerAddresses.filter((one) => one !== listenerOf(host));
  const next = hosts[(hosts.indexOf(host) + 1) % hosts.length] ?? host;
  const udp = next.entry === 'member' ? [] : ['udp', withPort(next.address, plan.dataPathPort)];
  const silent = await host.login.run(PERL, [
    CALL,
    ...udp,
    ...managers.flatMap((address) => ['tcp', address]),
  ]);
  return managers
    .filter((address) => silent.includes(` ${address} `))
    .map(
      (address) =>
        `${host.name}: it cannot reach ${address}: open that TCP port between the hosts, or give --advertise-addr`,
    );
}

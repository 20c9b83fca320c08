// One host of the namespace lab beside the virtual machines, in the next subnet. A cable and routes join the two switches.
import { run } from '../../cluster/support/command.ts';
import { addressOf, labName, projectRoot, subnet } from '../../cluster/support/lab.ts';

const NAME = `n-${labName}`;
const SUBNET = subnet.replace(/\d+$/, (last) => String(Number(last) + 1));
const JOIN_SWITCHES = `
ip -n $1 link add cable up type veth peer name cable netns $3
ip -n $3 link set cable up
ip -n $1 route add $4.0/24 via $4.253 dev cable onlink
ip -n $3 route add $2.0/24 via $2.253 dev cable onlink
ip route add $4.1 via $2.253`;

const script = (args: readonly string[], flags = '') =>
  run(`${projectRoot}deploy/lab.sh`, args, {
    env: { SKEIN_LAB: NAME, SKEIN_LAB_SUBNET: SUBNET, SKEIN_LAB_FLAGS: flags },
  });

export const namespaceHost = {
  address: `${SUBNET}.1`,
  socket: `/run/${NAME}-lab/h1/skein.sock`,
  /** After the virtual machines are up. This machine's route to the host goes through their switch, and ends with it. */
  async up(flags: string): Promise<void> {
    await script(['up', '1'], flags);
    await run('sh', ['-ec', JOIN_SWITCHES, 'sh', `${labName}-vm-switch`, subnet, `${NAME}-switch`, SUBNET]);
    await script(['exec', 'h1', 'ping', '-c', '1', '-w', '30', addressOf('h1')]);
  },
  down: () => script(['down']),
};

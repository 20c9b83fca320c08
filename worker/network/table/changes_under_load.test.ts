// New connections arrive without a pause while the endpoints of a virtual IP change. Each must get an endpoint.
// Root only. The fault that this finds needs two processors.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { applyNft } from '../../kernel/netlink/nft.ts';
import { Fabric, sh } from '../test/fabric.ts';
import { nftBalanceRules } from './nft_balance.ts';
import { TABLE_NAME } from './nft_network.ts';
import { type NftTable, renderDelta, renderTable } from './nft_table.ts';

const VIP = '10.4.0.2';
/** Without the second lookup, about one change in fifteen loses a packet. */
const CHANGES = 150;

/** Every packet is dropped after it is counted. So the kernel tracks none, and each is the first of a connection. */
const COUNTERS = `table inet count {
  counter missed {}
  counter balanced {}
  chain after {
    type filter hook prerouting priority filter;
    ip daddr ${VIP} counter name missed drop
    ip daddr 10.4.0.0/24 counter name balanced drop
  }
}`;

const SENDER = `
const socket = require('node:dgram').createSocket('udp4'), byte = Buffer.alloc(1);
const burst = () => { for (let left = 1000; left > 0; left -= 1) socket.send(byte); setImmediate(burst); };
socket.connect(80, '${VIP}', () => { console.log('sending'); burst(); });
`;

function tableOf(endpoints: number): NftTable {
  const backends = Array.from({ length: endpoints }, (_, at) => ({
    address: `10.4.0.${10 + at}`,
    draining: false,
  }));
  const rules = nftBalanceRules({
    vips: [{ serviceId: 's', address: VIP, backends }],
    ports: [],
    peers: [],
    hairpin: undefined,
    hairpin6: undefined,
    outbound: undefined,
    outbound6: undefined,
    limited: { links: [], connections: undefined, shut: [] },
  });
  return { name: TABLE_NAME, ...rules };
}

it.runIf(process.getuid?.() === 0)('no new connection misses the balancing while it changes', async () => {
  const fabric = new Fabric(1);
  onTestFinished(() => fabric.destroy());
  const { namespace, address } = fabric.host(1);
  sh(fabric.client, `ip route add ${VIP} via ${address}`);
  let table = tableOf(2);
  await applyNft(systemClock, namespace, `${renderTable(table)}${COUNTERS}`);
  const sender = spawn('nsenter', [`--net=${fabric.client}`, process.execPath, '-e', SENDER]);
  onTestFinished(() => void sender.kill('SIGKILL'));
  await once(sender.stdout, 'data');

  for (let change = 1; change <= CHANGES; change += 1) {
    // The fault needs a map. Up to eight endpoints have none.
    const next = tableOf(7 + (change % 7));
    await applyNft(systemClock, namespace, renderDelta(table, next));
    table = next;
  }

  const counted = (name: string) =>
    Number(/packets (\d+)/.exec(sh(namespace, `nft list counter inet count ${name}`))?.[1]);
  expect(counted('balanced')).toBeGreaterThan(CHANGES);
  expect(counted('missed')).toBe(0);
});

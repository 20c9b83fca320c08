// The nft table that translates the name server's port, and what happens when the kernel refuses a change. Root only.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '../../../shared/clock.ts';
import { silentLogger } from '../../../shared/log.ts';
import { createNamespace, removeNamespace } from '../../kernel/namespace.ts';
import { attribute, u32be } from '../../kernel/netlink/netlink_message.ts';
import { NETLINK_NETFILTER, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import { listNft, runNft } from '../../kernel/netlink/nft.ts';
import { NFNL_SUBSYS_NFTABLES, addOutputChain, addTable } from '../../kernel/netlink/nft_message.ts';
import { listeningPort } from './port_translation.ts';

/** Connection tracking accepts no batches. It stands for nftables on a kernel without them. */
const NFNL_SUBSYS_CTNETLINK = 1;
/** Only the socket that made such a table may change it. */
const [NFTA_TABLE_FLAGS, NFT_TABLE_F_OWNER] = [2, 2];

describe.runIf(process.getuid?.() === 0)('the port of the name server', () => {
  const directory = mkdtempSync(join(tmpdir(), `skt-${process.pid}-`));
  const path = join(directory, 'task');

  beforeAll(() => createNamespace(path));

  afterAll(() => {
    removeNamespace(path);
    rmSync(directory, { recursive: true, force: true });
  });

  const table = `table ip skein-dns {
	chain questions {
		type filter hook output priority 400; policy accept;
		ip daddr 127.0.0.11 udp dport 53 udp dport set 61053
		ip daddr 127.0.0.11 tcp dport 53 tcp dport set 61053
	}

	chain answers {
		type filter hook output priority -400; policy accept;
		ip saddr 127.0.0.11 udp sport 61053 udp sport set 53
		ip saddr 127.0.0.11 tcp sport 61053 tcp sport set 53
	}
}
`;

  it('is translated from 53, and back to 53 in answers', async () => {
    expect(listeningPort(silentLogger, path, '127.0.0.11')).toBe(61_053);
    expect(await listNft(systemClock, path)).toBe(table);
  });

  it('an existing table is replaced', async () => {
    await runNft(systemClock, path, ['flush', 'table', 'ip', 'skein-dns'], '');
    expect(listeningPort(silentLogger, path, '127.0.0.11')).toBe(61_053);
    expect(await listNft(systemClock, path)).toBe(table);
  });

  it('a refused change is reported by name, and nothing of it is left', async () => {
    const socket = new NetlinkSocket(path, NETLINK_NETFILTER);
    try {
      const change = [addTable('one'), addOutputChain('other', 'chain', 0), addTable('two')];
      expect(() => socket.transact(NFNL_SUBSYS_NFTABLES, change)).toThrow(/nft chain other chain.*ENOENT/);
      expect(() => socket.transact(NFNL_SUBSYS_CTNETLINK, change)).toThrow(
        /change of nft table one.*ENOTSUP/,
      );
    } finally {
      socket.close();
    }
    expect(await listNft(systemClock, path)).toBe(table);
  });

  it('is 53 itself if the kernel refuses the table', async () => {
    await runNft(systemClock, path, ['delete', 'table', 'ip', 'skein-dns'], '');
    const owner = new NetlinkSocket(path, NETLINK_NETFILTER);
    try {
      const { attributes, ...request } = addTable('skein-dns');
      const owned = attribute(NFTA_TABLE_FLAGS, u32be(NFT_TABLE_F_OWNER));
      owner.transact(NFNL_SUBSYS_NFTABLES, [{ ...request, attributes: [...attributes, owned] }]);
      expect(listeningPort(silentLogger, path, '127.0.0.11')).toBe(53);
    } finally {
      owner.close();
    }
  });
});

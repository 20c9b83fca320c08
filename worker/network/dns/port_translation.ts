// Port 53 belongs to the container, because it may run its own name server. skein's name server listens on another port
// of 127.0.0.11. An nft table in the task's namespace rewrites the port of queries and answers.
import { errorMessage } from '../../../shared/errors.ts';
import type { Logger } from '../../../shared/log.ts';
import { memoOfText } from '../../../shared/memo.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import type { NamespaceRef } from '../../kernel/namespace.ts';
import { type Request, u16be } from '../../kernel/netlink/netlink_message.ts';
import { NETLINK_NETFILTER, NetlinkSocket } from '../../kernel/netlink/netlink_socket.ts';
import {
  HEADER,
  NFNL_SUBSYS_NFTABLES,
  addOutputChain,
  addRewriteRule,
  addTable,
  deleteTable,
} from '../../kernel/netlink/nft_message.ts';
import { addressBytes } from '../../kernel/sockets/socket.ts';

/** Port that programs send queries to (RFC 1035). */
const DNS_PORT = 53;
/** Above the kernel's ephemeral ports (32768 to 60999), and registered for no service. */
const TRANSLATED_PORT = 61_053;
const TABLE = 'skein-dns';
/**
 * The container's own firewall and connection tracking see port 53 in both directions. For this, queries are rewritten
 * after all other rules and answers before them. Address translation could do the same, but would track every packet.
 */
const PRIORITY = { questions: 400, answers: -400 } as const;
/** Offsets in bytes. */
const IPV4 = { PROTOCOL: 9, SOURCE: 12, DESTINATION: 16 } as const;
const PORT = { SOURCE: 0, DESTINATION: 2 } as const;
const PROTOCOLS = [
  { number: 17, checksumOffset: 6 },
  { number: 6, checksumOffset: 16 },
] as const;

/** The requests are the same for every task. All name servers have one address. */
const translationFor = memoOfText(0, translation);

/**
 * Port where a namespace's name server must listen so that programs reach it at port 53 of the address.
 * @returns 53 itself if the kernel refuses the translation. The container then cannot use that port
 */
export function listeningPort(log: Logger, namespace: NamespaceRef, address: string): number {
  try {
    translatePort(namespace, address);
    return TRANSLATED_PORT;
  } catch (error) {
    const about = { namespace: String(namespace), reason: errorMessage(error) };
    log.warn(about, 'the name server of a container occupies port 53: the kernel refused to translate it');
    return DNS_PORT;
  }
}

/**
 * Rewrites port 53 of the address to `TRANSLATED_PORT` in queries, and back in answers. Synchronous, about half a
 * millisecond.
 * @param address of IPv4, on the loopback, so that both directions leave a socket of the namespace
 * @throws SkeinError of the kernel, e.g. `ENOTSUP` without nftables
 */
function translatePort(namespace: NamespaceRef, address: string): void {
  const socket = new NetlinkSocket(namespace, NETLINK_NETFILTER);
  try {
    const table = translationFor(address);
    try {
      socket.transact(NFNL_SUBSYS_NFTABLES, table);
    } catch (error) {
      if (!hasErrno(error, 'EEXIST')) {
        throw error;
      }
      // Left by a name server whose sockets are lost.
      socket.transact(NFNL_SUBSYS_NFTABLES, [deleteTable(TABLE), ...table]);
    }
  } finally {
    socket.close();
  }
}

function translation(address: string): Request[] {
  const rules = (chain: keyof typeof PRIORITY, end: 'SOURCE' | 'DESTINATION', from: number, to: number) => [
    addOutputChain(TABLE, chain, PRIORITY[chain]),
    ...PROTOCOLS.map(({ number, checksumOffset }) => {
      const port = { header: HEADER.TRANSPORT, offset: PORT[end] };
      return addRewriteRule(
        TABLE,
        chain,
        [
          { header: HEADER.NETWORK, offset: IPV4[end], value: addressBytes(address) },
          { header: HEADER.NETWORK, offset: IPV4.PROTOCOL, value: Uint8Array.of(number) },
          { ...port, value: u16be(from) },
        ],
        { ...port, value: u16be(to), checksumOffset },
      );
    }),
  ];
  return [
    addTable(TABLE),
    ...rules('questions', 'DESTINATION', DNS_PORT, TRANSLATED_PORT),
    ...rules('answers', 'SOURCE', TRANSLATED_PORT, DNS_PORT),
  ];
}

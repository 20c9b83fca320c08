// Runs the nft command inside a network namespace. Each change is one process and one transaction.
import type { Clock } from '../../../shared/clock.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { NamespaceRef } from '../namespace.ts';
import { decodeAttributes } from './netlink_message.ts';
import { NETLINK_NETFILTER, NetlinkSocket } from './netlink_socket.ts';
import { type PacketTool, runPacketTool } from '../process/packet_tool.ts';

const NFT: PacketTool = { name: 'nft', file: 'nft', package: 'nftables' };

/**
 * Runs `nft ARGS` with `input` as its standard input, and returns its output.
 * @throws SkeinError `nft-missing`, `nft-timeout`, or `nft-failed` with nft's own message
 */
export function runNft(
  clock: Clock,
  namespace: NamespaceRef,
  args: readonly string[],
  input: string,
): Promise<string> {
  return runPacketTool(clock, namespace, NFT, args, input);
}

/** Applies a ruleset text in one transaction. */
export async function applyNft(clock: Clock, namespace: NamespaceRef, ruleset: string): Promise<void> {
  await runNft(clock, namespace, ['-f', '-'], ruleset);
}

/** NFNL_SUBSYS_NFTABLES in the upper byte, NFT_MSG_GETGEN in the lower. */
const GET_GENERATION = 0xa10;
const NFTA_GEN_ID = 1;
const NFGENMSG_BYTES = 4;

/** A number that grows with every transaction on the namespace's tables, by any program. Reading it is cheap. */
export function nftGeneration(namespace: NamespaceRef): number {
  const socket = new NetlinkSocket(namespace, NETLINK_NETFILTER);
  try {
    return generationBy(socket);
  } finally {
    socket.close();
  }
}

/** The same by a socket that stays open. Closing one waits for any transaction that is under way. */
export function generationBy(socket: NetlinkSocket): number {
  const [answer] = socket.query({
    type: GET_GENERATION,
    flags: 0,
    fixed: new Uint8Array(NFGENMSG_BYTES),
    attributes: [],
    label: 'generation of the nft tables',
  });
  const id = decodeAttributes(answer?.payload ?? Buffer.alloc(NFGENMSG_BYTES), NFGENMSG_BYTES).get(
    NFTA_GEN_ID,
  );
  return id?.readUInt32BE() ?? 0;
}

/**
 * Lists a table as nft prints it, without counters and handles. Empty if there is no such table.
 * @param table absent: all tables of the namespace
 */
export async function listNft(clock: Clock, namespace: NamespaceRef, table?: string): Promise<string> {
  const what = table === undefined ? ['ruleset'] : ['table', 'inet', table];
  try {
    return await runNft(clock, namespace, ['-s', 'list', ...what], '');
  } catch (error) {
    if (error instanceof SkeinError && /No such file or directory/.test(error.message)) {
      return '';
    }
    throw error;
  }
}

// Builds requests to nftables (linux/netfilter/nf_tables.h) for the table in the namespace of every task. An `nft` process for
// each task would cost more than the rest of its network. `NetlinkSocket.transact` sends them. IPv4 only. Pure.
import {
  type Attribute,
  NLA_F_NESTED,
  NLM_F,
  type Request,
  attribute,
  encodeAttributes,
  text,
  u32be,
} from './netlink_message.ts';

/** The upper byte of the type of all nftables messages. */
export const NFNL_SUBSYS_NFTABLES = 10;
const NFT_MSG = { NEWTABLE: 0, DELTABLE: 2, NEWCHAIN: 3, NEWRULE: 6 } as const;
const NFPROTO_IPV4 = 2;
const NF_INET_LOCAL_OUT = 3;
const NFTA_TABLE_NAME = 1;
const NFTA_CHAIN = { TABLE: 1, NAME: 3, HOOK: 4, TYPE: 7 } as const;
const NFTA_HOOK = { HOOKNUM: 1, PRIORITY: 2 } as const;
const NFTA_RULE = { TABLE: 1, CHAIN: 2, EXPRESSIONS: 4 } as const;
const NFTA_LIST_ELEM = 1;
const NFTA_EXPR = { NAME: 1, DATA: 2 } as const;
const NFTA_DATA_VALUE = 1;
const NFTA_CMP = { SREG: 1, OP: 2, DATA: 3 } as const;
const NFT_CMP_EQ = 0;
const NFTA_IMMEDIATE = { DREG: 1, DATA: 2 } as const;
const NFTA_PAYLOAD = {
  DREG: 1,
  BASE: 2,
  OFFSET: 3,
  LEN: 4,
  SREG: 5,
  CSUM_TYPE: 6,
  CSUM_OFFSET: 7,
} as const;
const NFT_PAYLOAD_CSUM_INET = 1;
/** One register is enough, because each expression passes its value to the next one. */
const NFT_REG_1 = 1;

/** The header that an offset is relative to. */
export const HEADER = { NETWORK: 1, TRANSPORT: 2 } as const;

/** Bytes of a packet's header. */
export interface HeaderField {
  readonly header: (typeof HEADER)[keyof typeof HEADER];
  /** In bytes. */
  readonly offset: number;
  readonly value: Uint8Array;
}

export interface HeaderChange extends HeaderField {
  /** Offset of the checksum that the kernel must correct, in the same header. */
  readonly checksumOffset: number;
}

/** Encodes the items at once, because the same requests are sent for every task. */
function nest(type: number, items: readonly Attribute[]): Attribute {
  return attribute(type | NLA_F_NESTED, encodeAttributes(items));
}

function request(message: number, flags: number, attributes: readonly Attribute[], label: string): Request {
  return {
    type: (NFNL_SUBSYS_NFTABLES << 8) | message,
    flags,
    attributes,
    label,
    // struct nfgenmsg: family, version, resource.
    fixed: Uint8Array.of(NFPROTO_IPV4, 0, 0, 0),
  };
}

/** Adds an empty table. The kernel answers `EEXIST` if the name is taken. */
export function addTable(name: string): Request {
  const attributes = [attribute(NFTA_TABLE_NAME, text(name))];
  return request(NFT_MSG.NEWTABLE, NLM_F.CREATE | NLM_F.EXCL, attributes, `nft table ${name}`);
}

/** Deletes a table and its contents. It takes the kernel about 10 ms, because it waits for packets that use the table. */
export function deleteTable(name: string): Request {
  const attributes = [attribute(NFTA_TABLE_NAME, text(name))];
  return request(NFT_MSG.DELTABLE, 0, attributes, `nft table ${name} removal`);
}

/**
 * Adds a chain that sees every packet from a socket of the namespace, and accepts it.
 * @param priority chains with a lower one come first. Connection tracking has -200.
 */
export function addOutputChain(table: string, name: string, priority: number): Request {
  const attributes = [
    attribute(NFTA_CHAIN.TABLE, text(table)),
    attribute(NFTA_CHAIN.NAME, text(name)),
    nest(NFTA_CHAIN.HOOK, [
      attribute(NFTA_HOOK.HOOKNUM, u32be(NF_INET_LOCAL_OUT)),
      attribute(NFTA_HOOK.PRIORITY, u32be(priority)),
    ]),
    attribute(NFTA_CHAIN.TYPE, text('filter')),
  ];
  return request(NFT_MSG.NEWCHAIN, NLM_F.CREATE, attributes, `nft chain ${table} ${name}`);
}

/** Appends a rule to a chain: if a packet's headers match all of `when`, the rule writes `change`. */
export function addRewriteRule(
  table: string,
  chain: string,
  when: readonly HeaderField[],
  change: HeaderChange,
): Request {
  const attributes = [
    attribute(NFTA_RULE.TABLE, text(table)),
    attribute(NFTA_RULE.CHAIN, text(chain)),
    nest(NFTA_RULE.EXPRESSIONS, [...when.flatMap(comparison), ...writing(change)]),
  ];
  return request(NFT_MSG.NEWRULE, NLM_F.CREATE | NLM_F.APPEND, attributes, `nft rule of ${table} ${chain}`);
}

function comparison(field: HeaderField): Attribute[] {
  return [
    expression('payload', [attribute(NFTA_PAYLOAD.DREG, u32be(NFT_REG_1)), ...placeOf(field)]),
    expression('cmp', [
      attribute(NFTA_CMP.SREG, u32be(NFT_REG_1)),
      attribute(NFTA_CMP.OP, u32be(NFT_CMP_EQ)),
      nest(NFTA_CMP.DATA, [attribute(NFTA_DATA_VALUE, field.value)]),
    ]),
  ];
}

function writing(change: HeaderChange): Attribute[] {
  return [
    expression('immediate', [
      attribute(NFTA_IMMEDIATE.DREG, u32be(NFT_REG_1)),
      nest(NFTA_IMMEDIATE.DATA, [attribute(NFTA_DATA_VALUE, change.value)]),
    ]),
    expression('payload', [
      attribute(NFTA_PAYLOAD.SREG, u32be(NFT_REG_1)),
      ...placeOf(change),
      attribute(NFTA_PAYLOAD.CSUM_TYPE, u32be(NFT_PAYLOAD_CSUM_INET)),
      attribute(NFTA_PAYLOAD.CSUM_OFFSET, u32be(change.checksumOffset)),
    ]),
  ];
}

function placeOf({ header, offset, value }: HeaderField): Attribute[] {
  return [
    attribute(NFTA_PAYLOAD.BASE, u32be(header)),
    attribute(NFTA_PAYLOAD.OFFSET, u32be(offset)),
    attribute(NFTA_PAYLOAD.LEN, u32be(value.length)),
  ];
}

function expression(name: string, data: readonly Attribute[]): Attribute {
  return nest(NFTA_LIST_ELEM, [attribute(NFTA_EXPR.NAME, text(name)), nest(NFTA_EXPR.DATA, data)]);
}

// Builds requests to the kernel's IPsec (linux/xfrm.h), for security associations and policies of ESP in transport mode.
// `xfrm_read.ts` parses the answers. Pure.
import { IP_PROTOCOL } from '../sockets/ip_protocol.ts';
import { type Request, attribute } from './netlink_message.ts';
import { addressBytes } from '../sockets/socket.ts';
import { familyOf } from './rtnetlink.ts';

export const XFRM_MSG = {
  NEWSA: 0x10,
  DELSA: 0x11,
  GETSA: 0x12,
  DELPOLICY: 0x14,
  GETPOLICY: 0x15,
  UPDPOLICY: 0x19,
} as const;
export const XFRMA = { TMPL: 5, ALG_AEAD: 18, REPLAY_ESN_VAL: 23 } as const;
export const XFRM_MODE_TRANSPORT = 0;
export const XFRM_STATE_ESN = 128;
export const XFRM_POLICY_BLOCK = 1;
export const POLICY_DIRECTIONS = ['in', 'out'] as const;
/** Size of the name in struct xfrm_algo_aead. The lengths in bits and the key follow it. */
export const ALGORITHM_NAME_BYTES = 64;
/** Sizes of the fixed parts, and offsets of their fields. */
export const SELECTOR = {
  BYTES: 56,
  SOURCE: 16,
  DPORT: 32,
  SPORT: 36,
  FAMILY: 40,
  LENGTH_D: 42,
  LENGTH_S: 43,
  PROTO: 44,
};
export const SA = {
  BYTES: 224,
  DST: 56,
  SPI: 72,
  PROTO: 76,
  SRC: 80,
  LIMITS: 96,
  CURRENT: 160,
  STATS: 192,
  REQID: 208,
  FAMILY: 212,
  MODE: 214,
  FLAGS: 216,
};
export const POLICY = { BYTES: 168, LIMITS: 56, PRIORITY: 152, DIR: 160, ACTION: 161 };
export const TEMPLATE = {
  BYTES: 64,
  SPI: 16,
  PROTO: 20,
  FAMILY: 24,
  SRC: 28,
  REQID: 44,
  MODE: 48,
  ALGORITHMS: 52,
};
/** A template that takes any algorithm. */
const ALL_ALGORITHMS = 0xffffffff;
/** struct xfrm_replay_state_esn: six words before the bitmap. */
export const ESN_HEADER_BYTES = 24;

/** Selects UDP or TCP packets. Addresses are CIDRs. */
export interface XfrmSelector {
  readonly src: string;
  readonly dst: string;
  /** Of the destination. 0: any. */
  readonly port: number;
  readonly sourcePort?: number;
  readonly isTcp?: boolean;
}

/** A security association: one direction between two nodes, with one key. `dst` and `spi` identify it. */
export interface XfrmState {
  readonly src: string;
  readonly dst: string;
  readonly spi: number;
  readonly reqid: number;
  /** E.g. `rfc4106(gcm(aes))`. */
  readonly algorithm: string;
  /** Hexadecimal, with the salt. */
  readonly key: string;
  readonly tagBits: number;
  /** As in a selector. */
  readonly port: number;
  readonly isTcp?: boolean;
  /** In packets. Extended sequence numbers (RFC 4304) are always on. */
  readonly replayWindow: number;
}

export interface XfrmPolicy {
  readonly dir: (typeof POLICY_DIRECTIONS)[number];
  readonly selector: XfrmSelector;
  /** The kernel checks policies with a lower one first. It also marks the policies of skein. */
  readonly priority: number;
  /** Absent: the kernel drops such packets. `spi` 0 and the addresses 0.0.0.0 and :: match all. */
  readonly template?: {
    readonly src: string;
    readonly dst: string;
    readonly spi: number;
    readonly reqid: number;
  };
}

/** The address alone. */
function hostOf(address: string): string {
  return `${address}/${addressBytes(address).length * 8}`;
}

function cidr(text: string): { readonly bytes: Uint8Array; readonly length: number } {
  const [address = '', length = '32'] = text.split('/');
  return { bytes: addressBytes(address), length: Number(length) };
}

function selectorBytes({ src, dst, port, sourcePort = 0, isTcp }: XfrmSelector): Buffer {
  const out = Buffer.alloc(SELECTOR.BYTES);
  const [from, to] = [cidr(src), cidr(dst)];
  out.set(to.bytes, 0);
  out.set(from.bytes, SELECTOR.SOURCE);
  out.writeUInt16BE(port, SELECTOR.DPORT);
  out.writeUInt16BE(port === 0 ? 0 : 0xffff, SELECTOR.DPORT + 2);
  out.writeUInt16BE(sourcePort, SELECTOR.SPORT);
  out.writeUInt16BE(sourcePort === 0 ? 0 : 0xffff, SELECTOR.SPORT + 2);
  out.writeUInt16LE(familyOf(dst), SELECTOR.FAMILY);
  out.writeUInt8(to.length, SELECTOR.LENGTH_D);
  out.writeUInt8(from.length, SELECTOR.LENGTH_S);
  out.writeUInt8(isTcp ? IP_PROTOCOL.tcp : IP_PROTOCOL.udp, SELECTOR.PROTO);
  return out;
}

/** struct xfrm_lifetime_cfg without limits: ones for bytes and packets, zeros for times. */
function writeNoLimits(out: Buffer, at: number): void {
  out.fill(0xff, at, at + 32);
}

export function addState(state: XfrmState): Request {
  const fixed = Buffer.alloc(SA.BYTES);
  fixed.set(selectorBytes({ ...state, src: hostOf(state.src), dst: hostOf(state.dst) }), 0);
  fixed.set(addressBytes(state.dst), SA.DST);
  fixed.writeUInt32BE(state.spi, SA.SPI);
  fixed.writeUInt8(IP_PROTOCOL.esp, SA.PROTO);
  fixed.set(addressBytes(state.src), SA.SRC);
  writeNoLimits(fixed, SA.LIMITS);
  fixed.writeUInt32LE(state.reqid, SA.REQID);
  fixed.writeUInt16LE(familyOf(state.dst), SA.FAMILY);
  fixed.writeUInt8(XFRM_MODE_TRANSPORT, SA.MODE);
  fixed.writeUInt8(XFRM_STATE_ESN, SA.FLAGS);
  const key = Buffer.from(state.key, 'hex');
  const aead = Buffer.alloc(ALGORITHM_NAME_BYTES + 8 + key.length);
  aead.write(state.algorithm, 0, 'ascii');
  aead.writeUInt32LE(key.length * 8, ALGORITHM_NAME_BYTES);
  aead.writeUInt32LE(state.tagBits, ALGORITHM_NAME_BYTES + 4);
  aead.set(key, ALGORITHM_NAME_BYTES + 8);
  const words = Math.ceil(state.replayWindow / 32);
  const esn = Buffer.alloc(ESN_HEADER_BYTES + words * 4);
  esn.writeUInt32LE(words, 0);
  esn.writeUInt32LE(state.replayWindow, 20);
  return {
    type: XFRM_MSG.NEWSA,
    flags: 0,
    fixed,
    attributes: [attribute(XFRMA.ALG_AEAD, aead), attribute(XFRMA.REPLAY_ESN_VAL, esn)],
    label: stateLabel(state),
  };
}

export function deleteState(state: Pick<XfrmState, 'dst' | 'spi'>): Request {
  const fixed = Buffer.alloc(24);
  fixed.set(addressBytes(state.dst), 0);
  fixed.writeUInt32BE(state.spi, 16);
  fixed.writeUInt16LE(familyOf(state.dst), 20);
  fixed.writeUInt8(IP_PROTOCOL.esp, 22);
  return { type: XFRM_MSG.DELSA, flags: 0, fixed, attributes: [], label: `${stateLabel(state)} removal` };
}

/** Adds a policy, or atomically replaces the one with the same direction and selector. */
export function putPolicy(policy: XfrmPolicy): Request {
  const fixed = Buffer.alloc(POLICY.BYTES);
  fixed.set(selectorBytes(policy.selector), 0);
  writeNoLimits(fixed, POLICY.LIMITS);
  fixed.writeUInt32LE(policy.priority, POLICY.PRIORITY);
  fixed.writeUInt8(POLICY_DIRECTIONS.indexOf(policy.dir), POLICY.DIR);
  fixed.writeUInt8(policy.template === undefined ? XFRM_POLICY_BLOCK : 0, POLICY.ACTION);
  return {
    type: XFRM_MSG.UPDPOLICY,
    flags: 0,
    fixed,
    attributes: policy.template === undefined ? [] : [attribute(XFRMA.TMPL, templateBytes(policy.template))],
    label: policyLabel(policy),
  };
}

function templateBytes(template: NonNullable<XfrmPolicy['template']>): Buffer {
  const out = Buffer.alloc(TEMPLATE.BYTES);
  out.set(addressBytes(template.dst), 0);
  out.writeUInt32BE(template.spi, TEMPLATE.SPI);
  out.writeUInt8(IP_PROTOCOL.esp, TEMPLATE.PROTO);
  out.writeUInt16LE(familyOf(template.dst), TEMPLATE.FAMILY);
  out.set(addressBytes(template.src), TEMPLATE.SRC);
  out.writeUInt32LE(template.reqid, TEMPLATE.REQID);
  out.writeUInt8(XFRM_MODE_TRANSPORT, TEMPLATE.MODE);
  for (const at of [0, 4, 8]) {
    out.writeUInt32LE(ALL_ALGORITHMS, TEMPLATE.ALGORITHMS + at);
  }
  return out;
}

export function deletePolicy(policy: Pick<XfrmPolicy, 'dir' | 'selector'>): Request {
  const fixed = Buffer.alloc(64);
  fixed.set(selectorBytes(policy.selector), 0);
  fixed.writeUInt8(POLICY_DIRECTIONS.indexOf(policy.dir), 60);
  return {
    type: XFRM_MSG.DELPOLICY,
    flags: 0,
    fixed,
    attributes: [],
    label: `${policyLabel(policy)} removal`,
  };
}

/** Must not have the key, because labels get into errors and logs. */
function stateLabel({ dst, spi }: Pick<XfrmState, 'dst' | 'spi'>): string {
  return `security association to ${dst} spi 0x${spi.toString(16)}`;
}

function policyLabel({ dir, selector }: Pick<XfrmPolicy, 'dir' | 'selector'>): string {
  return `ipsec policy ${dir} ${selector.src} to ${selector.dst} port ${selector.port}`;
}

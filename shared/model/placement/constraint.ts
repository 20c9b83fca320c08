// Placement constraints: `node.labels.zone == east` and the like, parsed and matched against a node. The
// control API refuses bad ones with this parser, the scheduler matches with the same. Semantics as
// Docker's: operators == and !=, all must hold, whole value compared without regard to case.
import { SkeinError } from '../../errors.ts';
import { cidrAt, parseCidr, parseIp } from '../networks/cidr.ts';
import { labelValue } from '../meta.ts';
import type { Node } from '../node.ts';

const PLAIN_KEYS = [
  'node.id',
  'node.hostname',
  'node.ip',
  'node.role',
  'node.platform.os',
  'node.platform.arch',
] as const;
type PlainKey = (typeof PLAIN_KEYS)[number];

const LABEL_PREFIXES = ['node.labels.', 'engine.labels.'] as const;

const PROPERTIES: Readonly<Record<PlainKey, (node: Node) => string>> = {
  'node.id': ({ id }) => id,
  'node.hostname': ({ description }) => description?.hostname ?? '',
  'node.ip': ({ status }) => status.address,
  'node.role': ({ role }) => role,
  'node.platform.os': ({ description }) => description?.platform.os ?? '',
  'node.platform.arch': ({ description }) => architecture(description?.platform.architecture ?? ''),
};

export type Constraint =
  | { readonly key: PlainKey; readonly negated: boolean; readonly value: string }
  | {
      readonly key: 'node.labels' | 'engine.labels';
      readonly label: string;
      readonly negated: boolean;
      readonly value: string;
    };

const VALUE_PATTERN = /^[a-z0-9:\-_\s.*()?+[\]\\^$|/]+$/i;
const LABEL_PATTERN = /^[a-z0-9_][a-z0-9\-_./]*$/i;

/** Names by which one architecture goes; `uname -m` first, as nodes report it. */
const ARCHITECTURES: ReadonlyMap<string, string> = new Map([
  ['amd64', 'x86_64'],
  ['arm64', 'aarch64'],
  ['386', 'i386'],
  ['i686', 'i386'],
]);

/** Parses all expressions; throws an `invalid` error (`bad-constraint`) that names the first bad one. */
export function parseConstraints(expressions: readonly string[]): readonly Constraint[] {
  return expressions.map(parseConstraint);
}

function parseConstraint(expression: string): Constraint {
  const parts = /^(.*?)(==|!=)(.*)$/s.exec(expression);
  if (parts === null) {
    throw bad(expression, 'constraint expected one operator from ==, !=');
  }
  const key = (parts[1] ?? '').trim();
  const value = (parts[3] ?? '').trim();
  const negated = parts[2] === '!=';
  if (!VALUE_PATTERN.test(value)) {
    throw bad(expression, `value '${value}' is invalid`);
  }
  const lowerKey = key.toLowerCase();
  const prefix = LABEL_PREFIXES.find((candidate) => lowerKey.startsWith(candidate));
  if (prefix !== undefined) {
    return { ...parseLabel(expression, prefix, key.slice(prefix.length)), negated, value };
  }
  const plain = PLAIN_KEYS.find((candidate) => candidate === lowerKey);
  if (plain === undefined) {
    const known = `${PLAIN_KEYS.join(', ')}, node.labels.NAME or engine.labels.NAME`;
    throw bad(expression, `key '${key}' is invalid: use one of ${known}`);
  }
  if (plain === 'node.ip' && parseIp(value) === undefined && parseCidr(value) === undefined) {
    throw bad(expression, `value '${value}' is invalid: node.ip needs an address or a CIDR`);
  }
  return { key: plain, negated, value };
}

function parseLabel(expression: string, prefix: (typeof LABEL_PREFIXES)[number], label: string) {
  if (!LABEL_PATTERN.test(label)) {
    throw bad(expression, `key '${prefix}${label}' is invalid`);
  }
  const key = prefix === 'node.labels.' ? ('node.labels' as const) : ('engine.labels' as const);
  return { key, label };
}

function bad(expression: string, reason: string): SkeinError {
  return new SkeinError('invalid', 'bad-constraint', `invalid constraint '${expression}': ${reason}`, {
    data: { expression },
  });
}

/** A constraint without its operator: a node has the value if `read` gives exactly that. */
export interface Condition {
  /** Equal for conditions that read the same. */
  readonly property: string;
  readonly read: (node: Node) => string;
  readonly value: string;
}

/** An absent label counts as an empty one. */
export function conditionOf(constraint: Constraint): Condition {
  const { key, value } = constraint;
  if (key === 'node.ip') {
    return addressCondition(value);
  }
  const property = 'label' in constraint ? `${key}.${constraint.label}` : key;
  const read = nodeProperty(property);
  return {
    property,
    read: (node) => read?.(node).toLowerCase() ?? '',
    value: key === 'node.platform.arch' ? architecture(value) : value.toLowerCase(),
  };
}

/** A node is in a range if its address has the same first bits. */
function addressCondition(text: string): Condition {
  const range = parseCidr(text) ?? parseCidr(`${text}/${parseIp(text)?.family === 6 ? 128 : 32}`);
  const read = ({ status }: Node): string => {
    const ip = parseIp(status.address);
    return range !== undefined && ip?.family === range.family
      ? String(cidrAt(ip.family, ip.value, range.length).base)
      : '';
  };
  return { property: `node.ip ${range?.family}/${range?.length}`, read, value: String(range?.base) };
}

/**
 * Reads what a descriptor such as `node.labels.zone` or `node.hostname` names; undefined when it names nothing.
 * A node without the label has an empty one.
 */
export function nodeProperty(descriptor: string): ((node: Node) => string) | undefined {
  const lower = descriptor.toLowerCase();
  const prefix = LABEL_PREFIXES.find((one) => lower.startsWith(one) && lower.length > one.length);
  if (prefix === undefined) {
    const plain = PLAIN_KEYS.find((key) => key === lower);
    return plain === undefined ? undefined : PROPERTIES[plain];
  }
  const label = descriptor.slice(prefix.length);
  return prefix === 'node.labels.'
    ? ({ spec }) => labelValue(spec.labels, label)
    : ({ description }) => labelValue(description?.engine.labels ?? {}, label);
}

/** Every descriptor, for messages. */
export const NODE_PROPERTIES = [...LABEL_PREFIXES.map((prefix) => `${prefix}NAME`), ...PLAIN_KEYS].join(', ');

function architecture(name: string): string {
  const lower = name.toLowerCase();
  return ARCHITECTURES.get(lower) ?? lower;
}

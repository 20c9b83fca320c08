// Which nodes a service's placement constraints allow. A list is sorted once by what its constraints read of a node,
// because specs are frozen and the same one is asked about for every node. So thousands of constraints cost a node no
// more than a few.
import { memo } from '../../memo.ts';
import { type Constraint, type Condition, conditionOf, parseConstraints } from './constraint.ts';
import type { Labels } from '../meta.ts';
import type { Node } from '../node.ts';
import type { Placement } from '../service.ts';

/** What all constraints on one property say. */
interface Rule {
  readonly read: Condition['read'];
  readonly wanted: Set<string>;
  readonly excluded: Set<string>;
}

/** With more labels that are only excluded, it is cheaper to walk the labels that a node has. */
const FEW_LABELS = 16;

const testFor = memo((constraints: readonly string[]) => testOf(parseConstraints(constraints)));

/** True when the node satisfies every constraint; no placement allows every node. */
export function placementAllows(placement: Placement | undefined, node: Node): boolean {
  if (placement === undefined || placement.constraints.length === 0) {
    return true;
  }
  return testFor(placement.constraints)(node);
}

/** Each constraint that is tried alone costs a pass over the nodes. */
const MAX_TRIED_ALONE = 16;

/** Those of the first constraints that none of the nodes satisfies. */
export function unmetConstraints({ constraints }: Placement, nodes: readonly Node[]): readonly string[] {
  return constraints.slice(0, MAX_TRIED_ALONE).filter((one) => !nodes.some(testOf(parseConstraints([one]))));
}

function testOf(constraints: readonly Constraint[]): (node: Node) => boolean {
  const rules = new Map<string, Rule>();
  for (const constraint of constraints) {
    const { property, read, value } = conditionOf(constraint);
    const rule = rules.get(property) ?? { read, wanted: new Set(), excluded: new Set() };
    rules.set(property, rule);
    (constraint.negated ? rule.excluded : rule.wanted).add(value);
  }
  // No constraint has an empty value, so these rules hold for every node that lacks the label.
  const avoided = new Map(
    [...rules].filter(([name, { wanted }]) => wanted.size === 0 && name.includes('.labels.')),
  );
  if (avoided.size <= FEW_LABELS) {
    const all = [...rules.values()];
    return (node) => all.every((rule) => holds(rule, node));
  }
  const others = [...rules].flatMap(([name, rule]) => (avoided.has(name) ? [] : [rule]));
  const avoids = (prefix: string, labels: Labels, node: Node): boolean =>
    Object.keys(labels).every((label) => {
      const rule = avoided.get(prefix + label);
      return rule === undefined || holds(rule, node);
    });
  return (node) =>
    others.every((rule) => holds(rule, node)) &&
    avoids('node.labels.', node.spec.labels, node) &&
    avoids('engine.labels.', node.description?.engine.labels ?? {}, node);
}

function holds({ read, wanted, excluded }: Rule, node: Node): boolean {
  const value = read(node);
  return !excluded.has(value) && (wanted.size === 0 || (wanted.size === 1 && wanted.has(value)));
}

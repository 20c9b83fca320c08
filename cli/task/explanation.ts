// Lays out the leader's explanations of tasks, node by node. Pure.
import type { NodeVerdict, TaskExplanation } from '../../shared/api/explain.ts';
import { cellsOf, fitted, wrapped } from '../format/cells.ts';

/** Host names are cut to this, so that the reasons keep their room. */
const MAX_NAME_CELLS = 28;
const VERDICT_CELLS = 'possible'.length;

export interface Layout {
  readonly width: number;
  readonly maxNodes: number;
}

export function explanationLines(
  name: string,
  explanation: TaskExplanation,
  layout: Layout,
): readonly string[] {
  return [...wrapped(`${name}: ${explanation.Summary}`, layout.width), ...verdictLines(explanation, layout)];
}

export function verdictLines(
  { Nodes, OmittedNodes }: { readonly Nodes: readonly NodeVerdict[]; readonly OmittedNodes: number },
  { width, maxNodes }: Layout,
): readonly string[] {
  const shown = Nodes.slice(0, maxNodes);
  const nameCells = Math.min(MAX_NAME_CELLS, Math.max(0, ...shown.map(({ Hostname }) => cellsOf(Hostname))));
  const lines = shown.flatMap(({ Hostname, Verdict, Reasons }) => {
    const head = `  ${fitted(Verdict, VERDICT_CELLS)}  ${fitted(Hostname, nameCells)} `;
    return Reasons.flatMap((reason, index) =>
      wrapped(reason, width, index === 0 ? head : ' '.repeat(cellsOf(head))),
    );
  });
  const more = Nodes.length - shown.length + OmittedNodes;
  return more === 0 ? lines : [...lines, `  and ${more} more ${more === 1 ? 'node' : 'nodes'}`];
}

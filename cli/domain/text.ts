// The faults and the entry nodes of domains, as lines for people. Pure.
import { type DomainList, subjectOf } from '../../shared/api/domain_list.ts';
import { namesText } from '../../shared/formats/amount_text.ts';
import { wrapped } from '../format/cells.ts';

/** Commands are not wrapped, so that they can be copied. */
export function faultLines({ Faults }: DomainList, width: number): readonly string[] {
  return Faults.flatMap((fault) => [
    ...wrapped(`${subjectOf(fault)}: ${fault.Problem}`, width, '! '),
    `  Run${fault.Nodes.length === 0 ? '' : ' there'}: ${fault.Command}`,
  ]);
}

export function entryLines({ Nodes }: DomainList, width: number): readonly string[] {
  return [...new Set(Nodes.map(({ State }) => State))].flatMap((state) => {
    const names = Nodes.filter(({ State }) => State === state).map(
      ({ Name, Address }) => `${Name} (${Address})`,
    );
    return wrapped(namesText(names), width, `Entry nodes, ${state}: `);
  });
}

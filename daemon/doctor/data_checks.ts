// Judges where the cluster's data is: copies that were left behind, and services that share a name but not the files. Pure.
import { namesText } from '../../shared/formats/amount_text.ts';
import { dataText, isFolder } from '../../shared/model/volumes/volume.ts';
import { type DataCopy, isAway } from '../../shared/protocol/data.ts';
import { shellWord } from '../../shared/text.ts';
import type { Finding } from './finding.ts';

/** People paste the doctor's commands, so these findings have one that deletes nothing. */
const SHOWN = { check: 'data', node: '', command: 'skein volume ls --cluster' } as const;

export function checkData(copies: readonly DataCopy[]): readonly Finding[] {
  const left = copies.filter(({ state, users }) => state === 'left' && users.length === 0);
  // Two homes of one name tell of each other. One finding is enough.
  const split = new Map(copies.filter(({ apart }) => apart.length > 0).map((copy) => [copy.name, copy]));
  const stranded = copies.filter(
    ({ name, state, absence }) => state === 'home' && absence === 'drained' && !isFolder(name),
  );
  return [...left.map(leftBehind), ...stranded.map(onDrainedNode), ...Array.from(split.values(), runApart)];
}

/** A sentence to go before the advice to remove a node. @param copies undefined if the leader cannot list them */
export function removalCost(nodeId: string, copies: readonly DataCopy[] | undefined): string {
  if (copies === undefined) {
    return 'Its removal gives up the data in its volumes. ';
  }
  const names = copies
    .filter((copy) => copy.nodeId === nodeId)
    .filter(({ state, users }) => state === 'home' || (state !== 'shared' && users.length > 0))
    .map(({ name }) => dataText(name));
  return names.length === 0 ? '' : `Its removal gives up ${namesText(names)}. `;
}

function leftBehind(copy: DataCopy): Finding {
  const { name, hostname, nodeId, absence } = copy;
  const forget = `\`skein volume release --node ${shellWord(absence === 'removed' ? nodeId : hostname)} ${shellWord(name)}\``;
  const remove = isFolder(name)
    ? `empty it and run ${forget}`
    : `run \`skein volume rm ${shellWord(name)}\` there`;
  return {
    ...SHOWN,
    severity: 'note',
    problem: `A copy of ${dataText(name)} was left behind on ${hostname}. If nobody needs it, ${isAway(copy) ? `run ${forget}` : remove}.`,
  };
}

function onDrainedNode({ name, hostname }: DataCopy): Finding {
  return {
    ...SHOWN,
    severity: 'note',
    problem: `The home of volume ${name} is ${hostname}, which is drained. Before you retire that node, run \`skein volume move ${shellWord(name)} NODE\`.`,
  };
}

function runApart({ name, hostname, users, apart }: DataCopy): Finding {
  return {
    ...SHOWN,
    severity: 'warning',
    problem: `The ${dataText(name)} has other files for ${namesText(apart)} than for ${namesText(users)} on ${hostname}. Give each service a constraint that names the node whose files it should use.`,
  };
}

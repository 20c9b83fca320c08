// Judges the mirrors: those that would not save their volumes now, and labels that have not got theirs. Pure.
import { namesText } from '../formats/amount_text.ts';
import { binarySize } from '../formats/units.ts';
import type { DataCopy } from '../protocol/data.ts';
import type { ListedAsideDisk, ListedMirror } from '../protocol/mirrors.ts';
import { shellWord } from '../text.ts';
import type { Finding } from './finding.ts';

export function checkMirrors(
  mirrors: readonly ListedMirror[],
  copies: readonly DataCopy[],
): readonly Finding[] {
  return [...mirrors.flatMap(atRisk), ...copies.flatMap(unmirrored)];
}

export function asideFinding({ hostname, path, names, bytes }: ListedAsideDisk): Finding {
  const disk = names.length === 0 ? 'a mirrored disk' : `the mirrored disk of ${namesText(names)}`;
  return {
    kind: 'mirror-set-aside',
    severity: 'note',
    check: 'mirrors',
    node: hostname,
    aspect: path,
    problem: `${hostname} has set ${disk} aside, and it takes ${binarySize(bytes)}. It may have writes that exist nowhere else. Delete its folder when you have saved what you need.`,
    command: `ls -lsh ${shellWord(path)}`,
  };
}

function atRisk({ id, names, isServing, risk }: ListedMirror): readonly Finding[] {
  if (risk === undefined) {
    return [];
  }
  const state = risk.isPassing ? 'is not safe yet' : isServing ? 'is at risk' : 'takes no writes';
  return [
    {
      kind: 'mirror-at-risk',
      severity: risk.isPassing ? 'note' : isServing ? 'warning' : 'critical',
      check: 'mirrors',
      node: '',
      subject: { kind: 'data', name: names[0] ?? '' },
      aspect: id,
      problem: `The mirrored disk of ${namesText(names)} ${state}: ${risk.text}.`,
      command: risk.command,
    },
  ];
}

function unmirrored({ name, hostname, unmetLabel }: DataCopy): readonly Finding[] {
  if (unmetLabel === undefined) {
    return [];
  }
  return [
    {
      kind: 'mirror-missing',
      severity: 'warning',
      check: 'mirrors',
      node: '',
      subject: { kind: 'data', name },
      aspect: `label on ${hostname}`,
      problem: `The data of ${name} on ${hostname} ${unmetLabel}.`,
      command: 'skein volume ls --cluster',
    },
  ];
}

// Reports data that the replicas of a service have split. Pure.
import { namesText } from '../formats/amount_text.ts';
import type { DataCopy } from '../protocol/data.ts';
import type { Finding } from './finding.ts';

const SHOWN = { check: 'data', node: '', command: 'skein volume ls --cluster' } as const;

export function checkSharing(copies: readonly DataCopy[]): readonly Finding[] {
  const judged = new Map(
    copies.flatMap(({ name, sharing = [] }) => sharing.map((text) => [text, name] as const)),
  );
  return [
    ...Array.from(
      judged,
      ([text, name]): Finding => ({
        ...SHOWN,
        kind: 'data-split',
        severity: 'warning',
        subject: { kind: 'data', name },
        aspect: 'writers',
        problem: `Check who may write this data: ${text}.`,
      }),
    ),
    ...twins(copies),
  ];
}

/** A service that had more replicas for a while leaves these, with the files that they took. */
function twins(copies: readonly DataCopy[]): readonly Finding[] {
  const unused = new Map<string, string[]>();
  for (const { name, hostname, state, users } of copies) {
    if (state === 'copy' && users.length === 0) {
      unused.set(name, [...(unused.get(name) ?? []), hostname]);
    }
  }
  return copies
    .filter(({ name, state, users }) => state === 'home' && users.length > 0 && unused.has(name))
    .map(({ name, hostname }) => ({
      ...SHOWN,
      kind: 'data-unused',
      severity: 'note',
      problem: `Volume ${name} has its home on ${hostname}. No service uses the volume of that name on ${namesText(unused.get(name) ?? [])}, which may have other files.`,
    }));
}

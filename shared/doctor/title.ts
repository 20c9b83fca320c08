// The one line that names a finding. The doctor, alerts, `top`, the web page and the metrics all show it.
import { subjectText } from '../model/alert.ts';
import { type Finding, subjectOf } from './finding.ts';
import { KINDS } from './kinds.ts';
import { plain } from './plain_line.ts';

export const MAX_NAME_CHARACTERS = 100;

export function titleOf(finding: Finding): string {
  const subject = subjectOf(finding);
  // A phone shows only the first words, so the name of a site leads.
  const isBare = finding.site !== undefined && subject.kind === 'domain';
  return `${plain(isBare ? subject.name : subjectText(subject), MAX_NAME_CHARACTERS)} ${KINDS[finding.kind]}`;
}

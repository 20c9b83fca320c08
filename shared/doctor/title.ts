// The one line that names a finding. The doctor, alerts, `top`, the web page and the metrics all show it.
import { subjectText } from '../model/alert.ts';
import { type Finding, subjectOf } from './finding.ts';
import { KINDS } from './kinds.ts';
import { plain } from './plain_line.ts';

export const MAX_NAME_CHARACTERS = 100;

export function titleOf(finding: Finding): string {
  return `${plain(subjectText(subjectOf(finding)), MAX_NAME_CHARACTERS)} ${KINDS[finding.kind]}`;
}

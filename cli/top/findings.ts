// The leader's findings as lines of `skein top`. Pure.
import type { FindingJson } from '../../shared/api/findings.ts';
import { type FindingsReading, isFault, runText } from '../../shared/api/findings_reading.ts';
import { printable } from '../format/cells.ts';

/** One line for each finding, in the leader's order. `!` marks a fault, as in the tables. */
export function findingLines({ Findings }: Pick<FindingsReading, 'Findings'>): readonly string[] {
  return Findings.map((finding) => {
    const { Severity, Title, Command } = finding;
    return printable(
      ` ${isFault(finding) ? '!' : ' '}${Severity}: ${Title}. ${runText(finding)}: ${Command}`,
    );
  });
}

/** Empty if the list is whole. */
export function unknownText({ Unknown }: FindingsReading): string {
  return Unknown === '' ? '' : `Faults are not known. ${Unknown}`;
}

/** What a row says of its worst finding. Empty without a fault. */
export function faultText(findings: readonly FindingJson[]): string {
  const worst = findings.find(isFault);
  return worst === undefined ? '' : `${worst.Problem} Run${worst.Node && ' there'}: ${worst.Command}`;
}

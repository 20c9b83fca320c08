// Makes the report of an alert from its findings: a title, and as many findings as fit into a message. Pure.
import { type Check, type Finding, subjectOf } from '../../../shared/doctor/finding.ts';
import { plain } from '../../../shared/doctor/plain_line.ts';
import { MAX_NAME_CHARACTERS, titleOf } from '../../../shared/doctor/title.ts';
import { counted } from '../../../shared/formats/amount_text.ts';
import {
  type AlertFinding,
  type AlertReport,
  isSameSubject,
  type Subject,
  WHOLE_CLUSTER,
} from '../../../shared/model/alert.ts';

/** Of all findings in a report. The store keeps a hundred reports in one record. */
const MAX_REPORT_CHARACTERS = 3_000;
const MAX_PROBLEM_CHARACTERS = 700;
/** A longer command is left out, because half of one could do harm. */
const MAX_COMMAND_CHARACTERS = 400;
const MAX_COMMANDS = 3;
const MAX_SERVICES = 50;

/** What visitors suffer leads. Then causes come before what follows from them. The first finding of an alert gives its title. */
const ORDER: readonly Check[] = [
  'sites',
  'nodes',
  'disk',
  'managers',
  'data',
  'services',
  'stacks',
  'mirrors',
  'backups',
  'domains',
  'certificates',
  'ports',
  'memory',
  'clocks',
  'kernel',
  'alerts',
  'images',
  'access',
  'settings',
];

export interface ReportWish extends Pick<AlertReport, 'number' | 'since' | 'services'> {
  /** Undefined: the findings have many subjects. */
  readonly subject: Subject | undefined;
  readonly findings: readonly Finding[];
}

export function reportOf({ number, since, services, subject, findings }: ReportWish): AlertReport {
  const isOwn = (finding: Finding) => subject !== undefined && isSameSubject(subjectOf(finding), subject);
  const sorted = findings.toSorted(
    (a, b) =>
      Number(b.site !== undefined) - Number(a.site !== undefined) ||
      Number(isOwn(b)) - Number(isOwn(a)) ||
      a.severity.localeCompare(b.severity) ||
      ORDER.indexOf(a.check) - ORDER.indexOf(b.check),
  );
  const shown = fitting(sorted);
  const [first] = sorted;
  return {
    number,
    title: subject === undefined || first === undefined ? titleOfMany(sorted) : titleOf(first),
    subject: subject ?? WHOLE_CLUSTER,
    isCritical: findings.some(({ severity }) => severity === 'critical'),
    since,
    findings: shown,
    omitted: findings.length - shown.length,
    services: services.slice(0, MAX_SERVICES),
  };
}

function titleOfMany(findings: readonly Finding[]): string {
  const [first] = findings;
  return first?.site === undefined
    ? `the cluster has ${counted(findings.length, 'fault')}`
    : `${titleOf(first)}, and the cluster has ${counted(findings.length - 1, 'more fault')}`;
}

function fitting(findings: readonly Finding[]): readonly AlertFinding[] {
  const shown: AlertFinding[] = [];
  let left = MAX_REPORT_CHARACTERS;
  for (const finding of findings) {
    const cut = cutFinding(finding);
    left -= [cut.node, cut.problem, ...cut.commands].join('').length;
    if (left < 0) {
      break;
    }
    shown.push(cut);
  }
  return shown;
}

function cutFinding({ severity, check, node, problem, command, otherwise = [] }: Finding): AlertFinding {
  const commands = [command, ...otherwise].slice(0, MAX_COMMANDS);
  const isWhole = commands.every((line) => plain(line, MAX_COMMAND_CHARACTERS) === line);
  return {
    isCritical: severity === 'critical',
    check,
    node: isWhole ? plain(node, MAX_NAME_CHARACTERS) : '',
    problem: plain(problem, MAX_PROBLEM_CHARACTERS),
    commands: isWhole ? commands : ['skein doctor'],
  };
}

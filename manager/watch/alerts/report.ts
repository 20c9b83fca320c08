// Makes the report of an alert from its findings: a title, and as many findings as fit into a message. Pure.
import { type Check, type Finding, subjectOf } from '../../../shared/doctor/finding.ts';
import { counted } from '../../../shared/formats/amount_text.ts';
import { truncateText } from '../../../shared/formats/units.ts';
import {
  type AlertFinding,
  type AlertReport,
  isSameSubject,
  type Subject,
  subjectText,
  WHOLE_CLUSTER,
} from '../../../shared/model/alert.ts';
import { beginningOf } from '../../../shared/text.ts';

/** Of all findings in a report. The store keeps a hundred reports in one record. */
const MAX_REPORT_CHARACTERS = 3_000;
const MAX_PROBLEM_CHARACTERS = 700;
/** A longer command is left out, because half of one could do harm. */
const MAX_COMMAND_CHARACTERS = 400;
const MAX_COMMANDS = 3;
const MAX_NAME_CHARACTERS = 100;
const MAX_SERVICES = 50;

/** Each continues the name of the subject. The first one that an alert has gives its title. */
const TROUBLES: Readonly<Record<Check, string>> = {
  nodes: 'does not answer',
  disk: 'is short of disk space',
  managers: 'has trouble with a manager',
  data: 'has trouble with data',
  services: 'has a fault',
  stacks: 'has a failed deploy',
  mirrors: 'has trouble with a mirror',
  backups: 'has trouble with backups',
  domains: 'has trouble with HTTPS',
  certificates: 'has trouble with a certificate',
  ports: 'has trouble with the network',
  memory: 'is short of memory',
  clocks: 'has a wrong clock',
  kernel: 'lacks a part of the kernel',
  alerts: 'takes no alerts',
  images: 'lacks images',
  access: 'has trouble with a grant',
  settings: 'has wrong settings',
};
const ORDER = Object.keys(TROUBLES);

export interface ReportWish extends Pick<AlertReport, 'number' | 'since' | 'services'> {
  /** Undefined: the findings have many subjects. */
  readonly subject: Subject | undefined;
  readonly findings: readonly Finding[];
}

export function reportOf({ number, since, services, subject, findings }: ReportWish): AlertReport {
  const isOwn = (finding: Finding) => subject !== undefined && isSameSubject(subjectOf(finding), subject);
  const sorted = findings.toSorted(
    (a, b) =>
      Number(isOwn(b)) - Number(isOwn(a)) ||
      a.severity.localeCompare(b.severity) ||
      ORDER.indexOf(a.check) - ORDER.indexOf(b.check),
  );
  const shown = fitting(sorted);
  const [first] = sorted;
  return {
    number,
    title:
      subject === undefined || first === undefined
        ? `the cluster has ${counted(findings.length, 'fault')}`
        : `${plain(subjectText(subjectOf(first)), MAX_NAME_CHARACTERS)} ${TROUBLES[first.check]}`,
    subject: subject ?? WHOLE_CLUSTER,
    isCritical: findings.some(({ severity }) => severity === 'critical'),
    since,
    findings: shown,
    omitted: findings.length - shown.length,
    services: services.slice(0, MAX_SERVICES),
  };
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

/** One line. Nodes and programs write parts of it, and must not forge a line with a command. */
export function plain(text: string, maxCharacters: number): string {
  const line = beginningOf(text, 4 * maxCharacters).replace(
    /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu,
    ' ',
  );
  return truncateText(line, maxCharacters);
}

// A letter as plain text, for a person who was asleep: what is wrong, since when, and what to type. Pure.
import { spanText } from '../../../../shared/doctor/finding.ts';
import { KINDS } from '../../../../shared/doctor/kinds.ts';
import { counted } from '../../../../shared/formats/amount_text.ts';
import { shortId } from '../../../../shared/formats/units.ts';
import type { AlertFinding, AlertReport } from '../../../../shared/model/alert.ts';
import type { Letter } from './api.ts';

export function titleOf({ event, report }: Letter): string {
  const severity = report.isCritical ? 'CRITICAL' : 'WARNING';
  const labels = {
    begin: severity,
    worse: `Now ${severity}`,
    reminder: `Still ${severity}`,
    end: 'Resolved',
    test: 'Test',
  };
  return `${labels[event]}: ${report.title}`;
}

/** Leaves out the last paragraphs until the text fits, so that no command is cut. */
export function bodyOf(letter: Letter, fits: (text: string) => boolean = () => true): string {
  const { event, report, missed, clusterId } = letter;
  const services = report.services.length === 0 ? [] : [`Its services: ${report.services.join(', ')}.`];
  const findings = report.findings.map(paragraphOf);
  // The message about a site begins with its name, and its log comes before the other findings.
  const site = event !== 'end' && report.findings[0]?.check === 'sites' ? findings.splice(0, 1) : [];
  const paragraphs = event === 'end' ? [] : [...logOf(letter), ...findings, ...services];
  const textWith = (count: number) => {
    const hasMore = count < paragraphs.length || (event !== 'end' && report.omitted > 0);
    return [
      ...site,
      opening(letter),
      ...paragraphs.slice(0, count),
      ...(hasMore ? ['There is more. Run: skein doctor'] : []),
      ...(missed > 0 ? [`This channel has missed ${counted(missed, 'earlier message')}.`] : []),
      `From the skein cluster ${shortId(clusterId)}`,
    ].join('\n\n');
  };
  let count = paragraphs.length;
  while (count > 0 && !fits(textWith(count))) {
    count -= 1;
  }
  return textWith(count);
}

function opening({ event, at, report }: Letter): string {
  const { since } = report;
  switch (event) {
    case 'test':
      return `Somebody ran "skein alert test" at ${timeText(at)}. Nothing is wrong.`;
    case 'end':
      return `${endingOf(report)} It lasted ${spanText(at - since)}, from ${timeText(since)} to ${timeText(at)}.`;
    default:
      return `Since ${timeText(since)}.`;
  }
}

/** The finding of a site also ends when nobody wants it to run, or when nobody asks it. */
function endingOf({ title, findings }: AlertReport): string {
  if (findings[0]?.check !== 'sites') {
    return 'It is over.';
  }
  return title.includes(KINDS['site-errors'])
    ? 'Few requests fail now: either the site works again, or few requests come. Try it.'
    : 'It is over: either the site is back, or it was stopped, scaled to 0 or removed.';
}

function paragraphOf({ node, problem, commands }: AlertFinding): string {
  const first = node === '' ? 'Run' : `Run on ${node}`;
  return [problem, ...commands.map((line, index) => `${index === 0 ? first : 'Or run'}: ${line}`)].join('\n');
}

function logOf({ lastWords = [] }: Letter): readonly string[] {
  const lines = lastWords.map((line) => `| ${line}`);
  return lines.length === 0 ? [] : [['The end of its log:', ...lines].join('\n')];
}

function timeText(time: number): string {
  return `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

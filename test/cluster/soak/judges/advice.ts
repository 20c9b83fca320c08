// Each command that a finding prints is run. One that changes something must end its finding.
import type { FindingJson } from '../../../../shared/api/findings.ts';
import { errorMessage } from '../../../../shared/errors.ts';
import { eventually } from '../../support/eventually.ts';
import type { Host } from '../../support/lab.ts';
import { realTimeOf } from '../backups.ts';
import { HOSTS } from '../machines.ts';
import type { World } from '../world.ts';
import { look, type Sight } from './truth.ts';

const END_MS = 180_000;
/** These only show something, so they need not end the finding. */
const SHOWS =
  /^skein (?:doctor|info|version|swarm join-token|(?:\w+ )?(?:ls|ps|logs|status|runs|history|inspect|df))\b/;
/** What a failed deploy advises in words. The folders have sound files. */
const DEPLOY_AGAIN = 'deploy again';
/** These choose other data. */
const GIVES_UP = /^skein volume (restore|use|release)\b/;

/** Other programs would act on this machine, and not on a host of the lab. Words in capitals need a person. */
function canType(line: string): boolean {
  return !/\b[A-Z_]{4,}\b|[|`$<>]/.test(line) && partsOf(line).every((part) => part.startsWith('skein '));
}

function partsOf(line: string): string[] {
  return line.split(/;|&&/).map((part) => part.trim());
}

function linesOf({ Command, Otherwise = [] }: FindingJson): string[] {
  return [Command, ...Otherwise].filter(canType);
}

function mendsOf(finding: FindingJson): string[] {
  if (finding.Kind === 'deploy-failed') {
    return [DEPLOY_AGAIN];
  }
  return linesOf(finding).filter((line) => !partsOf(line).every((part) => SHOWS.test(part)));
}

export function hasMend(finding: FindingJson): boolean {
  return mendsOf(finding).length > 0;
}

export function identityOf({ Kind, Title }: FindingJson): string {
  return `${Kind}: ${Title}`;
}

/**
 * Runs the finding's commands up to the first that changes something.
 * @param mayFail answers after a failure whether another fault may have stood in the way
 * @returns false if it has failed so, and deserves another try
 */
export async function followAdvice(
  world: World,
  finding: FindingJson,
  mayFail: () => Promise<boolean>,
): Promise<boolean> {
  const { transcript } = world;
  const [mend, other] = mendsOf(finding);
  transcript.note(`the doctor says: ${finding.Severity}, ${finding.Title}\n${finding.Problem}`);
  try {
    await typeLines(world, finding, mend === undefined ? linesOf(finding) : [mend]).catch(async (error) => {
      // The backup may be as lost as the data.
      if (other === undefined || !mend?.includes('volume restore') || (await world.backups.damage()) === '') {
        throw error;
      }
      await typeLines(world, finding, [other]);
    });
    if (mend !== undefined) {
      await eventually(`\`${mend}\` ends the finding`, END_MS, async () =>
        (await look(world)).findings.every(
          (one) => identityOf(one) !== identityOf(finding) || mendsOf(one)[0] !== mend,
        ),
      );
    }
  } catch (error) {
    if (await mayFail()) {
      return false;
    }
    if (!(await hasShownDamage(world, finding, error))) {
      transcript.complain('advice', `for "${finding.Title}": ${errorMessage(error)}`);
    }
  }
  return true;
}

/** An advised backup may be the first to see that the repository is damaged. The finding about that has its own advice. */
async function hasShownDamage(world: World, { Kind }: FindingJson, error: unknown): Promise<boolean> {
  return (
    Kind !== 'backup-damaged' &&
    errorMessage(error).includes('the repository is damaged') &&
    (await world.backups.damage()) !== ''
  );
}

/** The cluster's doctor sends a person to each absent host. Answers whether one of them has advised to join again. */
export async function followAbsent(
  { members, terminal, transcript }: World,
  { absent }: Sight,
): Promise<boolean> {
  for (const host of absent) {
    const { stdout } = await terminal.quietly('skein doctor', { host });
    if (stdout.includes('Examined this node only') && stdout.includes('skein swarm leave --force')) {
      transcript.note(`the doctor on ${host} says: ${stdout}`);
      await members.joinAgain(host);
      await members.tidy();
      return true;
    }
  }
  return false;
}

async function typeLines(world: World, finding: FindingJson, lines: readonly string[]): Promise<void> {
  const named = HOSTS.find((one) => one === finding.Node && lines[0] === finding.Command);
  const host = named ?? world.terminal.anyHost();
  for (const part of lines.flatMap(partsOf)) {
    await (part === DEPLOY_AGAIN ? deployAgain(world, finding.Subject.Name) : typeAdvised(world, part, host));
  }
}

async function deployAgain({ visitors }: World, stack: string): Promise<void> {
  await visitors.find(({ project }) => project.stack === stack)?.project.deploy();
}

async function typeAdvised(world: World, line: string, host: Host): Promise<void> {
  const [, verb] = GIVES_UP.exec(line) ?? [];
  if (line === 'skein doctor') {
    // Its exit code says that there is a finding.
    return;
  }
  if (verb === 'release') {
    throw new Error(`\`${line}\` passes over the backups`);
  }
  if (verb !== undefined && !world.hasLostData) {
    world.transcript.complain('advice', `no data was destroyed, but the first way out is \`${line}\``);
  }
  const choiceMs = Date.now();
  const { stdout, stderr } = await world.terminal.type(line, { host, input: 'y\n' });
  if (verb !== undefined) {
    noteChoice(world, line, `${stdout}${stderr}`, choiceMs);
    await restartApplication(world, line);
  }
}

/** The command says which backup or whose copy it has taken. */
function noteChoice({ copyTimes, writers }: World, line: string, output: string, choiceMs: number): void {
  const [, backupTime] = /from backup \w+ of (\S+Z)/.exec(output) ?? [];
  const [, home] = /(h\d) is the home/.exec(output) ?? [];
  for (const { ledger, volumes } of writers) {
    for (const volume of volumes.filter((one) => line.includes(one))) {
      const copyMs =
        backupTime === undefined
          ? copyTimes.get(`${volume} on ${home as Host}`)
          : realTimeOf(Date.parse(backupTime));
      ledger.giveUp(copyMs ?? choiceMs, choiceMs);
    }
  }
}

/** The earlier data may have an older schema, which the application updates only at its start. */
async function restartApplication({ terminal, writers }: World, line: string): Promise<void> {
  for (const { application, project } of writers.filter(({ volumes }) =>
    volumes.some((one) => line.includes(one)),
  )) {
    await terminal.type(`skein service update -d --force ${project.stack}_${application.services.web}`);
  }
}

// The doctor and the alerts agree with what visitors and the repository show.
import type { FindingJson, FindingList } from '../../../../shared/api/findings.ts';
import { errorMessage } from '../../../../shared/errors.ts';
import { eventually } from '../../support/eventually.ts';
import type { Host } from '../../support/lab.ts';
import { BACKUP_MINUTES } from '../backups.ts';
import type { Told } from '../channel.ts';
import type { Visitor } from '../visitors.ts';
import type { World } from '../world.ts';

const AGREE_MS = 90_000;

export interface Sight {
  readonly down: readonly Visitor[];
  /** These are no ready and reachable managers. */
  readonly absent: readonly Host[];
  /** Warnings and critical findings. */
  readonly findings: readonly FindingJson[];
}

export async function look({ members, terminal, visitors }: World): Promise<Sight> {
  const served = await Promise.all(visitors.map((visitor) => visitor.isServed()));
  // A host whose manager does not work examines only itself. The next question goes to another one.
  const { Findings } = await eventually('a report on the whole cluster', AGREE_MS, async () => {
    const list = await terminal.read<FindingList>('/skein/doctor', 'POST');
    return list.Scope === 'cluster' && list;
  });
  return {
    down: visitors.filter((_, index) => !served[index]),
    absent: await members.absent(),
    findings: Findings.filter(({ Severity }) => Severity !== 'note'),
  };
}

export function criticalOf({ findings }: Sight): readonly FindingJson[] {
  return findings.filter(({ Severity }) => Severity === 'critical');
}

/** Empty if the doctor calls exactly those sites critical whose visitors suffer. */
export function disagreement({ visitors }: World, sight: Sight): string {
  const named = criticalOf(sight).flatMap(({ Site }) => Site?.Domains ?? []);
  const isNamed = ({ project }: Visitor) => project.domains.some((domain) => named.includes(domain));
  return visitors
    .filter((visitor) => isNamed(visitor) !== sight.down.includes(visitor))
    .map((visitor) =>
      isNamed(visitor)
        ? `${visitor.project.stack} answers, and the doctor calls it critical`
        : `${visitor.project.stack} is down, and the doctor does not name it`,
    )
    .join('. ');
}

/** A host has been off for minutes. @throws Error if the doctor or the channel does not tell */
export async function judgeLongOutage(world: World): Promise<void> {
  if (!world.machines.isUpgraded) {
    return;
  }
  await eventually('the doctor and the channel tell of the outage', AGREE_MS, async () => {
    // Without a majority there is no report on the cluster, but there is an alert.
    const hasMajority = (await world.terminal.quietly('skein node ls')).code === 0;
    const wrong = hasMajority ? disagreement(world, await look(world)) : '';
    if (wrong !== '') {
      throw new Error(wrong);
    }
    return world.channel.openAlerts().some(({ severity }) => severity === 'critical');
  });
}

/** Another step may have ended the backup that would have seen the damage. So skein gets one more. */
export async function judgeRepository(world: World): Promise<void> {
  const { backups, terminal, transcript } = world;
  if ((await backups.damage()) === '') {
    return;
  }
  await terminal.attempt('skein backup now');
  // A scheduled backup may remove old files while restic looks.
  await eventually('the doctor tells of the damage', 0, async () => {
    const isTold = (await look(world)).findings.some(({ Check }) => Check === 'backups');
    const damage = isTold ? '' : await backups.damage();
    return damage === '' || Promise.reject(new Error(damage));
  }).catch((error) => transcript.complain('truth', errorMessage(error)));
}

/** What was ordered to recur goes on, by this machine's clock. */
export async function judgeSchedule({ backups, transcript }: World): Promise<void> {
  await eventually('the next backup is near', AGREE_MS, async () => {
    const { NextAt = 0 } = (await backups.status()).Cluster ?? {};
    const isNear = Math.abs(NextAt - Date.now()) <= (BACKUP_MINUTES + 1) * 60_000;
    return isNear || Promise.reject(new Error(`skein plans it for ${new Date(NextAt).toISOString()}`));
  }).catch((error) => transcript.complain('truth', errorMessage(error)));
}

/** @param sinceMs no fault has happened since, and no site was down for a minute */
export function judgeSilence({ channel, transcript }: World, sinceMs: number): void {
  const begun = channel.told.filter(({ event, atMs }) => event === 'begin' && atMs > sinceMs);
  // A move or a deploy stops a database for seconds, and a job that runs just then does fail.
  for (const { title } of begun.filter((told) => !told.title.endsWith('has failed runs'))) {
    transcript.complain('truth', `gentle steps have caused the alert "${title}"`);
  }
}

/** One outage is one alert. */
export function judgeRepeats({ channel, transcript }: World): void {
  const titles = channel.openAlerts().map(({ title }) => title);
  for (const title of titles.filter((one, index) => titles.indexOf(one) !== index)) {
    transcript.complain('truth', `the channel has two open alerts "${title}"`);
  }
}

/** All is well. An alert that has come back may wait for hours, so only a first one must end now. */
export async function judgeAllClears({ channel, terminal, transcript }: World): Promise<void> {
  const isFirst = ({ number, topics }: Told) =>
    !channel.told.some((told) => told.number < number && told.topics.some((one) => topics.includes(one)));
  await eventually('each alert gets its all-clear', 7 * 60_000, async () => {
    const { Findings } = await terminal.read<FindingList>('/skein/findings');
    const open = channel
      .openAlerts()
      .filter((alert) => isFirst(alert) && !Findings.some(({ Title }) => Title === alert.title));
    return open.length === 0 || Promise.reject(new Error(open.map(({ title }) => title).join(', ')));
  }).catch((error) => transcript.complain('truth', errorMessage(error)));
}

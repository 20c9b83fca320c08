// Judges the backups: data without one, a failed one, an old one, a damaged one, and what they leave out. Pure.
import { namesText } from '../formats/amount_text.ts';
import {
  type BackupState,
  type BackupStatus,
  backupState,
  BEFORE_LOADING,
  type DataBackup,
  GAP_CURES,
  GAP_REASONS,
  gapsOf,
  isDatedAhead,
  restoreRestCommand,
  SURPRISING_GAPS,
} from '../api/backups.ts';
import { EXCLUDE_LABEL } from '../model/volumes/backup.ts';
import { dataText } from '../model/volumes/volume.ts';
import { shellWord } from '../text.ts';
import { type Finding, spanText } from './finding.ts';

type Target = NonNullable<BackupStatus['Cluster']>;

const WAYS_BACK = {
  files: '`skein volume restore` brings the earlier data back.',
  dump: `\`skein volume restore --stdout\` gives you the earlier dump, which you must load yourself. ${BEFORE_LOADING}.`,
};

export function* checkBackups(status: BackupStatus, now: number): Generator<Finding> {
  const { Cluster, Data, PausedTasks = [] } = status;
  const wanted = Data.filter(({ Method }) => Method !== 'excluded');
  const textOf = (data: readonly DataBackup[]) => namesText(data.map(({ Name }) => dataText(Name)));
  const dataThatIs = (state: BackupState) =>
    textOf(wanted.filter((one) => one.EarlierAt === undefined && backupState(one, now) === state));
  if (Cluster !== undefined) {
    yield* checkDamage(Cluster);
    yield* checkRestore(Cluster);
  }
  if (Cluster?.Paused) {
    const problem =
      'This cluster was restored, and makes no backups. Resume them when its data is right, unless this is a drill.';
    yield { ...finding('backup-paused', 'warning', problem, 'resume'), aspect: 'paused' };
    return;
  }
  if (dataThatIs('none') !== '') {
    yield finding(
      'backup-none',
      'note',
      `There is no backup of ${dataThatIs('none')}.`,
      Cluster === undefined ? 'set --help' : 'now',
    );
  }
  if (Cluster === undefined) {
    const saved = textOf(wanted.filter(({ GoodAt }) => GoodAt > 0));
    if (saved !== '') {
      yield finding(
        'backup-none',
        'note',
        `Backups are off. Their former target has the last one of ${saved}.`,
        'set --help',
      );
    }
    return;
  }
  for (const [method, way] of Object.entries(WAYS_BACK)) {
    const anew = textOf(
      wanted.filter(({ EarlierAt, Method, Holds = Method }) => EarlierAt !== undefined && Holds === method),
    );
    if (anew !== '') {
      yield finding(
        'backup-none',
        'note',
        `The backups of ${anew} have earlier data, and not yet the present one. ${way}`,
        'ls',
      );
    }
  }
  if (PausedTasks.length > 0) {
    yield finding('backup-running', 'note', `A backup has paused ${namesText(PausedTasks)}.`, 'status');
  }
  yield* checkLeftOut(status);
  const age = ageSentence(Cluster.GoodAt, now);
  if (Cluster.Error !== '' && Cluster.Error === Cluster.Damage) {
    return;
  }
  if (Cluster.Error !== '') {
    yield finding(
      'backup-failed',
      'warning',
      `The last backup has failed: ${Cluster.Error.replaceAll('\n', '. ')}. ${age}`,
      'now',
    );
  } else if (backupState(Cluster, now) === 'old') {
    yield finding('backup-failed', 'warning', `A backup is overdue. ${age}`, 'now');
  } else if (dataThatIs('old') !== '') {
    yield finding('backup-failed', 'warning', `The backup of ${dataThatIs('old')} is old.`, 'now');
  } else if (Cluster.CheckedAt === 0 && Cluster.GoodAt > 0) {
    yield finding(
      'backup-failed',
      'note',
      'restic has not checked the backups yet. The next backup does that.',
      'now',
    );
  }
  if (Cluster.PruneError !== '') {
    yield finding('backup-failed', 'note', `Old backups still take room: ${Cluster.PruneError}`, 'ls');
  }
}

function ageSentence(goodAt: number, now: number): string {
  if (goodAt === 0) {
    return 'There is no complete backup.';
  }
  const span = spanText(now - goodAt);
  return isDatedAhead(goodAt, now)
    ? `The last complete backup is dated ${span} ahead, because a clock is or was wrong.`
    : `The last complete backup is ${span} old.`;
}

function* checkDamage(target: Target): Generator<Finding> {
  const { Damage = '', DamagedBackups = [], AppendOnly } = target;
  if (Damage !== '') {
    const { steps, command } = repairOf(target);
    const problem = [`Backups may not restore, because ${Damage}.`, ...steps].join(' ');
    yield { ...finding('backup-damaged', 'critical', problem, 'now'), command, aspect: 'damage' };
  } else if (DamagedBackups.length > 0) {
    const problem = `The last backup is sound, but earlier ones have lost data: ${namesText(DamagedBackups)}. Parts of them may still be read, so skein removes no backup until you forget them.`;
    const found = AppendOnly
      ? finding('backup-damaged', 'note', problem, 'ls')
      : finding('backup-damaged', 'warning', problem, `forget ${DamagedBackups.join(' ')}`);
    yield { ...found, aspect: 'earlier' };
  }
}

/** restic relies on a corrupt file for as long as it is there. Other data in it may be sound, so only a person moves it. */
function repairOf({ CorruptFiles = [], Repository, AppendOnly }: Target) {
  const canMove = CorruptFiles.length > 0 && Repository.startsWith('/');
  const folder = shellWord(Repository);
  const files = CorruptFiles.map((file) => `${file}*`);
  // The backup also runs if an earlier try has moved the files.
  const move = `(cd ${folder} && mkdir -p corrupt && mv ${files.join(' ')} corrupt); `;
  const steps = [
    ...(files.length > 0
      ? [`Move ${files.join(', ')} out of ${canMove ? 'the way' : 'the repository on its server'}.`]
      : []),
    'The next backup rebuilds the index, and saves all data anew.',
    ...(AppendOnly ? ['Let the server delete files while you run it.'] : []),
  ];
  return { steps, command: `${canMove ? move : ''}skein backup now` };
}

/** A restored cluster makes no backup, so it can only try again. */
function* checkRestore({ RestoreError = '', RestoredFrom, Paused }: Target): Generator<Finding> {
  if (RestoreError === '') {
    return;
  }
  const way = Paused
    ? 'Try again, or name an earlier backup with --backup.'
    : 'Repeat it when the cause is gone. Or make a backup, which then reads the whole repository back.';
  const found = finding('restore-failed', 'critical', `A restore has failed: ${RestoreError}. ${way}`, 'now');
  yield { ...found, ...(Paused && { command: restoreRestCommand(RestoredFrom) }), aspect: 'restore' };
}

function* checkLeftOut(status: BackupStatus): Generator<Finding> {
  for (const { reason, names } of gapsOf(status)) {
    const severity = SURPRISING_GAPS.includes(reason) ? 'warning' : 'note';
    const problem = `Backups leave out ${names}, because ${GAP_REASONS[reason]}. To have it saved, ${GAP_CURES[reason]}. If it needs no backup, mount it read-only, or name its path in the container in the label ${EXCLUDE_LABEL}.`;
    yield { ...finding('backup-gap', severity, problem, 'status'), aspect: reason };
  }
}

function finding(
  kind: Finding['kind'],
  severity: Finding['severity'],
  problem: string,
  verb: string,
): Finding {
  return { kind, severity, check: 'backups', node: '', problem, command: `skein backup ${verb}` };
}

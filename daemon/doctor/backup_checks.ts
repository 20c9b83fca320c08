// Judges the backups: data without one, a failed one, and an old one. Pure.
import { namesText } from '../../shared/formats/amount_text.ts';
import { type BackupState, type BackupStatus, backupState } from '../../shared/api/backups.ts';
import { dataText } from '../../shared/model/volumes/volume.ts';
import { type Finding, spanText } from './finding.ts';

export function* checkBackups({ Cluster, Data }: BackupStatus, now: number): Generator<Finding> {
  const dataThatIs = (state: BackupState) =>
    namesText(
      Data.filter((one) => one.Method !== 'excluded' && backupState(one, now) === state).map(({ Name }) =>
        dataText(Name),
      ),
    );
  if (Cluster?.Paused) {
    yield finding(
      'warning',
      'This cluster was restored, and makes no backups. Resume them when its data is right.',
      'resume',
    );
    return;
  }
  if (dataThatIs('none') !== '') {
    yield finding(
      'note',
      `There is no backup of ${dataThatIs('none')}.`,
      Cluster === undefined ? 'set --help' : 'now',
    );
  }
  if (Cluster === undefined) {
    return;
  }
  const age =
    Cluster.GoodAt === 0
      ? 'There is no complete backup.'
      : `The last complete backup is ${spanText(now - Cluster.GoodAt)} old.`;
  if (Cluster.Error !== '') {
    yield finding(
      'warning',
      `The last backup has failed: ${Cluster.Error.replaceAll('\n', '. ')}. ${age}`,
      'now',
    );
  } else if (backupState(Cluster, now) === 'old') {
    yield finding('warning', `A backup is overdue. ${age}`, 'now');
  } else if (dataThatIs('old') !== '') {
    yield finding('warning', `The backup of ${dataThatIs('old')} is old.`, 'now');
  }
  if (Cluster.PruneError !== '') {
    yield finding('note', `Old backups were not removed: ${Cluster.PruneError}`, 'ls');
  }
}

function finding(severity: Finding['severity'], problem: string, verb: string): Finding {
  return { severity, check: 'backups', node: '', problem, command: `skein backup ${verb}` };
}

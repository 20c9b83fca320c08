// The findings about data, mirrors and backups.
import { changeBackups, noteRestore, recordBackup } from '../../manager/data/backups/records.ts';
import { originAtHome } from '../../manager/data/homes/mirror_records.ts';
import { siteOf } from '../../manager/data/homes/whereabouts.ts';
import { FEATURE_PLUGINS } from '../../shared/model/features.ts';
import type { Mount } from '../../shared/model/container.ts';
import { MIB, MIRROR_LABEL, type Mirror } from '../../shared/model/volumes/mirror.ts';
import { PAUSED_FOR_BACKUP } from '../../shared/model/task.ts';
import type { AsideDisk } from '../../shared/protocol/mirrors.ts';
import { commandsIn, using } from '../loops/data_scene.ts';
import { containerSpec, NO_META, taskSpec } from '../support/objects.ts';
import type { Row, Rows } from './row.ts';
import type { WatchedScene } from './scene.ts';

const LIST = 'skein volume ls --cluster';

/** Its home is n1, and no constraint holds it there. */
async function database(scene: WatchedScene): Promise<void> {
  await scene.create('db', using(['data'], 'node.id==n1'));
  await scene.change('db', using(['data']));
  scene.volumes.change(
    'n1',
    [{ name: 'data', createdAt: 0, usedAt: 0, hasFiles: true, isDatabase: true }],
    [],
  );
  await scene.pass();
}

function setAside({ volumes }: WatchedScene, disks: readonly AsideDisk[]): void {
  const host = { bans: [], kernelWithoutDrbd: '', setAside: disks };
  volumes.mirrors.take('n2', [], { disks: [], freeBytes: 0, host });
}

async function savedDatabase(scene: WatchedScene): Promise<void> {
  await database(scene);
  await scene.backUp('data');
}

function mounting(volume: Partial<Mount['volume']>) {
  const mount = { type: 'volume', source: 'data', target: '/0', readOnly: false } as const;
  const mounts = [{ ...mount, volume: { noCopy: false, labels: {}, ...volume } }];
  return { ...using([]), task: taskSpec({ container: containerSpec({ mounts }) }) };
}

function markTasks(scene: WatchedScene, errorCode: string): Promise<void> {
  return scene.store.update((tx) => {
    for (const task of scene.running('db')) {
      tx.update('task', { ...task, status: { ...task.status, errorCode } });
    }
  });
}

const typeLastInText: Row['mend'] = (scene, { Problem }) => scene.type(...commandsIn(Problem).slice(-1));
const RCLONE = [...FEATURE_PLUGINS, { type: 'Volume', name: 'rclone' }];

export const DATA_ROWS: Rows = {
  'data-awaited': {
    async provoke(scene) {
      await database(scene);
      await scene.setNode('n1', { availability: 'drain' });
    },
    title: 'critical: service db waits for its data',
    command: /^skein (node update|volume move) /,
  },
  'data-abandoned': {
    async provoke(scene) {
      await database(scene);
      await scene.change('db', using(['other']));
    },
    title: 'critical: data data was left behind',
    command: LIST,
    mend: typeLastInText,
  },
  'data-split': {
    async provoke(scene) {
      await database(scene);
      await scene.fork('data', 'n1', 'n2');
      await scene.createUnchecked('copy', using(['data'], 'node.id==n2'));
      await scene.change('copy', using(['data']));
    },
    title: 'warning: data data has differing copies',
    command: LIST,
    mend: typeLastInText,
  },
  'data-unused': {
    async provoke(scene) {
      await database(scene);
      scene.volumes.replace('n2', [{ name: 'data', createdAt: 0, usedAt: 0 }]);
    },
    title: 'note: the cluster has an unused copy of data',
    command: LIST,
    mend: (scene) => scene.volumes.replace('n2', []),
  },
  'data-drained': {
    async provoke(scene) {
      await database(scene);
      await scene.setNode('n1', { availability: 'drain' });
    },
    title: 'note: the cluster has data on a drained node',
    command: LIST,
    mend: (scene, { Problem }) =>
      scene.type(...commandsIn(Problem).map((line) => line.replace('NODE', 'n2'))),
  },
  'plugin-silent': {
    async provoke(scene) {
      await scene.setFeatures(RCLONE);
      await scene.create('db', mounting({ driver: { name: 'rclone', options: {} } }));
      await scene.setFeatures([...FEATURE_PLUGINS, { type: 'Volume', name: 'local' }]);
    },
    title: 'warning: node n3 has a volume plugin that does not answer',
    command: 'journalctl -u skeind -n 50',
    mend: (scene) => scene.setFeatures(RCLONE),
  },
  'mirror-at-risk': {
    async provoke(scene) {
      await database(scene);
      scene.volumes.mirrors.begin(() => scene.clock.monotonic());
      await scene.store.update((tx) => {
        const sites = { home: siteOf(tx, 'n1'), mirror: siteOf(tx, 'n2'), former: [] };
        const numbers = { sizeBytes: 128 * MIB, number: 1, epoch: 1, copy: 1, changedAt: 0 };
        const made: Mirror = {
          state: 'unknown',
          isLabelled: false,
          isNew: false,
          wasCurrent: true,
          needsFullCopy: false,
          id: 'm',
          meta: NO_META,
          names: ['data'],
          held: [],
          linkKey: 'key',
          ...sites,
          ...numbers,
        };
        const held = [{ name: 'data', origin: originAtHome(tx, made, 'data') ?? '' }];
        tx.create('mirror', { ...made, held });
      });
    },
    title: 'critical: data data has trouble with a mirror',
    command: /^skein /,
    mend: (scene) => scene.store.update((tx) => tx.remove('mirror', 'm')),
  },
  'mirror-missing': {
    provoke: (scene) => scene.createUnchecked('db', mounting({ labels: { [MIRROR_LABEL]: '128m' } })),
    title: 'warning: data data lacks its mirror',
    command: LIST,
    mend: (scene) => scene.change('db', mounting({})),
  },
  'mirror-set-aside': {
    provoke: (scene) => setAside(scene, [{ path: '/m/a.aside-1', names: ['data'], bytes: 128 * MIB }]),
    title: 'note: node n2 has the disk of a former mirror',
    command: 'ls -lsh /m/a.aside-1',
    mend: (scene) => setAside(scene, []),
  },
  'backup-none': {
    provoke: database,
    title: 'note: the cluster has data without a backup',
    command: 'skein backup set --help',
    mend: (scene) => scene.backUp('data'),
  },
  'backup-gap': {
    async provoke(scene) {
      await scene.backUp();
      await scene.create('db', { ...using(['data']), mode: { kind: 'global' } });
    },
    title: 'warning: the cluster has data that backups leave out',
    command: 'skein backup status',
    mend: (scene) => scene.change('db', { labels: { 'skein.backup.exclude': '/0' } }),
  },
  'backup-paused': {
    async provoke(scene) {
      await savedDatabase(scene);
      await scene.store.update((tx) => noteRestore(tx, 'next', []));
    },
    title: 'warning: the cluster makes no backups',
    command: 'skein backup resume',
  },
  'backup-failed': {
    async provoke(scene) {
      await savedDatabase(scene);
      await recordBackup(scene.store, {
        startedAt: scene.clock.now(),
        error: 'no route',
        pruneError: '',
        data: [],
      });
    },
    title: 'warning: the cluster has trouble with backups',
    command: 'skein backup now',
  },
  'backup-damaged': {
    async provoke(scene) {
      await savedDatabase(scene);
      const check = {
        checkedAt: scene.clock.now(),
        damage: 'a pack is missing',
        corruptFiles: [],
        damagedBackups: [],
      };
      await changeBackups(scene.store, { kind: 'checked', check }, 'series');
    },
    title: 'critical: the cluster has damaged backups',
    command: 'skein backup now',
  },
  'restore-failed': {
    async provoke(scene) {
      await savedDatabase(scene);
      const restore = { names: ['data'], backup: 'b1', error: 'no blob' };
      await changeBackups(scene.store, { kind: 'read', restore }, 'series');
    },
    title: 'critical: the cluster has failed to restore a backup',
    command: 'skein backup now',
  },
  'backup-running': {
    async provoke(scene) {
      await savedDatabase(scene);
      await markTasks(scene, PAUSED_FOR_BACKUP);
    },
    title: 'note: the cluster has tasks that a backup has paused',
    command: 'skein backup status',
    mend: (scene) => markTasks(scene, ''),
  },
};

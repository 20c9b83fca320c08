// Defects in the leader's and the nodes' parts of a mirror. Each brings the few steps that show it.
import { MirrorKeeper } from '../../../manager/data/mirrors/keeper.ts';
import type { WriteTransaction } from '../../../manager/store/api.ts';
import type { DiskOrder, DiskReport } from '../../../shared/protocol/mirrors.ts';
import type { Kept } from '../../../worker/volume/mirror/api.ts';
import { MirrorDisk, type MirrorDiskDependencies } from '../../../worker/volume/mirror/disk.ts';
import type { MirrorStep } from '../mirrors/steps.ts';
import { type Mutant, patch } from './mutant.ts';

interface Disk {
  kept: Kept;
  offered: DiskOrder | undefined;
  readonly dependencies: MirrorDiskDependencies;
}

/** Longer than the leader waits for a silent home. */
const LONG_MS = 22_000;

function step(kind: MirrorStep['kind'], who: MirrorStep['who'], more: Partial<MirrorStep> = {}): MirrorStep {
  return { kind, who, forMs: LONG_MS, dice: 0, pauseMs: 0, ...more };
}

/** Runs something before each call of a method of a disk. */
function before<Argument>(name: string, defect: (disk: Disk, argument: Argument) => unknown): () => void {
  return patch(
    MirrorDisk.prototype,
    name,
    (original) =>
      async function (this: Disk, argument: Argument) {
        await defect(this, argument);
        return Reflect.apply(original, this, [argument]);
      },
  );
}

function misreport(change: (report: DiskReport, kept: Kept) => Partial<DiskReport> | false): () => void {
  return patch(
    MirrorDisk.prototype,
    'report',
    (original) =>
      async function (this: Disk) {
        const report: DiskReport = await Reflect.apply(original, this, []);
        return { ...report, ...change(report, this.kept) };
      },
  );
}

export const MIRROR_MUTANTS: readonly Mutant[] = [
  {
    name: 'a mirror is promoted that has not been current on its link',
    rules: ['home-has-writes'],
    seed: 1,
    mirrorSteps: [
      step('cut-link', 'mirror', { forMs: 40_000, pauseMs: 14_000 }),
      step('power-cut', 'home', { when: 'copying', forMs: 1_000 }),
    ],
    breakIt: () =>
      patch(
        MirrorKeeper.prototype,
        'step',
        (original) =>
          function (this: MirrorKeeper, tx: WriteTransaction, id: string) {
            const record = tx.get('mirror', id);
            if (record?.state === 'parting' && !record.wasCurrent) {
              tx.update('mirror', { ...record, wasCurrent: true });
            }
            return Reflect.apply(original, this, [tx, id]);
          },
      ),
  },
  {
    name: 'a mirror is promoted that was attached again',
    rules: ['home-has-writes'],
    seed: 1,
    mirrorSteps: [
      step('kill-skeind', 'home', { forMs: 2_000 }),
      step('disk-fails', 'mirror', { forMs: 1_500, pauseMs: 1_500 }),
      step('power-cut', 'mirror', { forMs: 500 }),
      step('power-cut', 'home'),
    ],
    breakIt: () =>
      misreport(({ disk }, { usedLink }) => disk === 'sound' && { disk: 'whole', linkId: usedLink }),
  },
  {
    name: 'a home resumes its writes under a linked order',
    rules: ['home-has-writes', 'one-writer'],
    seed: 1,
    mirrorSteps: [step('cut-all', 'home', { pauseMs: 8_000 }), step('stale-order', 'home', { dice: 0.99 })],
    breakIt: () =>
      before(
        'follow',
        ({ kept, dependencies: { device } }) =>
          kept.mode === 'linked' && device.status()?.isHeld && device.resume(),
      ),
  },
  {
    name: 'a home goes on alone after a reboot',
    rules: ['home-has-writes'],
    seed: 1,
    mirrorSteps: [
      step('kill-skeind', 'home', { forMs: 2_000 }),
      step('disk-fails', 'home', { forMs: 1_500, pauseMs: 1_500 }),
      step('power-cut', 'mirror', { forMs: 3_000 }),
      step('power-cut', 'home', { forMs: 500 }),
    ],
    breakIt: () =>
      misreport(
        ({ role, mode, disk }) =>
          role === 'home' && mode === 'cut' && disk === 'sound' && { disk: 'whole', isPrimary: true },
      ),
  },
  {
    name: 'held writes are abandoned while their writer lives',
    rules: ['one-writer'],
    seed: 5,
    mirrorSteps: [step('cut-all', 'home')],
    breakIt: () =>
      before<string>(
        'takeDeviceStep',
        ({ dependencies }, next) => next === 'abandon' && dependencies.device.abandon(),
      ),
  },
  {
    name: 'a disk is given up while it has open requests',
    rules: ['no-panic'],
    seed: 1,
    mirrorSteps: [step('disk-hangs', 'home', { dice: 0.9 })],
    breakIt: () =>
      before<string>('takeDeviceStep', async ({ dependencies: { files, device } }, next) => {
        if (next === 'abandon') {
          await files.evict();
          await device.abandon();
        }
      }),
  },
  {
    name: 'a node accepts the order of an earlier epoch',
    rules: ['home-has-writes', 'one-writer'],
    seed: 1,
    mirrorSteps: [step('cut-all', 'home', { pauseMs: 8_000 }), step('stale-order', 'home')],
    breakIt: () =>
      before<DiskOrder | undefined>('follow', (disk, order) => {
        if (order !== undefined && order.epoch < disk.kept.epoch) {
          disk.offered = order;
        }
      }),
  },
];

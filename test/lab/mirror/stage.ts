// What a fault may know and use, and the waits that many faults share.
import type { Random } from '../../../shared/random.ts';
import type { Host } from '../../cluster/support/lab.ts';
import { shell } from '../support/kernel.ts';
import type { MirrorJson, MirrorScene } from './scene.ts';

export interface Stage {
  readonly scene: MirrorScene;
  readonly random: Random;
  readonly before: MirrorJson;
  readonly home: Host;
  readonly mirror: Host;
  /** A manager that does not lead, and that no fault hits. */
  readonly witness: Host;
  readonly leader: Host;
}

export type Faults = Record<string, (stage: Stage) => Promise<void>>;

export const aloneOn = ({ scene, witness }: Stage, host: Host) =>
  scene.until(
    `${host} goes on alone`,
    (one) => one.State === 'alone' && one.Home === host && one.IsServing,
    witness,
  );

export const otherThan = ({ home, mirror }: Stage, host: Host) => (host === home ? mirror : home);

/** The database must serve on the survivor while the fault lasts. */
export async function survives(stage: Stage, survivor: Host): Promise<void> {
  await aloneOn(stage, survivor);
  await stage.scene.acknowledged(otherThan(stage, survivor));
}

/** Each write to the file then fails. Its old content stays, and looks sound afterwards. */
const setDisk = ({ before }: Stage, host: Host, flag: '+i' | '-i') =>
  shell(host, `chattr ${flag} /var/lib/skein/mirrors/${before.ID}/*.img`);

/** A full copy follows. */
export async function diskFails(stage: Stage, host: Host): Promise<void> {
  await setDisk(stage, host, '+i');
  await survives(stage, otherThan(stage, host));
  await setDisk(stage, host, '-i');
}

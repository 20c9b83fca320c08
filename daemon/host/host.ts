// What skeind finds out about its host once, at its start: facts about the kernel, the programs that run containers, and
// whether AppArmor confines them.
import type { Clock } from '../../shared/clock.ts';
import { AppArmor } from '../../worker/runtime/host/apparmor.ts';
import {
  findPrograms,
  type HostFacts,
  readHostFacts,
  type RuntimePrograms,
} from '../../worker/runtime/host/host_facts.ts';
import type { UserRemap } from '../../worker/runtime/remap/user_remap.ts';
import type { DaemonOptions } from '../flags/options.ts';

export interface Host {
  readonly facts: HostFacts;
  readonly programs: RuntimePrograms;
  readonly appArmor: AppArmor;
  /** Undefined without `--userns-remap`. */
  readonly remap?: UserRemap | undefined;
}

/** @throws SkeinError that names a missing program */
export async function readHost(
  { clock }: { readonly clock: Clock },
  {
    runtime,
    usernsRemap,
    root,
    execRoot,
  }: Pick<DaemonOptions, 'runtime' | 'usernsRemap' | 'root' | 'execRoot'>,
): Promise<Host> {
  const facts = await readHostFacts();
  const programs = await findPrograms(facts, runtime);
  const appArmor = new AppArmor({ clock });
  await appArmor.start();
  if (usernsRemap === '') {
    return { facts, programs, appArmor };
  }
  const { openUserRemap } = await import('../../worker/runtime/remap/user_remap.ts');
  const wanted = { wish: usernsRemap, root, execRoot, kernelRelease: facts.kernelRelease };
  return { facts, programs, appArmor, remap: await openUserRemap({ clock }, wanted) };
}

// The swarm of `deploy/lab-vm.sh mixed`: three drained managers in namespaces, and workers on Debian's own kernel.
import { Cluster, useRaised } from '../../cluster/support/cluster.ts';
import { run } from '../../cluster/support/command.ts';
import { type Host, lab, projectRoot, socketOf } from '../../cluster/support/lab.ts';

/** For emulated machines on busy processors. */
export const STEP_MS = 900_000;

/** Registers the hooks that raise and end it around all tests of a file. */
export function useMixedLab(machines = 2): Cluster {
  return useRaised(new Cluster({ managers: 3, workers: machines }), async () => {
    await lab.down();
    await lab.mixed(machines);
  });
}

/** The command runs outside, because an emulated processor takes seconds for each start of it. */
export async function skeinOn(
  host: Host,
  words: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const all = ['-H', `unix://${socketOf(host)}`, ...words];
  return (await run(`${projectRoot}bin/skein`, all, { timeoutMs: STEP_MS, env })).stdout;
}

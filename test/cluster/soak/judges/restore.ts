// What skein calls a good backup is restored under a new name. The application runs on it, and shows its entries.
import { eventually } from '../../support/eventually.ts';
import type { Writer } from '../visitors.ts';
import type { World } from '../world.ts';

export const CHECK_STACK = 'check';
const DOMAIN = 'check.soak.test';
const WAIT_MS = 120_000;

/** @throws Error if a command fails */
export async function judgeRestore(world: World, { application, ledger, project }: Writer): Promise<void> {
  const { backups, members, terminal, transcript } = world;
  const backup = await backups.lastGood();
  const owed = ledger.owed(backup.beganMs);
  const node = await members.idOf(terminal.anyHost());
  const suffix = project.fresh();
  const copyOf = (key: string) => `${CHECK_STACK}_${project.stack}-${key}-${suffix}`;
  try {
    for (const key of application.volumes) {
      const flags = `--backup ${backup.id} --node ${node} --as ${copyOf(key)}`;
      await terminal.type(`skein volume restore ${flags} ${project.stack}_${key}`);
    }
    await project.deploy({
      isCi: false,
      stack: CHECK_STACK,
      flags: `--constraint node.id==${node}`,
      variables: { DOMAIN },
      override: {
        volumes: Object.fromEntries(application.volumes.map((key) => [key, { name: copyOf(key) }])),
      },
    });
    const lost = await eventually('the restored application shows its entries', WAIT_MS, () =>
      application.missing(world.reader.site(DOMAIN), owed),
    );
    transcript.note(`  backup ${backup.id} has ${owed.length - lost.length} of ${owed.length} entries`);
    if (lost.length > 0) {
      transcript.complain(
        'restore',
        `backup ${backup.id} lacks the entries ${lost.join(', ')} of ${project.stack}`,
      );
    }
  } finally {
    await terminal.attempt(`skein stack rm -y ${CHECK_STACK}`);
    await terminal.attempt(`skein volume rm --node ${node} ${application.volumes.map(copyOf).join(' ')}`);
  }
}

// The flag `--dry-run` of the commands that change a service. Its code is loaded only when it is used.
import { toggle } from '../../flags/flag.ts';

export const DRY_RUN = toggle('Show the difference, the placement and what would fail, and change nothing');

export const dryRun: typeof import('../dry_run.ts').dryRun = async (...args) =>
  (await import('../dry_run.ts')).dryRun(...args);

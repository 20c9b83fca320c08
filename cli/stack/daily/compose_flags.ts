// The flags of Compose's daily commands that skein lacks. Each is refused by name, with what to do instead.
import { refused } from '../../flags/flag.ts';

const IN_FILE = 'for a service of the compose file. With a profile, a deploy leaves that service out';
const GRACE = 'write stop_grace_period in the compose file, and deploy it';

const OF_ALL = {
  'dry-run': refused('only `skein stack deploy` and `skein stack rollback` have a plan to show'),
};

export const REFUSED_BY_EXEC = {
  ...OF_ALL,
  'no-tty': refused('write -T'),
};

export const REFUSED_BY_RUN = {
  ...REFUSED_BY_EXEC,
  'cap-add': refused(`write cap_add ${IN_FILE}`),
  'cap-drop': refused(`write cap_drop ${IN_FILE}`),
  'env-from-file': refused(`give each variable with -e, or write env_file ${IN_FILE}`),
  label: refused('the command keeps no label by which a proxy could send it requests, so leave it out', 'l'),
  name: refused('skein names the command, and prints that name with --detach'),
  pull: refused('a node pulls an image that it lacks. For a newer one, change its tag or deploy the service'),
  'quiet-build': refused('use --quiet'),
  'quiet-pull': refused('a pull prints nothing, so leave it out'),
  'remove-orphans': refused('use `skein stack deploy --prune`'),
  'use-aliases': refused(
    "the service's names lead only to its replicas. To reach the command, use --publish",
  ),
  volume: refused(
    `the command may run on any node. Pass files through its standard input and output, or write volumes ${IN_FILE}`,
    'v',
  ),
};

export const REFUSED_BY_STOP = {
  ...OF_ALL,
  timeout: refused(GRACE, 't'),
};

export const REFUSED_BY_START = {
  ...OF_ALL,
  wait: refused('it waits unless you give --detach, so leave it out'),
  'wait-timeout': refused('use --timeout with a unit, such as --timeout 60s'),
};

/** Its own --timeout limits the wait, as that of a deploy does. */
export const REFUSED_BY_RESTART = {
  ...OF_ALL,
  'no-deps': refused('only the named services restart, so leave it out'),
  'stop-timeout': refused(GRACE, 't'),
};

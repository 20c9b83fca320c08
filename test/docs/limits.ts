// The limits of the product that its users can reach: what is limited, the constant that holds the value, and what
// happens beyond it. docs/reference.md is made from this table.
import { CONFIGS, SECRETS } from '../../manager/control/calls/data_objects.ts';
import { MAX_DOCUMENT_BYTES } from '../../worker/image/store/content.ts';
import { readSources } from '../rules/sources.ts';

type Unit = 'count' | 'bytes' | 'ms';
export type Limit = readonly [
  name: string,
  folder: string,
  constant: string | number,
  unit: Unit,
  beyond: string,
];

const NOT_LOADED = 'The project is refused.';
const REFUSED = 'Refused.';
const GIVES_WAY = 'The service that holds the most gives way.';
const NO_SEARCH = 'Only the tasks that exist are shown, with a warning. `--grep` is refused.';
const LINES_MISSING = "The reader is told that this node's lines are missing.";
const WAITS = 'The rest waits.';

export const LIMITS: Readonly<Record<string, readonly Limit[]>> = {
  Access: [
    ['Grants', 'manager/access', 'MAX_GRANTS', 'count', REFUSED],
    ['Keys of a grant', 'manager/access', 'MAX_KEYS', 'count', REFUSED],
    ['Stacks and patterns of a grant', 'manager/access', 'MAX_PATTERNS', 'count', REFUSED],
    ['Connections of a grant to one manager by ssh', 'daemon/access', 'MAX_CONNECTIONS', 'count', REFUSED],
    ['Lines of one `skein audit`', 'shared/api', 'MAX_AUDIT_LINES', 'count', '`--until` shows earlier ones.'],
  ],
  Objects: [
    ['Replicas of a service', 'shared/model', 'MAX_REPLICAS', 'count', REFUSED],
    [
      'Versions that a service remembers',
      'manager/control',
      'HISTORY_ENTRIES',
      'count',
      'The oldest is forgotten.',
    ],
    ['These versions together', 'manager/control', 'MAX_HISTORY_LENGTH', 'bytes', 'The oldest is forgotten.'],
    ['Services in --depends-on', 'shared/model', 'MAX_DEPENDENCIES', 'count', REFUSED],
    ['Commands that wait to deploy one stack', 'manager/stacks', 'MAX_PLACES', 'count', REFUSED],
    ['Devices of a service', 'shared/container', 'MAX_DEVICES', 'count', REFUSED],
    ['Sysctls of an endpoint', 'shared/container', 'MAX_SYSCTLS', 'count', REFUSED],
    ['Completions of a job', 'manager/control', 'MAX_COMPLETIONS', 'count', REFUSED],
    ['Runs that a job remembers', 'shared/model', 'RUNS_KEPT', 'count', 'The oldest is forgotten.'],
    ['Overlapping runs of a job', 'shared/model', 'MAX_OPEN_RUNS', 'count', 'The time is skipped.'],
    [
      'Moves of one rebalance',
      'manager/scheduler',
      'MAX_MOVES',
      'count',
      'The next rebalance makes the rest.',
    ],
    ['Published ports of a service', 'manager/control', 'MAX_PORTS', 'count', REFUSED],
    [
      'Name of a service or a network of the cluster, characters',
      'manager/control',
      'MAX_DNS_NAME_LENGTH',
      'count',
      REFUSED,
    ],
    ['Name of a secret or config, characters', 'manager/control', 'MAX_DATA_NAME_LENGTH', 'count', REFUSED],
    ['Hostname, bytes', 'shared/container', 'HOSTNAME_BYTES_MAX', 'count', REFUSED],
    ['Content of a secret', 'manager/control', SECRETS.maxBytes, 'bytes', REFUSED],
    ['Content of a config', 'manager/control', CONFIGS.maxBytes, 'bytes', REFUSED],
    [
      'Labels of one object together, except an image',
      'shared/container',
      'MAX_LABELS_BYTES',
      'bytes',
      REFUSED,
    ],
    [
      'Values with placeholders in a service, characters',
      'manager/control',
      'MAX_TEMPLATES_LENGTH',
      'count',
      REFUSED,
    ],
    ['One change, with the whole spec of its object', 'manager/store', 'MAX_ENTRY_BYTES', 'bytes', REFUSED],
    ['JSON of one request', 'daemon/api', 'BODY_LIMIT_BYTES', 'bytes', REFUSED],
    ['Smallest memory limit', 'manager/control', 'MIN_MEMORY_BYTES', 'bytes', 'A smaller one is refused.'],
    [
      'Ended tasks kept for each slot, unless `--task-history-limit` says otherwise',
      'manager/orchestrator',
      'DEFAULT_HISTORY_LIMIT',
      'count',
      'The oldest is removed.',
    ],
  ],
  Cluster: [
    [
      'Time in which `swarm join` asks a busy manager again',
      'shared/enrolment',
      'JOIN_PATIENCE_MS',
      'ms',
      'The command fails. Run it again.',
    ],
    ['External CAs', 'manager/ca', 'MAX_EXTERNAL_CAS', 'count', REFUSED],
    ['Time for an external CA to sign', 'manager/ca', 'SIGNER_TIMEOUT_MS', 'ms', 'The next one is asked.'],
    ['Answer of an external CA', 'manager/ca', 'MAX_ANSWER_BYTES', 'bytes', 'The next one is asked.'],
    [
      'Events that a node remembers for `--since`',
      'worker/events',
      'REMEMBERED_EVENTS',
      'count',
      'The oldest is forgotten.',
    ],
    [
      'Nodes on overlay networks',
      'manager/allocator',
      'OVERLAY_INDEX_HIGH',
      'count',
      'A further node joins overlay networks when another node is removed.',
    ],
    [
      'Time for a majority of managers to agree on a change',
      'manager/control',
      'REQUEST_TIMEOUT_MS',
      'ms',
      'The command fails. The change may still take effect.',
    ],
    [
      'Time for a daemon to come back while its host lives',
      'manager/dispatcher',
      'SHORTEST_RESTART_GRACE_MS',
      'ms',
      "The node's tasks are replaced.",
    ],
    [
      'Time that a node which is down keeps its tasks and addresses',
      'manager/dispatcher',
      'ORPHAN_AFTER_MS',
      'ms',
      'The managers give them up.',
    ],
    [
      'Removed nodes whose certificates have not expired',
      'manager/control',
      'MAX_REVOKED',
      'count',
      '`node rm` is refused until one expires.',
    ],
    [
      'Shortest life of node certificates',
      'manager/control',
      'MIN_CERT_EXPIRY_MS',
      'ms',
      'A shorter one is refused.',
    ],
    ['A list of networks', 'shared/rpc', 'MAX_ANSWER_BYTES', 'bytes', 'The command fails. Use `--filter`.'],
    [
      'Events that a slow reader leaves waiting',
      'manager/control',
      'MAX_WAITING_EVENTS',
      'count',
      'The stream ends. Open it again.',
    ],
    [
      'Open connections without a certificate to a manager',
      'shared/rpc',
      'MAX_STRANGER_CONNECTIONS',
      'count',
      'One of them is closed.',
    ],
    [
      'Open calls of one worker to a manager',
      'shared/rpc',
      'MAX_CALLS_PER_WORKER',
      'count',
      'Further calls are refused until one ends.',
    ],
    [
      'Unfinished messages of one worker at a manager',
      'shared/rpc',
      'MAX_UNREAD_BYTES_PER_WORKER',
      'bytes',
      'The call fails.',
    ],
    [
      'A message without a certificate to a manager',
      'shared/rpc',
      'MAX_STRANGER_MESSAGE_BYTES',
      'bytes',
      'The call fails.',
    ],
    [
      'Characters of a backup passphrase, at least',
      'shared/model/volumes',
      'MIN_PASSPHRASE_CHARACTERS',
      'count',
      'A shorter one is refused.',
    ],
  ],
  Containers: [
    ['Plain containers on a node', 'worker/plain_container', 'CONTAINERS_MAX', 'count', REFUSED],
    ['Networks of one host', 'worker/user_network', 'NETWORKS_MAX', 'count', REFUSED],
    ['Clients attached to one container', 'worker/plain_container', 'CLIENTS_MAX', 'count', REFUSED],
    [
      'Time that an attached client may take no output',
      'daemon/api',
      'STALL_MS',
      'ms',
      'The output ends with a message. With a terminal, or from `docker run`, the exit code may still be 0. Until then the container may have to wait.',
    ],
    [
      'Time for the last output after its program has ended',
      'daemon/api',
      'LINGER_MS',
      'ms',
      'The client is cut off. The exit code of an `exec` is kept for 5 min.',
    ],
    [
      'Pause of a client that copies files (`docker cp`)',
      'worker/container_files',
      'IDLE_MAX_MS',
      'ms',
      'The copy ends. Until then a stopped container cannot start.',
    ],
    [
      'Time for containers to end when the machine stops',
      'daemon',
      'SHUT_DOWN_LIMIT_MS',
      'ms',
      'The machine stops without waiting longer.',
    ],
    [
      'Grace period of `docker stop -t`',
      'worker/plain_container',
      'LONGEST_GRACE_MS',
      'ms',
      'The container is killed.',
    ],
  ],
  Logs: [
    [
      'Size of a log file, unless `max-size` says otherwise',
      'worker/runtime',
      'DEFAULT_MAX_BYTES',
      'bytes',
      'The next file begins.',
    ],
    [
      'Log files of a container, unless `max-file` says otherwise',
      'worker/runtime',
      'DEFAULT_MAX_FILES',
      'count',
      'The oldest is removed.',
    ],
    ['Length of a line', 'shared/protocol', 'MAX_LOG_LINE_BYTES', 'bytes', 'It comes in several parts.'],
    ['Lines of `--tail`', 'worker/runtime', 'TAIL_MAX_LINES', 'count', 'Only so many are shown.'],
    [
      'Age of kept logs, unless `--log-keep` says otherwise',
      'shared/logging',
      'DEFAULT_KEPT_MS',
      'ms',
      'They are removed.',
    ],
    [
      'Kept logs of a node, unless `--log-keep-size` says otherwise',
      'shared/logging',
      'DEFAULT_KEPT_BYTES',
      'bytes',
      GIVES_WAY,
    ],
    ['Kept log files of a node', 'worker/kept_logs', 'MAX_KEPT_FILES', 'count', GIVES_WAY],
    ['Log files that wait for compression', 'worker/kept_logs', 'MAX_WAITING_BYTES', 'bytes', GIVES_WAY],
    ['Characters of `--grep`', 'shared/logging', 'MAX_PATTERN_LENGTH', 'count', REFUSED],
    [
      'Parts of a pattern of `--grep` or of a filter, with its counts written out',
      'shared/formats',
      'MAX_PATTERN_SIZE',
      'count',
      REFUSED,
    ],
    [
      'Nodes of a cluster that searches its logs',
      'daemon/api/logs',
      'MAX_SEARCHED_NODES',
      'count',
      NO_SEARCH,
    ],
    ['Searches of one manager at once', 'daemon/api/logs', 'MAX_SEARCHES', 'count', NO_SEARCH],
    ['Nodes of these searches together', 'daemon/api/logs', 'MAX_SEARCH_CHANNELS', 'count', NO_SEARCH],
    ['Wait until a node begins its search', 'daemon/api/logs', 'FIRST_RECORD_MS', 'ms', LINES_MISSING],
    ['Silence of a node during its search', 'daemon/api/logs', 'SILENT_NODE_MS', 'ms', LINES_MISSING],
    ['Readers of `service logs` at once', 'manager/watch/logs', 'MAX_SUBSCRIPTIONS', 'count', REFUSED],
    [
      'Readers of `service logs` that one node serves at once',
      'worker/agent',
      'SUBSCRIPTIONS_MAX',
      'count',
      LINES_MISSING,
    ],
  ],
  History: [
    ['Points in an answer', 'manager/watch/history', 'MAX_HISTORY_POINTS', 'count', 'The steps get longer.'],
    [
      'Events of one kind in an answer',
      'manager/watch/history',
      'MAX_HISTORY_MOMENTS',
      'count',
      'The oldest are left out, and counted.',
    ],
    [
      'Figures and events on a manager',
      'manager/watch/history',
      'MAX_HISTORY_BYTES',
      'bytes',
      'The oldest hours go early.',
    ],
    [
      'Figures of one hour',
      'manager/watch/history',
      'MAX_FIGURE_FILE_BYTES',
      'bytes',
      'The rest of the hour is a gap.',
    ],
    [
      'Events of one kind in one hour',
      'manager/watch/history',
      'MAX_MOMENT_FILE_BYTES',
      'bytes',
      'Later ones of that hour are not kept.',
    ],
    [
      'Disk space that the history leaves free',
      'manager/watch/history',
      'HISTORY_RESERVE_BYTES',
      'bytes',
      'This manager records nothing, and fetches it from the others later.',
    ],
  ],
  Networks: [
    [
      'Addresses of plain containers on attachable networks, for each node',
      'shared/model',
      'MAX_CLAIMS_PER_NODE',
      'count',
      REFUSED,
    ],
    [
      'Names of plain containers on attachable networks, characters for each node',
      'shared/model',
      'MAX_CLAIM_NAMES_PER_NODE',
      'count',
      REFUSED,
    ],
    [
      'Aliases of a plain container on an overlay network',
      'shared/model',
      'MAX_CLAIM_ALIASES',
      'count',
      REFUSED,
    ],
    [
      'Names that a container looks up at once',
      'worker/network/dns',
      'BURST_MAX',
      'count',
      'Questions by UDP are dropped, and by TCP they wait.',
    ],
    [
      'Names that a container looks up in a second',
      'worker/network/dns',
      'QUESTIONS_PER_SECOND',
      'count',
      'Questions by UDP are dropped, and by TCP they wait.',
    ],
    [
      'Lookups of a container that wait for outside servers',
      'worker/network/dns',
      'CONTAINER_MAX',
      'count',
      'The rest waits for two seconds, and then fails.',
    ],
  ],
  'Compose files': [
    ['Size of a compose file or env file', 'cli/stack/compose', 'FILE_MAX_BYTES', 'bytes', NOT_LOADED],
    ['Words and signs of YAML in a file', 'cli/stack/compose', 'TOKENS_MAX', 'count', NOT_LOADED],
    ['Files, counting each `include`', 'cli/stack/compose', 'FILE_USES_MAX', 'count', NOT_LOADED],
    ['Values, with aliases and port ranges expanded', 'cli/stack/compose', 'VALUES_MAX', 'count', NOT_LOADED],
    ['Text, with aliases and variables expanded', 'cli/stack/compose', 'TEXT_MAX_BYTES', 'bytes', NOT_LOADED],
    [
      'Levels of YAML, defaults, `extends` or `include`',
      'cli/stack/compose',
      'DEPTH_MAX',
      'count',
      NOT_LOADED,
    ],
  ],
  Builds: [
    ['Size of a Dockerfile', 'worker/dockerfile', 'FILE_MAX_BYTES', 'bytes', REFUSED],
    ['Instructions of a Dockerfile', 'worker/dockerfile', 'INSTRUCTIONS_MAX', 'count', REFUSED],
    ['Files in a build context', 'worker/build/context', 'FILES_MAX', 'count', REFUSED],
  ],
  'Images and volumes': [
    ['Layers of an image', 'worker/image', 'MAX_LAYERS', 'count', 'The image is refused.'],
    [
      'Config of an image, with its labels',
      'worker/image',
      MAX_DOCUMENT_BYTES,
      'bytes',
      'The image is refused.',
    ],
    ['Files in a layer', 'worker/image', 'MAX_ENTRIES', 'count', 'The image is refused.'],
    ['Attempts to fetch a layer', 'worker/image/registry', 'LAYER_ATTEMPTS', 'count', 'The pull fails.'],
    [
      'Disk space that images leave free',
      'worker/image',
      'RESERVE_BYTES',
      'bytes',
      'The pull or load fails.',
    ],
    [
      'Disk space that a manager needs to start',
      'manager',
      'LEAST_FREE_BYTES',
      'bytes',
      'It does not start, and tries again.',
    ],
    [
      'Time for a file server to answer a mount',
      'worker/volume',
      'LIMIT_MS',
      'ms',
      'The task fails, and another one tries.',
    ],
    ['Mounts under way on a node', 'worker/volume', 'PROCESSES_MAX', 'count', WAITS],
    [
      "Time to copy an image's files into a new volume",
      'worker/volume',
      'TIMEOUT_MS',
      'ms',
      'The task fails.',
    ],
  ],
};

const sources = readSources().filter(({ path }) => !path.endsWith('.test.ts'));

/** The value as the source has it, for people. @throws Error when the constant was renamed or moved away */
export function limitValue([name, folder, constant, unit]: Limit): string {
  if (typeof constant === 'number') {
    return inUnit(constant, unit);
  }
  const pattern = new RegExp(`^(?:export )?const ${constant} = ([\\d_.* ]+);`, 'm');
  const found = sources
    .filter(({ path }) => path.startsWith(`${folder}/`))
    .flatMap(({ text }) => pattern.exec(text)?.[1] ?? []);
  const [expression] = found;
  if (expression === undefined || found.length > 1) {
    throw new Error(
      `${name}: ${found.length} constants ${constant} in ${folder}/. Name the right one in test/docs/limits.ts`,
    );
  }
  const value = expression
    .split('*')
    .reduce((product, part) => product * Number(part.replaceAll('_', '')), 1);
  return inUnit(value, unit);
}

function inUnit(value: number, unit: Unit): string {
  const sizes: Readonly<Record<Unit, readonly (readonly [size: number, name: string])[]>> = {
    count: [[1, '']],
    bytes: [
      [1024 * 1024, ' MiB'],
      [1024, ' KiB'],
    ],
    ms: [
      [3_600_000, ' h'],
      [60_000, ' min'],
      [1_000, ' s'],
    ],
  };
  const [size, name] = sizes[unit].find(([least]) => value >= least) ?? [1, ` ${unit}`];
  return `${(value / size).toLocaleString('en-US')}${name}`;
}

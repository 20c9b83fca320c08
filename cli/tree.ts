// All commands by name. Each is loaded only when it is called.
import { type Group, leaf } from './tree_entry.ts';

const SWARM: Group = {
  summary: 'Manage Swarm',
  entries: {
    backup: leaf('Back the swarm up into a sealed file', () => import('./swarm/backup.ts')),
    ca: leaf('Display and rotate the root CA', () => import('./swarm/ca.ts')),
    init: leaf('Initialize a swarm', () => import('./swarm/init.ts')),
    join: leaf('Join a swarm as a node and/or manager', () => import('./swarm/join.ts')),
    'join-token': leaf('Manage join tokens', () => import('./swarm/join_token.ts')),
    leave: leaf('Leave the swarm', () => import('./swarm/leave.ts')),
    restore: leaf('Make the swarm of a backup run on this host', () => import('./swarm/restore.ts')),
    unlock: leaf('Unlock swarm', () => import('./swarm/unlock.ts')),
    'unlock-key': leaf('Manage the unlock key', () => import('./swarm/unlock_key.ts')),
    update: leaf('Update the swarm', () => import('./swarm/update.ts')),
  },
};

const CLUSTER: Group = {
  summary: 'Set up servers',
  entries: {
    up: leaf('Make, extend or upgrade a cluster of servers by ssh', () => import('./cluster/up.ts')),
  },
};

const CONTEXT: Group = {
  summary: 'Manage the names of clusters on this machine',
  entries: {
    create: leaf('Give the managers of a cluster a name', () => import('./contexts/create.ts')),
    ls: leaf('List contexts', () => import('./contexts/ls.ts'), 'list'),
    rm: leaf('Remove one or more contexts', () => import('./contexts/rm.ts'), 'remove'),
    show: leaf('Print the name of the context in use', () => import('./contexts/show.ts')),
    use: leaf('Set the current context', () => import('./contexts/use.ts')),
  },
};

const NODE: Group = {
  summary: 'Manage Swarm nodes',
  entries: {
    demote: leaf('Demote one or more nodes from manager in the swarm', () => import('./node/demote.ts')),
    drain: leaf('Move the tasks off a node, few at a time', () => import('./node/drain.ts')),
    inspect: leaf('Display detailed information on one or more nodes', () => import('./node/inspect.ts')),
    ls: leaf('List nodes in the swarm', () => import('./node/ls.ts'), 'list'),
    promote: leaf('Promote one or more nodes to manager in the swarm', () => import('./node/promote.ts')),
    ps: leaf(
      'List tasks running on one or more nodes, defaults to current node',
      () => import('./node/ps.ts'),
    ),
    rm: leaf('Remove one or more nodes from the swarm', () => import('./node/rm.ts'), 'remove'),
    update: leaf('Update a node', () => import('./node/update.ts')),
  },
};

const SERVICE: Group = {
  summary: 'Manage Swarm services',
  entries: {
    abort: leaf('Take back an update that has not completed', () => import('./service/abort.ts')),
    create: leaf('Create a new service', () => import('./service/create.ts')),
    history: leaf('List the versions of a service', () => import('./service/history.ts')),
    inspect: leaf(
      'Display detailed information on one or more services',
      () => import('./service/inspect.ts'),
    ),
    logs: leaf('Fetch the logs of a service or task', () => import('./service/logs.ts')),
    ls: leaf('List services', () => import('./service/ls.ts'), 'list'),
    promote: leaf('Update the tasks that wait behind a canary', () => import('./service/promote.ts')),
    ps: leaf('List the tasks of one or more services', () => import('./service/ps.ts')),
    rebalance: leaf('Spread the replicas of a service evenly', () => import('./service/rebalance.ts')),
    rm: leaf('Remove one or more services', () => import('./service/rm.ts'), 'remove'),
    rollback: leaf("Revert changes to a service's configuration", () => import('./service/rollback.ts')),
    run: leaf('Run a job now', () => import('./service/run.ts')),
    runs: leaf('List the runs of a job', () => import('./service/runs.ts')),
    scale: leaf('Scale one or multiple replicated services', () => import('./service/scale.ts')),
    update: leaf('Update a service', () => import('./service/update.ts')),
  },
};

const STACK: Group = {
  summary: 'Manage applications from compose files',
  entries: {
    config: leaf('Print compose files after merging and interpolation', () => import('./stack/config.ts')),
    deploy: leaf('Deploy a new stack or update an existing stack', () => import('./stack/deploy.ts'), 'up'),
    exec: leaf('Execute a command in a running replica of a service', () => import('./stack/exec.ts')),
    history: leaf('List the releases of a stack', () => import('./stack/history.ts')),
    logs: leaf('Fetch the logs of a stack', () => import('./stack/logs.ts')),
    ls: leaf('List stacks', () => import('./stack/ls.ts'), 'list'),
    ps: leaf('List the tasks in the stack', () => import('./stack/ps.ts')),
    restart: leaf('Replace the tasks of services', () => import('./stack/restart.ts')),
    rm: leaf('Remove one or more stacks', () => import('./stack/rm.ts'), 'remove', 'down'),
    rollback: leaf('Bring back an earlier release of a stack', () => import('./stack/rollback.ts')),
    run: leaf('Run a one-off command in a new container of a service', () => import('./stack/run.ts')),
    services: leaf('List the services in the stack', () => import('./stack/services.ts')),
    start: leaf('Start stopped services', () => import('./stack/start.ts')),
    stop: leaf(
      'Stop services, and keep their data, domains and replica counts',
      () => import('./stack/stop.ts'),
    ),
  },
};

const TASK: Group = {
  summary: 'Manage Swarm tasks',
  entries: {
    inspect: leaf('Display detailed information on one or more tasks', () => import('./task/inspect.ts')),
  },
};

const NETWORK: Group = {
  summary: 'Manage networks',
  entries: {
    check: leaf(
      "Compare this node's networks with their plan, and mend what differs",
      () => import('./network/check.ts'),
    ),
    connect: leaf('Connect a container to a network', () => import('./network/connect.ts')),
    create: leaf('Create a network', () => import('./network/create.ts')),
    disconnect: leaf('Disconnect a container from a network', () => import('./network/disconnect.ts')),
    inspect: leaf(
      'Display detailed information on one or more networks',
      () => import('./network/inspect.ts'),
    ),
    ls: leaf('List networks', () => import('./network/ls.ts'), 'list'),
    prune: leaf('Remove all unused networks', () => import('./network/prune.ts')),
    'rotate-keys': leaf(
      'Go on to the next key of encrypted networks',
      () => import('./network/rotate_keys.ts'),
    ),
    rm: leaf('Remove one or more networks', () => import('./network/rm.ts'), 'remove'),
  },
};

const SECRET: Group = {
  summary: 'Manage Swarm secrets',
  entries: {
    create: leaf('Create a secret from a file or STDIN as content', () => import('./secret/create.ts')),
    history: leaf('List the versions of a secret', () => import('./secret/history.ts')),
    inspect: leaf('Display detailed information on one or more secrets', () => import('./secret/inspect.ts')),
    ls: leaf('List secrets', () => import('./secret/ls.ts'), 'list'),
    rm: leaf('Remove one or more secrets', () => import('./secret/rm.ts'), 'remove'),
    update: leaf(
      'Change the content of a secret and update its services',
      () => import('./secret/update.ts'),
    ),
  },
};

const CONFIG: Group = {
  summary: 'Manage Swarm configs',
  entries: {
    create: leaf('Create a config from a file or STDIN', () => import('./config/create.ts')),
    history: leaf('List the versions of a config', () => import('./config/history.ts')),
    inspect: leaf('Display detailed information on one or more configs', () => import('./config/inspect.ts')),
    ls: leaf('List configs', () => import('./config/ls.ts'), 'list'),
    rm: leaf('Remove one or more configs', () => import('./config/rm.ts'), 'remove'),
    update: leaf(
      'Change the content of a config and update its services',
      () => import('./config/update.ts'),
    ),
  },
};

const history = leaf('Show the history of an image', () => import('./image/history.ts'));
const importArchive = leaf(
  'Import the contents from a tarball to create a filesystem image',
  () => import('./image/import.ts'),
);
const load = leaf('Load an image from a tar archive or STDIN', () => import('./image/load.ts'));
const images = leaf('List images', () => import('./image/ls.ts'));
const pull = leaf('Download an image from a registry', () => import('./image/pull.ts'));
const push = leaf('Upload an image to a registry', () => import('./image/push.ts'));
const rmi = leaf('Remove one or more images', () => import('./image/rm.ts'));
const save = leaf(
  'Save one or more images to a tar archive (streamed to STDOUT by default)',
  () => import('./image/save.ts'),
);
const tag = leaf('Create a tag TARGET_IMAGE that refers to SOURCE_IMAGE', () => import('./image/tag.ts'));

const build = leaf('Build an image from a Dockerfile', () => import('./image/build.ts'));

const BUILDER: Group = {
  summary: 'Manage builds',
  entries: {
    build,
    prune: leaf('Remove build cache', () => import('./builder/prune.ts')),
  },
};

const IMAGE: Group = {
  summary: 'Manage images',
  entries: {
    build,
    history,
    import: importArchive,
    inspect: leaf('Display detailed information on one or more images', () => import('./image/inspect.ts')),
    load,
    ls: { ...images, aliases: ['list'] },
    prune: leaf('Remove unused images', () => import('./image/prune.ts')),
    pull,
    push,
    rm: { ...rmi, aliases: ['remove'] },
    save,
    tag,
  },
};

const create = leaf('Create a new container', () => import('./container/create.ts'));
const run = leaf('Create and run a new container from an image', () => import('./container/run.ts'));

/** Commands that are at the top too, as with docker. */
const CONTAINER_COMMANDS = {
  attach: leaf(
    'Attach local standard input, output, and error streams to a running container',
    () => import('./container/attach.ts'),
  ),
  commit: leaf("Create a new image from a container's changes", () => import('./container/commit.ts')),
  cp: leaf(
    'Copy files/folders between a container and the local filesystem',
    () => import('./container/cp.ts'),
  ),
  diff: leaf(
    "Inspect changes to files or directories on a container's filesystem",
    () => import('./container/diff.ts'),
  ),
  exec: leaf('Execute a command in a running container', () => import('./container/exec.ts')),
  export: leaf("Export a container's filesystem as a tar archive", () => import('./container/export.ts')),
  kill: leaf('Kill one or more running containers', () => import('./container/kill.ts')),
  logs: leaf('Fetch the logs of a container', () => import('./container/logs.ts')),
  pause: leaf('Pause all processes within one or more containers', () => import('./container/pause.ts')),
  port: leaf(
    'List port mappings or a specific mapping for the container',
    () => import('./container/port.ts'),
  ),
  rename: leaf('Rename a container', () => import('./container/rename.ts')),
  restart: leaf('Restart one or more containers', () => import('./container/restart.ts')),
  start: leaf('Start one or more stopped containers', () => import('./container/start.ts')),
  stats: leaf(
    'Display a live stream of container(s) resource usage statistics',
    () => import('./container/stats.ts'),
  ),
  stop: leaf('Stop one or more running containers', () => import('./container/stop.ts')),
  top: leaf('Display the running processes of a container', () => import('./container/top.ts')),
  unpause: leaf(
    'Unpause all processes within one or more containers',
    () => import('./container/unpause.ts'),
  ),
  update: leaf('Update configuration of one or more containers', () => import('./container/update.ts')),
  wait: leaf(
    'Block until one or more containers stop, then print their exit codes',
    () => import('./container/wait.ts'),
  ),
};
const ps = leaf('List containers', () => import('./container/ls.ts'));
const rm = leaf('Remove one or more containers', () => import('./container/rm.ts'));

const CONTAINER: Group = {
  summary: 'Manage containers',
  entries: {
    ...CONTAINER_COMMANDS,
    create,
    inspect: leaf(
      'Display detailed information on one or more containers',
      () => import('./container/inspect.ts'),
    ),
    ls: { ...ps, aliases: ['list', 'ps'] },
    prune: leaf('Remove all stopped containers', () => import('./container/prune.ts')),
    rm: { ...rm, aliases: ['remove'] },
    run,
  },
};

const ACCESS: Group = {
  summary: 'Manage who may do what',
  entries: {
    add: leaf('Give a person or a CI job a role, by ssh key', () => import('./access/add.ts')),
    allow: leaf('Let the role deploy use something outside a stack', () => import('./access/allow.ts')),
    disallow: leaf('Take back what a stack was allowed', () => import('./access/disallow.ts')),
    ls: leaf(
      'List grants, and what stacks are allowed beyond their role',
      () => import('./access/ls.ts'),
      'list',
    ),
    rm: leaf('Remove one or more grants', () => import('./access/rm.ts'), 'remove'),
  },
};

const ALERT: Group = {
  summary: 'Manage who is told when something is wrong',
  entries: {
    add: leaf('Add a channel that gets the alerts', () => import('./alert/add.ts')),
    ls: leaf('List channels, open alerts and mutes', () => import('./alert/ls.ts'), 'list'),
    mute: leaf('Send no new alerts for a while', () => import('./alert/mute.ts')),
    rm: leaf('Remove one or more channels', () => import('./alert/rm.ts'), 'remove'),
    test: leaf('Send a test message', () => import('./alert/try.ts')),
    unmute: leaf('End a mute before its time', () => import('./alert/unmute.ts')),
  },
};

const BACKUP: Group = {
  summary: 'Manage backups of data, images and state',
  entries: {
    forget: leaf('Remove backups from the repository', () => import('./backup/forget.ts')),
    ls: leaf('List the backups in the repository', () => import('./backup/ls.ts'), 'list'),
    now: leaf('Back up the state, the data and the images', () => import('./backup/now.ts')),
    off: leaf('Stop making backups, and forget the target', () => import('./backup/off.ts')),
    restore: leaf('Bring a whole cluster back from its backups', () => import('./backup/restore.ts')),
    resume: leaf('Let a restored cluster make backups again', () => import('./backup/resume.ts')),
    set: leaf('Set where backups go, when, and how many are kept', () => import('./backup/set.ts')),
    status: leaf('Show the settings, and which data has a backup', () => import('./backup/status.ts')),
  },
};

const OPERATION: Group = {
  summary: 'Follow and cancel long work, such as a deploy',
  entries: {
    cancel: leaf('End an operation that waits or runs', () => import('./operation/cancel.ts')),
    follow: leaf('Show the progress of an operation until it ends', () => import('./operation/follow.ts')),
    inspect: leaf(
      'Display detailed information on one or more operations',
      () => import('./operation/inspect.ts'),
    ),
    ls: leaf('List deploys, backups, restores and moves', () => import('./operation/ls.ts'), 'list'),
  },
};

const DOMAIN: Group = {
  summary: 'Manage domains',
  entries: {
    ca: leaf('Print the root certificate of the local CA', () => import('./domain/ca.ts')),
    ls: leaf('List domains with their services and certificates', () => import('./domain/ls.ts'), 'list'),
    renew: leaf('Ask for a new certificate now', () => import('./domain/renew.ts')),
  },
};

const VOLUME: Group = {
  summary: 'Manage volumes',
  entries: {
    create: leaf('Create a volume', () => import('./volume/create.ts')),
    inspect: leaf('Display detailed information on one or more volumes', () => import('./volume/inspect.ts')),
    ls: leaf('List volumes', () => import('./volume/ls.ts'), 'list'),
    mirror: leaf('Keep a copy of every write on a second node', () => import('./volume/mirror.ts')),
    move: leaf('Move a volume and its services to another node', () => import('./volume/move.ts')),
    moves: leaf('List the moves of volumes', () => import('./volume/moves.ts')),
    promote: leaf('Go on with a mirror that may lack writes', () => import('./volume/promote.ts')),
    prune: leaf('Remove unused local volumes', () => import('./volume/prune.ts')),
    release: leaf('Let tasks start without their data', () => import('./volume/release.ts')),
    use: leaf('Go on with another copy of data', () => import('./volume/use.ts')),
    restore: leaf('Bring data back from a backup', () => import('./volume/restore.ts')),
    rm: leaf('Remove one or more volumes', () => import('./volume/rm.ts'), 'remove'),
  },
};

const events = leaf('Get real time events from the server', () => import('./system/events.ts'));
const info = leaf('Display system-wide information', () => import('./system/info.ts'));

const SYSTEM: Group = {
  summary: 'Manage the daemon',
  entries: {
    df: leaf('Show disk usage', () => import('./system/df.ts')),
    events,
    info,
    prune: leaf('Remove unused data', () => import('./system/prune.ts')),
    'dial-stdio': leaf(
      'Proxy the stdio stream to the daemon connection',
      () => import('./system/dial_stdio.ts'),
    ),
  },
};

export const ROOT: Group = {
  summary: 'A Swarm-style cluster orchestrator',
  entries: {
    access: ACCESS,
    alert: ALERT,
    backup: BACKUP,
    builder: BUILDER,
    cluster: CLUSTER,
    config: CONFIG,
    container: CONTAINER,
    context: CONTEXT,
    domain: DOMAIN,
    image: IMAGE,
    network: NETWORK,
    node: NODE,
    operation: OPERATION,
    secret: SECRET,
    service: SERVICE,
    stack: STACK,
    swarm: SWARM,
    system: SYSTEM,
    task: TASK,
    volume: VOLUME,
    ...CONTAINER_COMMANDS,
    audit: leaf('List who has changed what, and who was refused', () => import('./access/audit.ts')),
    completion: leaf('Print the completion script of a shell', () => import('./completion/completion.ts')),
    create,
    doctor: leaf('Find what is wrong or will be, and say how to mend it', () => import('./system/doctor.ts')),
    events,
    build,
    history,
    images,
    import: importArchive,
    info,
    inspect: leaf(
      'Return low-level information on objects of every kind',
      () => import('./system/inspect.ts'),
    ),
    load,
    login: leaf('Authenticate to a registry', () => import('./registry/login.ts')),
    logout: leaf('Log out from a registry', () => import('./registry/logout.ts')),
    ui: leaf('Show the cluster in a browser', () => import('./ui/ui.ts')),
    'port-forward': leaf(
      'Bring a port of a container to this machine',
      () => import('./container/port_forward.ts'),
    ),
    ps,
    pull,
    push,
    rm,
    rmi,
    run,
    save,
    search: leaf('Search Docker Hub for images', () => import('./image/search.ts')),
    tag,
    top: leaf(
      'Display the cluster live, or the running processes of a container',
      () => import('./top/top.ts'),
    ),
    version: leaf('Show the skein version information', () => import('./system/version.ts')),
  },
};

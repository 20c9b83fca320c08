// Who may import whom. ARCHITECTURE.md shows the same in short.
import { posix } from 'node:path';
import type { SourceFile } from './sources.ts';

/** Files that every folder may use. */
const GROUND = [
  'shared/memo.ts',
  'shared/once.ts',
  ...['clock', 'errors', 'ids', 'lifecycle', 'log', 'random'].map((name) => `shared/${name}.ts`),
  'shared/async',
];

/** Files that every part of the node's networking may use. */
const NETWORK_WORDS = ['worker/network/api.ts', 'worker/network/errors.ts', 'worker/network/coalescer.ts'];

/** The files of `manager/data/mirrors` that only decide. Its loops are closed to the other parts. */
const MIRROR_RULES = [
  'begin',
  'decide',
  'fitness',
  'hand_over',
  'label_ends',
  'labels',
  'next_record',
  'overview',
  'promote',
].map((name) => `manager/data/mirrors/${name}.ts`);

/** The pure rules about users' data, which the manager's loops share. Each has a row that orders them. */
const DATA_RULES = [
  'manager/data/homes',
  'manager/data/backup_status',
  'manager/data/move_plan',
  ...MIRROR_RULES,
  'manager/data/words',
  'manager/data/advice',
  'manager/operations/move_records.ts',
];

/** The folders and files from which each folder may import, besides itself. The longest matching path counts. */
const ALLOWED: Readonly<Record<string, readonly string[]>> = {
  'shared/model': [
    'shared/errors.ts',
    'shared/memo.ts',
    'shared/formats/duration.ts',
    'shared/api/access.ts',
    'shared/api/domain_label.ts',
    'shared/api/domain_rule_labels.ts',
    'shared/api/domain_rule_names.ts',
    'shared/api/stack_history.ts',
    'shared/api/stack_labels.ts',
  ],
  'shared/wire/generated': [],
  'shared/formats': ['shared/once.ts'],
  'shared/protocol': [
    'shared/api/backups.ts',
    'shared/api/domain_list.ts',
    'shared/api/findings.ts',
    'shared/api/history.ts',
    'shared/model',
    ...GROUND,
  ],
  'shared/identity': ['shared/model', 'shared/protocol', 'shared/durable_file.ts', ...GROUND],
  'shared/rpc': ['shared/model', 'shared/protocol', 'shared/identity', ...GROUND],
  'shared/wire': [
    'shared/api/access.ts',
    'shared/api/findings.ts',
    'shared/api/port_address.ts',
    'shared/json_fields.ts',
    'shared/model',
    'shared/protocol',
    'shared/rpc',
    ...GROUND,
  ],
  'shared/access': ['shared'],
  'shared/async': [...GROUND],
  'shared/autoscale': [...GROUND, 'shared/formats', 'shared/model'],
  'shared/container': [
    ...GROUND,
    'shared/api/compose_keys.ts',
    'shared/api/shipped_files.ts',
    'shared/api/stack_labels.ts',
    'shared/formats',
    'shared/model',
    'shared/json_fields.ts',
    'shared/long_json.ts',
    'shared/mount_target.ts',
    'shared/text.ts',
  ],
  'shared/enrolment': [...GROUND, 'shared/identity', 'shared/model', 'shared/protocol', 'shared/rpc'],
  'shared/metrics': [...GROUND],
  'shared/schedule': [...GROUND, 'shared/formats', 'shared/model'],
  'shared/api': [
    'shared/formats',
    'shared/memo.ts',
    'shared/model/networks/cidr.ts',
    'shared/model/networks/domain_rules.ts',
    'shared/model/volumes/mirror.ts',
    'shared/model/volumes/volume_options.ts',
  ],
  'shared/doctor': ['shared'],
  'shared/logging': ['shared'],
  'shared/system_calls': GROUND,
  'shared/file_tree': [...GROUND, 'shared/formats', 'shared/system_calls'],
  shared: ['shared'],
  'manager/raft/core': [],
  'manager/raft': ['shared'],
  'manager/store': ['shared', 'manager/raft/api.ts'],
  'manager/operations': ['shared', 'manager/store'],
  'manager/data/homes': [
    'shared',
    'manager/operations/move_records.ts',
    'manager/operations/records.ts',
    'manager/store',
  ],
  'manager/data/backup_status': ['shared', 'manager/data/homes', 'manager/store'],
  'manager/data/words': ['shared', 'manager/data/homes', 'manager/store'],
  'manager/data/move_plan': [
    'shared',
    'manager/data/words',
    'manager/data/homes',
    'manager/operations',
    'manager/store',
  ],
  'manager/data/mirrors': [
    'shared',
    'manager/channels',
    'manager/data/move_plan',
    'manager/data/homes',
    'manager/operations',
    'manager/store',
  ],
  'manager/data/choice': [
    'shared',
    'manager/data/homes',
    'manager/data/move_plan',
    'manager/data/words',
    'manager/operations/records.ts',
    'manager/store',
  ],
  'manager/data/advice': ['shared', ...DATA_RULES, 'manager/operations/records.ts', 'manager/store'],
  'manager/start_order': ['shared', 'manager/data/homes', 'manager/store'],
  'manager/stacks': ['shared', 'manager/store'],
  'manager/rollouts': [
    'shared',
    ...DATA_RULES,
    'manager/control',
    'manager/operations',
    'manager/stacks',
    'manager/store',
  ],
  'manager/access': [
    'shared',
    'manager/certificates/bundle.ts',
    'manager/control/errors.ts',
    'manager/control/reference.ts',
    'manager/raft/api.ts',
    'manager/store',
  ],
  'manager/allocator': ['shared', 'manager/store'],
  'manager/scheduler': ['shared', ...DATA_RULES, 'manager/start_order', 'manager/store'],
  'manager/orchestrator': ['shared', ...DATA_RULES, 'manager/start_order', 'manager/store'],
  'manager/forecast': [
    'shared',
    'manager/data/homes',
    'manager/start_order',
    'manager/orchestrator',
    'manager/scheduler',
  ],
  'manager/dispatcher': ['shared', 'manager/certificates/served.ts', 'manager/data/homes', 'manager/store'],
  'manager/images': ['shared', 'manager/store'],
  'manager/watch/logs': ['shared', 'manager/store'],
  'manager/watch/figures': ['shared', 'manager/store'],
  'manager/watch/history': ['shared', 'manager/watch/overview/timeline.ts', 'manager/store'],
  'manager/autoscaler': ['shared', 'manager/data/homes', 'manager/store'],
  'manager/control': [
    'shared',
    'manager/access/guarded_transaction.ts',
    'manager/access/warden.ts',
    'manager/certificates',
    ...DATA_RULES,
    'manager/data/choice',
    'manager/operations',
    'manager/stacks',
    'manager/start_order',
    'manager/store',
  ],
  'manager/network_keys': ['shared', 'manager/store'],
  'manager/ca': ['shared', 'manager/certificates/checks.ts', 'manager/store'],
  'manager/certificates': ['shared', 'manager/store'],
  'manager/membership': ['shared', 'manager/store', 'manager/raft/api.ts'],
  'manager/watch/findings': [
    'shared',
    'manager/channels',
    'manager/control',
    ...DATA_RULES,
    'manager/watch/alerts/last_words.ts',
    'manager/watch/alerts/records.ts',
    'manager/watch/overview/domains.ts',
    'manager/stacks',
    'manager/store',
  ],
  'manager/watch/alerts': [
    'shared',
    'manager/access/warden.ts',
    'manager/certificates/bundle.ts',
    'manager/control',
    'manager/raft/api.ts',
    'manager/store',
  ],
  'manager/autolock': ['shared', 'manager/raft', 'manager/store'],
  'manager/data/backups': [
    'shared',
    'manager/access/warden.ts',
    'manager/watch/alerts/records.ts',
    'manager/channels',
    'manager/control',
    'manager/operations',
    ...DATA_RULES,
    'manager/raft',
    'manager/store',
  ],
  'manager/data/moves': ['shared', 'manager/channels', ...DATA_RULES, 'manager/operations', 'manager/store'],
  'manager/channels': ['shared'],
  'manager/hosts': ['shared', 'manager/dispatcher', 'manager/raft'],
  'manager/leader': ['shared', 'manager/raft'],
  'manager/watch/metrics': [
    'shared',
    'manager/certificates/status.ts',
    'manager/control',
    ...DATA_RULES,
    'manager/dispatcher',
    'manager/raft',
    'manager/store',
  ],
  'manager/watch/overview': [
    'shared',
    'manager/certificates/status.ts',
    'manager/control',
    ...DATA_RULES,
    'manager/store',
  ],
  manager: ['shared', 'manager'],
  'worker/kernel': ['shared'],
  'worker/events': ['shared'],
  'worker/measures': ['shared'],
  'worker/dockerfile': ['shared', 'worker/image/api.ts'],
  'worker/image': ['shared', 'worker/dockerfile', 'worker/kernel', 'worker/events'],
  'worker/volume': ['shared', 'worker/kernel', 'worker/events'],
  'worker/network/desired': ['shared', 'worker/kernel', ...NETWORK_WORDS],
  'worker/network/dns': ['shared', 'worker/kernel', ...NETWORK_WORDS, 'worker/network/desired'],
  'worker/network/encryption': ['shared', 'worker/kernel', ...NETWORK_WORDS, 'worker/network/desired'],
  'worker/network/table': ['shared', 'worker/kernel', ...NETWORK_WORDS, 'worker/network/desired'],
  'worker/network/balance': [
    'shared',
    'worker/kernel',
    ...NETWORK_WORDS,
    'worker/network/desired',
    'worker/network/table',
  ],
  'worker/network/firewall': [
    'shared',
    'worker/kernel',
    ...NETWORK_WORDS,
    'worker/network/desired',
    'worker/network/table',
  ],
  'worker/network/host': [
    'shared',
    'worker/kernel',
    ...NETWORK_WORDS,
    'worker/network/desired',
    'worker/network/firewall',
    'worker/network/table',
  ],
  'worker/network/namespace': [
    'shared',
    'worker/kernel',
    ...NETWORK_WORDS,
    'worker/network/desired',
    'worker/network/table',
    'worker/network/balance',
    'worker/network/encryption',
    'worker/network/host',
  ],
  'worker/network': ['shared', 'worker/kernel', 'worker/events'],
  'worker/runtime': [
    'shared',
    'worker/kernel',
    'worker/events',
    'worker/image/api.ts',
    'worker/network/api.ts',
    'worker/volume',
  ],
  'worker/proxy': ['shared', 'worker/kernel', 'worker/runtime/host'],
  'worker/address_claim': ['shared'],
  'worker/kept_logs': ['shared', 'worker/runtime', 'worker/proxy/api.ts'],
  'worker/user_network': ['shared', 'worker/events', 'worker/network/api.ts', 'worker/address_claim/api.ts'],
  'worker/plain_container': [
    'shared',
    'worker/kernel',
    'worker/events',
    'worker/image',
    'worker/runtime',
    'worker/volume',
    'worker/network/api.ts',
    'worker/address_claim/api.ts',
  ],
  'worker/container_files': [
    'shared',
    'worker/kernel',
    'worker/image',
    'worker/volume',
    'worker/runtime',
    'worker/plain_container',
  ],
  'worker/backup': ['shared', 'worker/image', 'worker/kernel', 'worker/runtime', 'worker/volume'],
  'worker/build': [
    'shared',
    'worker/container_files',
    'worker/dockerfile',
    'worker/image',
    'worker/kernel',
    'worker/plain_container',
    'worker/runtime',
  ],
  'worker/entry': ['shared', 'worker/network/api.ts', 'worker/proxy/api.ts'],
  'worker/agent': [
    'shared',
    'worker/entry',
    'worker/address_claim',
    'worker/image',
    'worker/kernel',
    'worker/network',
    'worker/runtime',
    'worker/volume',
  ],
  'daemon/access': ['shared', 'worker'],
  'daemon/api': [
    'shared',
    'worker',
    'daemon/access',
    'daemon/backup',
    'daemon/doctor',
    'daemon/flags',
    'daemon/host',
    'daemon/workload',
  ],
  'daemon/backup': ['shared', 'worker', 'daemon/api', 'daemon/node'],
  'daemon/doctor': ['shared', 'worker', 'daemon/api', 'daemon/host', 'daemon/node'],
  'daemon/flags': ['shared', 'worker', 'daemon/host'],
  'daemon/host': ['shared', 'worker', 'daemon/api', 'daemon/flags', 'daemon/workload'],
  'daemon/listening': ['shared', 'worker', 'daemon/flags'],
  'daemon/metrics': ['shared', 'worker', 'daemon/api', 'daemon/host', 'daemon/parts.ts'],
  'daemon/node': ['shared', 'worker', 'daemon/api', 'daemon/host'],
  'daemon/root': ['shared', 'worker'],
  'daemon/workload': ['shared', 'worker', 'daemon/host', 'daemon/node'],
  daemon: ['shared', 'worker'],
  cli: [
    'shared/async/each_of.ts',
    'shared/api',
    'shared/file_tree',
    'shared/formats',
    'shared/pipe_to_file.ts',
    'shared/once.ts',
  ],
  ui: ['shared/api', 'shared/formats/units.ts'],
  deploy: [],
  bench: ['shared', 'manager', 'worker'],
  test: ['shared', 'manager', 'worker', 'daemon', 'cli', 'bench'],
};

/** Their rows count only for their own files. Each folder in them needs a row. */
const DIVIDED = ['shared', 'manager', 'daemon'];

/** Only `shared/wire` may import generated code. */
const ONLY_WIRE_IMPORTS = 'shared/wire/generated';

/** Folders with pure code, which must not import any package or module of Node. */
const PURE = ['manager/raft/core', 'shared/model'];

const IMPORT =
  /(?:^|\n)\s*(?:import|export)\s[^;'"]*?from\s*['"]([^'"]+)['"]|(?:^|\n)\s*import\s*['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]\s*\)/g;

export function importsOf(file: SourceFile): string[] {
  return [...file.text.matchAll(IMPORT)].map((match) => match[1] ?? match[2] ?? match[3] ?? '');
}

function isTest(path: string): boolean {
  return /(?:^|\/)test\//.test(path) || path.endsWith('.test.ts') || path.endsWith('.config.ts');
}

function within(path: string, prefix: string): boolean {
  return path === prefix || path.startsWith(`${prefix}/`);
}

function ruleFor(path: string): string | undefined {
  return Object.keys(ALLOWED)
    .filter((prefix) => (DIVIDED.includes(prefix) ? posix.dirname(path) === prefix : within(path, prefix)))
    .sort((left, right) => right.length - left.length)[0];
}

/** One line for each forbidden import. */
export function layeringViolations(files: readonly SourceFile[]): string[] {
  const violations: string[] = [];
  for (const file of files) {
    if (isTest(file.path)) {
      continue;
    }
    const rule = ruleFor(file.path);
    if (rule === undefined) {
      violations.push(`${file.path}: its folder has no row in test/rules/layering.ts`);
      continue;
    }
    for (const specifier of importsOf(file)) {
      const violation = checkImport(file.path, rule, specifier);
      if (violation !== undefined) {
        violations.push(`${file.path}: ${violation}`);
      }
    }
  }
  return violations;
}

function checkImport(path: string, rule: string, specifier: string): string | undefined {
  if (!specifier.startsWith('.')) {
    return PURE.some((folder) => within(path, folder)) ? `pure code imports '${specifier}'` : undefined;
  }
  const target = posix.normalize(posix.join(posix.dirname(path), specifier));
  if (within(target, ONLY_WIRE_IMPORTS) && !within(path, 'shared/wire')) {
    return `only shared/wire touches generated code, not '${target}'`;
  }
  const allowed = [rule, ...(ALLOWED[rule] ?? [])];
  return allowed.some((prefix) => within(target, prefix))
    ? undefined
    : `'${rule}' may not import '${target}'`;
}

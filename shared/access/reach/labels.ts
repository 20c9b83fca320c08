// What the labels of a service and of its containers reach outside the stack. Pure.
import { NETWORK_OF_LABEL, POST_START_LABEL, PRE_STOP_LABEL } from '../../api/compose_keys.ts';
import { DOMAIN_LABEL } from '../../api/domain_label.ts';
import { HEADER_PREFIX, ruleLabel } from '../../api/domain_rule_names.ts';
import { DETACHED_LABEL, ONE_OFF_LABEL } from '../../api/one_off.ts';
import {
  COMPOSE_LABEL,
  CONTAINER_NAME_LABEL,
  DATA_GROUP_LABEL,
  DEFAULT_ORDER_LABEL,
  IMAGE_ID_LABEL,
  RECIPE_LABEL,
  SERVICE_KEY_LABEL,
  SKIPPED_JOBS_LABEL,
  STOPPED_LABEL,
  TMPFS_LABEL_PREFIX,
  VIRTUAL_IPS_LABEL,
} from '../../api/stack_labels.ts';
import { IMAGE_PATHS_LABEL } from '../../api/stack_names.ts';
import { hooksOf } from '../../container/hooks.ts';
import { hostAccessOf } from '../../container/host_access.ts';
import { providerOf } from '../../container/network_provider.ts';
import { DEPENDS_ON_LABEL, STACK_LABEL } from '../../model/dependency.ts';
import { REBALANCE_LABEL } from '../../model/move.ts';
import { CANARY_LABEL, DEADLINE_LABEL } from '../../model/rollout.ts';
import { cleanTarget } from '../../mount_target.ts';
import { DATA_LABELS } from './mounts.ts';
import { attachmentReach } from './networks.ts';
import {
  allHarmless,
  byLabels,
  judgedAbove,
  namesOwnStack,
  objectReach,
  type Reach,
  type Rule,
  type Scope,
} from './reach.ts';

/** A compose file may put these on the service or on its containers. */
const OF_BOTH = {
  ...DATA_LABELS,
  [STACK_LABEL]: namesOwnStack,
  // The manager compares the hosts with those of other stacks.
  ...allHarmless(DOMAIN_LABEL, ruleLabel('redirect-from')),
  [ruleLabel('login')]: judgedAbove,
  [ruleLabel('page')]: judgedAbove,
  ...allHarmless(ruleLabel('allow'), ruleLabel('strip-prefix'), ruleLabel('sticky'), ruleLabel('log')),
  ...allHarmless(ruleLabel('plain-http'), ruleLabel('protocol'), HEADER_PREFIX),
  ...allHarmless('skein.log-keep', 'skein.log-keep-size'),
};

export const serviceLabelsReach = byLabels({
  ...OF_BOTH,
  ...allHarmless(COMPOSE_LABEL, SERVICE_KEY_LABEL, DEFAULT_ORDER_LABEL, STOPPED_LABEL, SKIPPED_JOBS_LABEL),
  ...allHarmless(
    IMAGE_ID_LABEL,
    IMAGE_PATHS_LABEL,
    RECIPE_LABEL,
    'skein.stack.paths',
    'skein.stack.hostname.',
  ),
  ...allHarmless(DETACHED_LABEL, REBALANCE_LABEL, CANARY_LABEL, DEADLINE_LABEL),
  ...allHarmless(
    'skein.schedule',
    'skein.schedule.time-zone',
    'skein.schedule.overlap',
    'skein.schedule.catch-up',
  ),
  ...allHarmless('skein.replicas-min', 'skein.replicas-max', 'skein.scale-on', 'skein.scale-cooldown'),
  // It names a port of the container itself.
  ...allHarmless('skein.scale-metrics'),
  // The allocator gives only a free address of the service's own networks.
  ...allHarmless(VIRTUAL_IPS_LABEL),
  // The manager compares it with those of other stacks.
  ...allHarmless(CONTAINER_NAME_LABEL),
  [DEPENDS_ON_LABEL]: awaitedReach,
  [DATA_GROUP_LABEL]: awaitedReach,
  // A one-off command gets the registry login of this service.
  [ONE_OFF_LABEL]: (name, scope) =>
    objectReach('service', name, scope.surroundings.service(name), scope).map(() => ({
      text: `is a copy of the service ${name}`,
    })),
});

export const containerLabelsReach = byLabels({
  ...OF_BOTH,
  ...allHarmless('skein.ready', 'skein.ready.interval', 'skein.ready.timeout', 'skein.ready.retries'),
  ...allHarmless('skein.shm-size', TMPFS_LABEL_PREFIX),
  'skein.privileged': switches('false', { text: 'is privileged', kind: 'privileged' }),
  'skein.pid': switches('private', { text: "sees the host's processes", kind: 'host-pid' }),
  'skein.ipc': switches('private', { text: "uses the host's shared memory", kind: 'host-ipc' }),
  'skein.devices': devicesReach,
  [POST_START_LABEL]: hooksReach,
  [PRE_STOP_LABEL]: hooksReach,
  [NETWORK_OF_LABEL]: providerReach,
});

function switches(off: string, reach: Reach): Rule<string> {
  return (value) => (value === '' || value === off ? [] : [reach]);
}

function devicesReach(text: string): readonly Reach[] {
  const { devices = [], cdiNames = [] } = hostAccessOf({ 'skein.devices': text });
  return [...devices.map(({ source }) => source), ...cdiNames].map((value) =>
    value.split('/').includes('..')
      ? { text: `uses the device ${value}, which is no plain path` }
      : { text: `uses the device ${value}`, kind: 'device', value: cleanTarget(value) },
  );
}

function hooksReach(text: string): readonly Reach[] {
  return hooksOf({ [PRE_STOP_LABEL]: text }, PRE_STOP_LABEL).some(({ privileged }) => privileged)
    ? [{ text: 'has a privileged hook', kind: 'privileged' }]
    : [];
}

/** A service that does not exist holds nothing back but the one that waits. */
function awaitedReach(list: string, scope: Scope): readonly Reach[] {
  const { stack, surroundings } = scope;
  return list.split(',').flatMap((entry) => {
    const [name = ''] = entry.trim().split(':');
    const found = surroundings.service(`${stack}_${name}`) ?? surroundings.service(name);
    return found === undefined ? [] : objectReach('service', name, found, scope);
  });
}

/** A guest is in all networks of its provider. Any stack can have a container of a given name. */
function providerReach(text: string, scope: Scope): readonly Reach[] {
  const { kind, name = text } = providerOf({ [NETWORK_OF_LABEL]: text }) ?? {};
  if (kind !== 'service') {
    return [{ text: `joins the network of the container ${name}`, kind: 'service', value: name }];
  }
  const found = scope.surroundings.service(name);
  const outside = objectReach('service', name, found, scope);
  return outside.length > 0
    ? outside
    : (found?.task.networks ?? []).flatMap((attachment) => attachmentReach(attachment, scope));
}

// The filters of `docker ps` and `docker container prune`. A filter or value that is not known is refused by name, as Docker
// does.
import { SkeinError } from '../../../shared/errors.ts';
import { patternTest } from '../../../shared/pattern_match.ts';
import type { Filters } from '../../../shared/protocol/control.ts';
import type { ImageConfig } from '../../../worker/image/api.ts';
import { type ContainerView, isUp, networkNames } from '../../../worker/plain_container/api.ts';
import { exposedPorts } from '../../../worker/plain_container/exposed_ports.ts';
import { writeMountPoints } from './json/container_mounts.ts';
import { hasLabel, isTrue, requireKnown } from '../filter_values.ts';
import { parseTimeText } from '../time_text.ts';

type Test = (view: ContainerView) => boolean;

/** What the values of filters refer to. */
export interface ContainerFilterContext {
  readonly imageOf: (view: ContainerView) => ImageConfig | undefined;
  /** The id of the image of this name. */
  readonly imageId: (reference: string) => string | undefined;
  /** @throws SkeinError `no-such-container` */
  readonly find: (reference: string) => ContainerView;
  readonly now: () => number;
}

type TestMaker = (value: string, context: ContainerFilterContext) => Test;

const STATUSES = ['created', 'restarting', 'running', 'removing', 'paused', 'exited', 'dead'];
const HEALTH = ['none', 'starting', 'healthy', 'unhealthy'];

const TESTS: Readonly<Record<string, TestMaker>> = {
  ancestor: (value, { imageId }) => {
    const id = (imageId(value) ?? value).replace('sha256:', '');
    return ({ record }) =>
      [value, `${value}:latest`].includes(record.config.spec.image) ||
      record.imageId.replace('sha256:', '').startsWith(id);
  },
  before: (value, { find }) => {
    const { createdAt } = find(value).record;
    return ({ record }) => record.createdAt < createdAt;
  },
  since: (value, { find }) => {
    const { createdAt } = find(value).record;
    return ({ record }) => record.createdAt > createdAt;
  },
  exited: (value) => {
    const code = Number(requireOne('exited', value, /^-?\d+$/.test(value)));
    return ({ record, status }) => status === 'exited' && record.exitCode === code;
  },
  expose: (value, { imageOf }) => {
    const isAsked = portTest('expose', value);
    return (view) =>
      isUp(view.status) &&
      [...exposedPorts(view.record.config, imageOf(view)), ...(view.record.run?.ports ?? [])].some(
        ({ target, protocol }) => isAsked(target, protocol),
      );
  },
  publish: (value) => {
    const isAsked = portTest('publish', value);
    return ({ record, status }) =>
      isUp(status) &&
      (record.run?.ports ?? []).some(({ published, protocol }) => isAsked(published, protocol));
  },
  health: (value) => {
    requireOne('health', value, HEALTH.includes(value));
    return ({ health }) => (health?.status ?? 'none') === value;
  },
  id:
    (value) =>
    ({ record, taskId }) =>
      record.id.startsWith(value) || taskId?.startsWith(value) === true,
  'is-task': (value) => {
    const wanted = isTrue('is-task', value);
    return ({ taskId }) => wanted === (taskId !== undefined);
  },
  // Of Windows: no container of Linux has one.
  isolation: (value) => () => value === '',
  label: (value, context) => (view) => hasLabel(labelsOf(view, context), value),
  name: (value) => {
    const matches = patternTest(value);
    return ({ record }) => matches(`/${record.name}`) || matches(record.name);
  },
  network:
    (value) =>
    ({ record }) =>
      networkNames(record.config.networking).includes(value) ||
      (record.run?.attachments ?? []).some(({ networkId }) => networkId.startsWith(value)),
  status: (value) => {
    requireOne('status', value, STATUSES.includes(value));
    return ({ status }) => status === value;
  },
  volume: (value) => (view) =>
    writeMountPoints(view).some((mount) =>
      ['Name', 'Source', 'Destination'].some((field) => Reflect.get(Object(mount), field) === value),
    ),
};

const PRUNE_TESTS: Readonly<Record<string, TestMaker>> = {
  label: (value, context) => (view) => hasLabel(labelsOf(view, context), value),
  'label!': (value, context) => (view) => !hasLabel(labelsOf(view, context), value),
  until: (value, { now }) => {
    const time = parseTimeText(value, now());
    return ({ record }) => record.createdAt < time;
  },
};

/**
 * Values of one filter are alternatives, but for labels, which must all be there. `expose` and `publish` are alternatives too.
 * @throws SkeinError `bad-filter`, `no-such-container`
 */
export function containerFilter(filters: Filters, context: ContainerFilterContext): Test {
  requireKnown(Object.keys(filters), Object.keys(TESTS));
  const { label: labels = [], expose = [], publish = [], ...others } = filters;
  const testsOf = (name: string, values: readonly string[]): readonly Test[] =>
    values.flatMap((value) => TESTS[name]?.(value, context) ?? []);
  const ports = [...testsOf('expose', expose), ...testsOf('publish', publish)];
  const groups = [
    ...testsOf('label', labels).map((test) => [test]),
    ...(ports.length === 0 ? [] : [ports]),
    ...Object.entries(others).map(([name, values]) => testsOf(name, values)),
  ];
  return (view) => groups.every((tests) => tests.some((test) => test(view)));
}

/** @throws SkeinError `bad-filter`, `bad-time` */
export function pruneFilter(filters: Filters, context: ContainerFilterContext): Test {
  requireKnown(Object.keys(filters), Object.keys(PRUNE_TESTS));
  const tests = Object.entries(filters).flatMap(([name, values]) =>
    values.flatMap((value) => PRUNE_TESTS[name]?.(value, context) ?? []),
  );
  return (view) => tests.every((test) => test(view));
}

function labelsOf(view: ContainerView, { imageOf }: ContainerFilterContext) {
  return { ...imageOf(view)?.labels, ...view.record.config.spec.labels };
}

/** `80`, `80/udp` or `8000-8010/tcp`. */
function portTest(name: string, value: string): (port: number, protocol: string) => boolean {
  const [, first = '', last = first, wanted = 'tcp'] =
    /^(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp|sctp))?$/.exec(value) ?? [];
  requireOne(name, value, first !== '');
  return (port, protocol) => protocol === wanted && port >= Number(first) && port <= Number(last);
}

function requireOne(name: string, value: string, isValid: boolean): string {
  if (!isValid) {
    throw new SkeinError('invalid', 'bad-filter', `invalid filter '${name}=${value}'`);
  }
  return value;
}

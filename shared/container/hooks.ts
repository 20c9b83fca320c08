// Commands that the node runs in a task's container after its start and before its stop. They stand in container labels as
// JSON, because the docker command drops fields that it does not know. Pure.
import { type Hook, POST_START_LABEL, PRE_STOP_LABEL } from '../api/compose_keys.ts';
import { type ContainerSpec, DEFAULT_STOP_GRACE_MS } from '../model/container.ts';
import type { Labels } from '../model/meta.ts';

export const HOOK_LABELS = [POST_START_LABEL, PRE_STOP_LABEL] as const;
export type HookLabel = (typeof HOOK_LABELS)[number];

/** Files have one or two. */
const MAX_HOOKS = 32;
/** A short grace period is meant for the program, and must not cut its hooks. */
const LEAST_PRE_STOP_MS = 30_000;

const isText = (value: unknown) => typeof value === 'string' && !value.includes('\0');
const isTexts = (value: unknown) => Array.isArray(value) && value.every(isText);
const FIELDS: ReadonlyMap<string, (value: unknown) => boolean> = new Map([
  ['command', isTexts],
  ['env', isTexts],
  ['user', isText],
  ['dir', (value: unknown) => isText(value) && String(value).startsWith('/')],
  ['privileged', (value: unknown) => typeof value === 'boolean'],
]);

function isHook(value: unknown): value is Hook {
  const fields = Object(value);
  return (
    Object.entries(fields).every(([name, field]) => FIELDS.get(name)?.(field)) && Boolean(fields.command?.[0])
  );
}

/** Undefined when the text is malformed. */
function read(text = '[]'): readonly Hook[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) && list.length <= MAX_HOOKS && list.every(isHook) ? list : undefined;
  } catch {
    return undefined;
  }
}

/** A malformed label gives none. Pass only the labels of the spec, never those of an image. */
export function hooksOf(labels: Labels, key: HookLabel): readonly Hook[] {
  return key in labels ? (read(labels[key]) ?? []) : [];
}

export function hookProblems(labels: Labels): readonly string[] {
  return HOOK_LABELS.filter((key) => read(labels[key]) === undefined).map(
    (key) =>
      `invalid hooks (label ${key}): write a JSON list of up to ${MAX_HOOKS} such as {"command":["ls"],"env":["A=1"],"user":"root","dir":"/tmp","privileged":false}`,
  );
}

/** The time for all hooks before a stop. The grace period begins after them. */
export function preStopLimitMs({ labels, stopGracePeriodMs = DEFAULT_STOP_GRACE_MS }: ContainerSpec): number {
  return PRE_STOP_LABEL in labels ? Math.max(LEAST_PRE_STOP_MS, stopGracePeriodMs) : 0;
}

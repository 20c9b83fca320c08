// The readiness check of a service's containers. It gates traffic and never restarts a task. It stands in container labels,
// because the docker command drops fields that it does not know. Pure.
import type { Healthcheck } from '../model/container.ts';
import { wholeDurationMs } from '../formats/duration.ts';
import type { Labels } from '../model/meta.ts';

const COMMAND = 'skein.ready';
const DURATION = { read: wholeDurationMs, form: 'a duration from 1ms to 24h', most: 86_400_000 };
const OPTIONS = {
  // Shorter than a health check's times, because requests fail until the check does.
  interval: { ...DURATION, usual: 5_000 },
  timeout: { ...DURATION, usual: 5_000 },
  retries: { read: Number, form: 'a number from 1 to 1000', most: 1_000, usual: 3 },
};

type Option = keyof typeof OPTIONS;

function isOption(name: string): name is Option {
  return Object.hasOwn(OPTIONS, name);
}

/** Undefined when the label is absent or malformed. */
function read(labels: Labels, name: Option): number | undefined {
  const value = OPTIONS[name].read(labels[`${COMMAND}.${name}`] ?? '') ?? 0;
  return Number.isInteger(value) && value >= 1 && value <= OPTIONS[name].most ? value : undefined;
}

/** A JSON list runs without a shell, as in a Dockerfile. Undefined when it is malformed. */
function testOf(line: string): readonly string[] | undefined {
  // A space follows the shell's own `[`, and it has no commas between quoted words.
  if (!/^\[(?:"|\s*"[^"]*"\s*,)/.test(line)) {
    return ['CMD-SHELL', line];
  }
  try {
    const words: readonly unknown[] = JSON.parse(line);
    return words.every((word) => typeof word === 'string') ? ['CMD', ...words] : undefined;
  } catch {
    return undefined;
  }
}

export function isReadinessLabel(key: string): boolean {
  return key === COMMAND || key.startsWith(`${COMMAND}.`);
}

/** Undefined without a check. */
export function readinessOf(labels: Labels): Healthcheck | undefined {
  const test = labels[COMMAND] ? testOf(labels[COMMAND]) : undefined;
  const value = (name: Option) => read(labels, name) ?? OPTIONS[name].usual;
  return (
    test && {
      test,
      intervalMs: value('interval'),
      timeoutMs: value('timeout'),
      retries: value('retries'),
      startPeriodMs: 0,
      startIntervalMs: 0,
    }
  );
}

export function readinessProblems(labels: Labels): readonly string[] {
  return Object.keys(labels)
    .filter(isReadinessLabel)
    .flatMap((key) => problemOf(labels, key) ?? []);
}

function problemOf(labels: Labels, key: string): string | undefined {
  const line = labels[COMMAND] ?? '';
  if (key === COMMAND) {
    return testOf(line)
      ? undefined
      : `invalid ready-cmd (label ${key}): write a shell line or a JSON list of texts`;
  }
  const name = key.slice(COMMAND.length + 1);
  if (!isOption(name)) {
    return `unknown label ${key}: the options are ${Object.keys(OPTIONS).join(', ')}`;
  }
  if (read(labels, name) === undefined) {
    return `invalid ready-${name} (label ${key}): write ${OPTIONS[name].form}`;
  }
  return line === '' ? `ready-${name} needs ready-cmd (label ${COMMAND})` : undefined;
}

// The details that `logs --details` shows with each line, as the options of the log driver choose them (`labels`, `env`,
// `tag` …). Pure.
import { patternTest } from '../../../shared/pattern_match.ts';
import {
  DEFAULT_LOG_DRIVER,
  isServerDriver,
  storedLogDriverMistake,
} from '../../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../../shared/model/cluster.ts';
import { fillLogTag, type LogTagData } from '../../../shared/logging/log_tag.ts';
import { TemplateError } from '../../../shared/formats/template/template_error.ts';
import { compilePattern, TOO_LARGE } from '../../../shared/formats/user_pattern.ts';
import { badSpec } from '../errors.ts';

/** A container as clients see it. */
export interface LogSubject {
  readonly labels: Readonly<Record<string, string>>;
  /** `NAME=value` each. */
  readonly env: readonly string[];
  readonly command?: readonly string[];
  readonly tag: LogTagData;
}

/** `key=value,…`, sorted and escaped as in Docker. Empty if the options choose nothing. */
export function logDetails(driver: LogDriver | undefined, subject: LogSubject): string {
  const { name = '', options = {} } = driver ?? {};
  // Releases before 1.0.0 stored specs without checking these options.
  if (
    ((name || DEFAULT_LOG_DRIVER) !== DEFAULT_LOG_DRIVER && !isServerDriver(name)) ||
    storedLogDriverMistake({ name, options }) !== undefined
  ) {
    return '';
  }
  const { tag = '' } = options;
  const details = {
    ...logAttributes(options, subject),
    ...(tag !== '' && { tag: logTag(tag, options, subject) }),
  };
  return joinDetails(Object.entries(details));
}

/** The labels and variables that the options choose. */
export function logAttributes(
  options: LogDriver['options'],
  subject: LogSubject,
): Readonly<Record<string, string>> {
  const env = Object.fromEntries(
    subject.env.filter((line) => line.includes('=')).map((line) => cut(line, line.indexOf('='))),
  );
  return {
    ...chosen(subject.labels, options['labels'], options['labels-regex']),
    ...chosen(env, options['env'], options['env-regex']),
  };
}

export function joinDetails(details: readonly (readonly [string, string])[]): string {
  return [...details]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map((pair) => pair.map(escaped).join('='))
    .join(',');
}

function chosen(
  values: Readonly<Record<string, string>>,
  names = '',
  pattern = '',
): Readonly<Record<string, string>> {
  const wanted = new Set(names.split(','));
  // A stored service may have a pattern that is too large today. It matches nothing, and the task still starts.
  const isUsable = pattern !== '' && compilePattern(pattern) !== TOO_LARGE;
  const matches = isUsable ? patternTest(pattern) : undefined;
  return Object.fromEntries(Object.entries(values).filter(([key]) => wanted.has(key) || matches?.(key)));
}

/** @throws SkeinError `bad-container-spec` */
export function logTag(template: string, options: LogDriver['options'], subject: LogSubject): string {
  try {
    return fillLogTag(template, subject.tag, {
      ...subject,
      options,
      attributes: logAttributes(options, subject),
    });
  } catch (error) {
    throw error instanceof TemplateError
      ? badSpec(`invalid log opt tag=${template}: ${error.message}`)
      : error;
  }
}

/** Like url.QueryEscape in Go. */
function escaped(text: string): string {
  return encodeURIComponent(text)
    .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll('%20', '+');
}

function cut(text: string, at: number): readonly [string, string] {
  return [text.slice(0, at), text.slice(at + 1)];
}

// The template of `--log-opt tag`: its fields and functions, as in Docker. Pure.
import { type Shape, templateMistake } from '../formats/template/check.ts';
import { evaluate } from '../formats/template/evaluate.ts';
import { type Functions, GO_FUNCTIONS, numberOf, textOf } from '../formats/template/functions.ts';
import { parseTemplate } from '../formats/template/parser.ts';
import { TemplateError } from '../formats/template/template_error.ts';

const BASIC_FIELDS = [
  'ID',
  'FullID',
  'Name',
  'Command',
  'Hostname',
  'DaemonName',
  'ImageID',
  'ImageFullID',
  'ImageName',
] as const;
const BASIC: Readonly<Record<string, Shape>> = Object.fromEntries(BASIC_FIELDS.map((name) => [name, 'text']));
const FIELDS: Readonly<Record<string, Shape>> = {
  ...BASIC,
  ContainerID: 'text',
  ContainerName: 'text',
  ContainerImageID: 'text',
  ContainerImageName: 'text',
  ContainerLabels: { kind: 'map', values: 'text' },
};
const FUNCTIONS: Functions = {
  ...GO_FUNCTIONS,
  json: (value) => JSON.stringify(value),
  lower: (text) => textOf(text).toLowerCase(),
  upper: (text) => textOf(text).toUpperCase(),
  split: (text, separator) => textOf(text).split(textOf(separator)),
  join: (texts, separator) => [texts].flat().map(textOf).join(textOf(separator)),
  truncate: (text, length) => textOf(text).slice(0, numberOf(length)),
};
const DETAIL_FIELDS: typeof FIELDS = {
  ...FIELDS,
  ContainerEntrypoint: 'text',
  ContainerArgs: 'unknown',
  ContainerEnv: 'unknown',
  Config: { kind: 'map', values: 'text' },
  ExtraAttributes: { kind: 'map', values: 'text' },
};
const DETAIL_FUNCTIONS: Functions = {
  ...FUNCTIONS,
  title: (text) => textOf(text).replace(/\b[a-z]/g, (letter) => letter.toUpperCase()),
};
/** Characters that filling a tag may handle. */
const MAX_FILLED_LENGTH = 1024 * 1024;

export type LogTagData = Readonly<Record<(typeof BASIC_FIELDS)[number], string>>;

interface LogTagDetails {
  readonly labels: Readonly<Record<string, string>>;
  readonly env: readonly string[];
  readonly command?: readonly string[];
  /** Of the log driver. */
  readonly options: Readonly<Record<string, string>>;
  /** The labels and variables that the options choose. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** @throws TemplateError */
export function fillLogTag(
  template: string,
  data: LogTagData,
  { labels, env, command = [], options, attributes }: LogTagDetails,
): string {
  const all = {
    ...data,
    ContainerID: data.FullID,
    ContainerName: `/${data.Name}`,
    ContainerImageID: data.ImageFullID,
    ContainerImageName: data.ImageName,
    ContainerLabels: labels,
    ContainerEntrypoint: command[0] ?? '',
    ContainerArgs: command.slice(1),
    ContainerEnv: env,
    Config: options,
    ExtraAttributes: () => attributes,
  };
  return evaluate(parseTemplate(template), all, DETAIL_FUNCTIONS, undefined, MAX_FILLED_LENGTH);
}

export function logTagMistake(template: string): string | undefined {
  return mistakeWith(template, DETAIL_FIELDS, DETAIL_FUNCTIONS);
}

/** Whether only nodes with the feature `log-tag-details` can fill it. */
export function hasLogTagDetails(template: string): boolean {
  return mistakeWith(template, FIELDS, FUNCTIONS) !== undefined && logTagMistake(template) === undefined;
}

/** Whether a node without the feature `log-drivers` can fill it. */
export function isBasicLogTag(template: string): boolean {
  return mistakeWith(template, BASIC, GO_FUNCTIONS) === undefined;
}

function mistakeWith(template: string, fields: typeof FIELDS, functions: Functions): string | undefined {
  try {
    const names = new Set([...Object.keys(functions), 'and', 'or']);
    const mistake = templateMistake(parseTemplate(template), { kind: 'fields', fields }, names);
    return mistake && `${mistake}. Known are .${Object.keys(fields).join(', .')}`;
  } catch (error) {
    if (error instanceof TemplateError) {
      return error.message;
    }
    throw error;
  }
}

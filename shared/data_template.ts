// Secrets and configs that are templates (`--template-driver golang`), as in Swarm. The managers check a template when it is
// created, and the agent fills it for each task. No message quotes a secret. Pure.
import { isUtf8 } from 'node:buffer';
import { SkeinError } from './errors.ts';
import { SPEC_FUNCTIONS, specTemplateMistake } from './spec_template.ts';
import { evaluate } from './formats/template/evaluate.ts';
import { type Functions, textOf } from './formats/template/functions.ts';
import { parseTemplate } from './formats/template/parser.ts';
import { TemplateError } from './formats/template/template_error.ts';

export const TEMPLATE_DRIVER = 'golang';
/** Characters between all `{{` and `}}`. The leader parses this much within its share of the event loop. */
const MAX_ACTIONS_LENGTH = 32 * 1024;
/** Characters that filling may produce: several configs of the largest size. */
const MAX_FILLED_LENGTH = 8 * 1024 * 1024;
/** A byte of binary data stands in a text as this plus its value. No UTF-8 text has such a character. */
const BYTE_BASE = 0xdc00;

type Kind = 'secret' | 'config';

/** What a template may use of its task. */
export interface TemplateSources extends Readonly<Record<Kind, ReadonlyMap<string, Uint8Array>>> {
  /** `.Service`, `.Node` and `.Task`. */
  readonly fields: unknown;
  /** `NAME=value` each. */
  readonly env: readonly string[];
}

/** Undefined when the template is valid. */
export function dataTemplateMistake(kind: Kind, data: Uint8Array): string | undefined {
  const text = toText(data);
  if (text.includes('{\0{')) {
    return 'the file is UTF-16: save it as UTF-8';
  }
  if (text.length - text.replace(/\{\{.*?(?:\}\}|$)/gs, '').length > MAX_ACTIONS_LENGTH) {
    return `its placeholders have more than ${MAX_ACTIONS_LENGTH} characters together, or one is not closed`;
  }
  const mistake = specTemplateMistake(text, ['env', 'secret', 'config']);
  return mistake !== undefined && kind === 'secret'
    ? 'a placeholder is wrong. To see which, create a config from the template without its secret parts'
    : mistake;
}

/** As in Swarm, `secret` and `config` take the target of a file, and insert its data unfilled. @throws SkeinError `bad-template` */
export function fillDataTemplate(
  kind: Kind,
  { name, data }: { readonly name: string; readonly data: Uint8Array },
  sources: TemplateSources,
): Uint8Array {
  let isSecret = kind === 'secret';
  const failure = (reason: string): SkeinError =>
    new SkeinError('invalid', 'bad-template', `invalid template in ${kind} ${name}: ${reason}`);
  const insert = (from: Kind, target: string): string => {
    const found = sources[from].get(target);
    if (found === undefined) {
      const known = [...sources[from].keys()].join(', ') || 'none';
      throw failure(`${from} target ${isSecret ? '' : `${target} `}not found: the service has ${known}`);
    }
    isSecret ||= from === 'secret';
    return toText(found);
  };
  const functions: Functions = {
    ...SPEC_FUNCTIONS,
    secret: (target) => insert('secret', textOf(target)),
    config: (target) => insert('config', textOf(target)),
    env: (variable) => {
      const begin = `${textOf(variable)}=`;
      return sources.env.findLast((line) => line.startsWith(begin))?.slice(begin.length) ?? '';
    },
  };
  try {
    return toBytes(evaluate(parseTemplate(toText(data)), sources.fields, functions, '', MAX_FILLED_LENGTH));
  } catch (error) {
    // URIError: `urlquery` of binary data.
    if (error instanceof TemplateError || error instanceof URIError) {
      throw failure(
        isSecret ? 'it cannot be filled. The reason is hidden, because it may quote a secret' : error.message,
      );
    }
    throw error;
  }
}

function toText(data: Uint8Array): string {
  return isUtf8(data)
    ? Buffer.from(data).toString()
    : Buffer.from(
        new Uint16Array(data).map((byte) => (byte < 0x80 ? byte : BYTE_BASE + byte)).buffer,
      ).toString('utf16le');
}

function toBytes(text: string): Uint8Array {
  // Every second piece is binary data. latin1 keeps the low byte of each character.
  const pieces = text.split(/([\udc80-\udcff][\p{ASCII}\udc80-\udcff]{0,4096})/u);
  return Buffer.concat(pieces.map((piece, at) => Buffer.from(piece, at % 2 === 0 ? 'utf8' : 'latin1')));
}

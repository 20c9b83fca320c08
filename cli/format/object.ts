// Prints an object for --format: as a line of JSON, or through a template. Without the flag each command prints its own
// text.
import type { Output } from '../context.ts';
import { text } from '../flags/flag.ts';
import { compile } from '../template/template.ts';
import { writeFormatted } from './controls.ts';

const MEANING = 'Format output using a custom template: json or TEMPLATE';

/** The flag of commands that answer with one object, or with one after the other. */
export const OBJECT_FORMAT = text(MEANING);
export const SHORT_OBJECT_FORMAT = text(MEANING, 'f');

/** A function that prints objects in this format, one a line. */
export function objectPrinter(out: Output, format: string): (value: unknown) => void {
  const template = compile(format === 'json' || format === '' ? '{{json .}}' : format);
  return (value) => {
    writeFormatted(out, format, `${template.run(value)}\n`);
  };
}

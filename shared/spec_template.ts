// The placeholders in a service's container spec (`{{.Task.Slot}}`), as in Swarm: which texts may have them, and which
// fields exist. The managers check them when the spec arrives, and the agents fill them. Pure.
import type { ContainerSpec, Mount } from './model/container.ts';
import { type Shape, templateMistake } from './formats/template/check.ts';
import { type Functions, GO_FUNCTIONS, textOf } from './formats/template/functions.ts';
import { parseTemplate } from './formats/template/parser.ts';
import { TemplateError } from './formats/template/template_error.ts';

/** Swarm adds one function to Go's, with the separator first. */
export const SPEC_FUNCTIONS: Functions = {
  ...GO_FUNCTIONS,
  join: (separator, ...texts) => texts.map(textOf).join(textOf(separator)),
};
const FUNCTION_NAMES: ReadonlySet<string> = new Set([...Object.keys(SPEC_FUNCTIONS), 'and', 'or']);

const fields = (named: Readonly<Record<string, Shape>>): Shape => ({ kind: 'fields', fields: named });

/** The data that the agent has when it makes the container. */
const SPEC_DATA: Shape = fields({
  Service: fields({ ID: 'text', Name: 'text', Labels: { kind: 'map', values: 'text' } }),
  Node: fields({ ID: 'text', Hostname: 'text', Platform: fields({ Architecture: 'text', OS: 'text' }) }),
  Task: fields({ ID: 'text', Name: 'text', Slot: 'text' }),
});
const KNOWN =
  '.Service.ID, .Service.Name, .Service.Labels, .Node.ID, .Node.Hostname, .Node.Platform.OS, .Node.Platform.Architecture, .Task.ID, .Task.Name, .Task.Slot';

/** Gives the text for a place in the spec; `place` is the name that the user knows. */
export type Expand = (text: string, place: string) => string;

/** The spec with every text replaced that may hold placeholders. */
export function expandTemplates(spec: ContainerSpec, expand: Expand): ContainerSpec {
  return {
    ...spec,
    ...(spec.hostname === undefined ? {} : { hostname: expand(spec.hostname, 'the hostname') }),
    env: spec.env.map((variable) => expandVariable(variable, expand)),
    mounts: spec.mounts.map((mount) => expandMount(mount, expand)),
  };
}

/** The name of a variable is never a template. */
function expandVariable(variable: string, expand: Expand): string {
  const equals = variable.indexOf('=');
  if (equals === -1) {
    return variable;
  }
  const name = variable.slice(0, equals);
  return `${name}=${expand(variable.slice(equals + 1), `environment variable ${name}`)}`;
}

function expandMount(mount: Mount, expand: Expand): Mount {
  const place = `of the mount at ${mount.target}`;
  const expandAll = (texts: Readonly<Record<string, string>>, what: string): Record<string, string> =>
    Object.fromEntries(
      Object.entries(texts).map(([name, text]) => [name, expand(text, `${what} ${name} ${place}`)]),
    );
  const { volume } = mount;
  return {
    ...mount,
    source: expand(mount.source, `the source ${place}`),
    target: expand(mount.target, `the target ${place}`),
    ...(volume !== undefined && {
      volume: {
        ...volume,
        labels: expandAll(volume.labels, 'volume label'),
        ...(volume.driver !== undefined && {
          driver: { ...volume.driver, options: expandAll(volume.driver.options, 'volume option') },
        }),
      },
    }),
  };
}

/** Says what is wrong with a text's placeholders, and which fields exist; undefined when the text is valid. */
export function specTemplateMistake(text: string, moreFunctions: readonly string[] = []): string | undefined {
  if (!text.includes('{{')) {
    return undefined;
  }
  try {
    const mistake = templateMistake(
      parseTemplate(text),
      SPEC_DATA,
      new Set([...FUNCTION_NAMES, ...moreFunctions]),
    );
    return mistake === undefined ? undefined : `${mistake}. Known are ${KNOWN}`;
  } catch (error) {
    if (error instanceof TemplateError) {
      return error.message;
    }
    throw error;
  }
}

// Prints a project as a compose file that loads to the same project.
import { Document, visit } from 'yaml';
import { escaped } from '../../format/controls.ts';
import { scalarOf } from './text/yaml_scalar.ts';

export type ProjectFormat = 'yaml' | 'json';

const SECTIONS = ['version', 'name', 'services', 'networks', 'volumes', 'secrets', 'configs', 'models'];

/** @param keepsVariables a `$` still begins a variable, and needs no escape */
export function printProject(project: unknown, format: ProjectFormat, keepsVariables = false): string {
  const printed = (value: unknown, path: readonly string[]): unknown => {
    if (typeof value === 'string') {
      return keepsVariables ? value : value.split('$').join('$$');
    }
    if (Array.isArray(value)) {
      return value.map((item) => printed(item, path));
    }
    if (value === null || typeof value !== 'object') {
      return value;
    }
    // As in Compose, only JSON says that a service has no command.
    const hidesNull = format === 'yaml' && path.length === 2 && path[0] === 'services';
    const rank = (key: string) =>
      path.length === 0 && SECTIONS.includes(key) ? `${SECTIONS.indexOf(key)}` : key;
    return Object.fromEntries(
      Object.entries(value)
        .filter(([, child]) => child !== null || !hidesNull)
        .sort(([a], [b]) => (rank(a) < rank(b) ? -1 : 1))
        .map(([key, child]) => [key, printed(child, [...path, key])]),
    );
  };
  const file = printed(project, []);
  return format === 'json' ? `${JSON.stringify(file)}\n` : yamlOf(file);
}

function yamlOf(file: unknown): string {
  const document = new Document(file, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      // Compose reads more texts as numbers than YAML does. The command's escapes for terminals only work in double quotes.
      const { value } = node;
      if (typeof value === 'string' && (scalarOf(value) !== value || escaped(value) !== value)) {
        node.type = 'QUOTE_DOUBLE';
      }
    },
  });
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true });
}

// Makes the tree of one YAML document: it copies what aliases share, and replaces the variables in values.
import { checkDepth } from './tally.ts';
import { interpolate } from './text/interpolate.ts';
import { keyBelow, type YamlValue } from './text/yaml_file.ts';
import type { Scope, Tree } from './tree.ts';

export function expand(yaml: YamlValue, file: string, scope: Scope, key = '', depth = 0): Tree {
  const { value, line, tag } = yaml;
  const template = typeof value === 'string' && value.includes('$') ? value : undefined;
  const origin = { file, line, key, scope, written: yaml.written ?? template };
  checkDepth(origin, depth);
  scope.tally.count(origin, 1, typeof value === 'string' ? value.length : 0);
  if (tag === '!reset') {
    return { value: null, origin, tag };
  }
  if (Array.isArray(value)) {
    const items = value.map((item, index) => expand(item, file, scope, `${key}[${index}]`, depth + 1));
    return { value: items.filter((item) => item.tag !== '!reset'), origin, tag };
  }
  if (value instanceof Map) {
    const entries = new Map<string, Tree>();
    for (const [name, child] of value) {
      scope.tally.count(origin, 0, name.length);
      entries.set(name, expand(child, file, scope, keyBelow(key, name), depth + 1));
    }
    return { value: entries, origin, tag };
  }
  const isFinal = template === undefined || scope.keepsVariables;
  return { value: isFinal ? value : interpolate(template, origin, scope), origin, tag };
}

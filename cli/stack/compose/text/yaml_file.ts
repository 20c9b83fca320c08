// Turns the documents of a YAML file into values with their lines. It resolves aliases and `<<`. An alias shares the value of
// its anchor, so nothing grows here.
import { isAlias, isMap, isScalar, isSeq, type ParsedNode, type YAMLMap } from 'yaml';
import { ComposeError, type Place } from '../errors.ts';
import { checkDepth, type Tally } from '../tally.ts';
import type { MergeTag, Scalar } from '../tree.ts';
import type { TextFile } from './env_file.ts';
import { scalarOf } from './yaml_scalar.ts';
import { NO_BREAK_SPACES, parseSyntax, type Syntax } from './yaml_syntax.ts';

export interface YamlValue {
  readonly value: Scalar | YamlValue[] | Map<string, YamlValue>;
  /** In a mapping, the line of its key. */
  readonly line: number;
  readonly tag?: MergeTag | undefined;
  /** How a number is spelled. */
  readonly written?: string | undefined;
}

const STANDARD_TAG = /^tag:yaml\.org,2002:(?:str|int|float|bool|null|map|seq)$/;

/** The documents that are not empty. */
export function readYaml(file: TextFile, tally: Tally): readonly YamlValue[] {
  const syntax = parseSyntax(file);
  const reader = new Reader(file.name, syntax, tally);
  return syntax.documents
    .map(({ contents }) => reader.read(contents, '', 0))
    .filter(({ value }) => value !== null);
}

export function keyBelow(parent: string, key: string): string {
  return parent === '' ? key : `${parent}.${key}`;
}

class Reader {
  private readonly file: string;
  private readonly syntax: Syntax;
  private readonly tally: Tally;
  private readonly anchors = new Map<string, YamlValue | 'open'>();

  constructor(file: string, syntax: Syntax, tally: Tally) {
    this.file = file;
    this.syntax = syntax;
    this.tally = tally;
  }

  read(node: ParsedNode | null, key: string, depth: number): YamlValue {
    const place = { file: this.file, line: this.syntax.lineOf(node?.range?.[0] ?? 0), key };
    checkDepth(place, depth);
    if (node === null) {
      return { value: null, line: place.line };
    }
    if (isAlias(node)) {
      return this.anchored(node.source, place);
    }
    const tag = node.tag === '!reset' || node.tag === '!override' ? node.tag : undefined;
    if (node.tag !== tag && !STANDARD_TAG.test(node.tag ?? '')) {
      throw new ComposeError(
        place,
        'unknown tag. Write !reset or !override, or put a text that begins with ! in quotes',
      );
    }
    if (node.anchor !== undefined) {
      this.anchors.set(node.anchor, 'open');
    }
    const value = this.contentOf(node, key, depth);
    const written = typeof value === 'number' && isScalar(node) ? node.source : undefined;
    const result: YamlValue = { value, line: place.line, tag, written };
    if (node.anchor !== undefined) {
      this.anchors.set(node.anchor, result);
    }
    return result;
  }

  private anchored(name: string, place: Place): YamlValue {
    const found = this.anchors.get(name);
    if (found === undefined) {
      throw new ComposeError(
        place,
        'this alias has no anchor above it. Put a text that begins with * in quotes',
      );
    }
    if (found === 'open') {
      throw new ComposeError(place, 'this alias is inside its own anchor, which makes a circle');
    }
    return found;
  }

  private contentOf(node: ParsedNode, key: string, depth: number): YamlValue['value'] {
    if (isMap(node)) {
      return this.mapping(node, key, depth);
    }
    if (isSeq(node)) {
      return node.items.map((item, index) => this.read(item, `${key}[${index}]`, depth + 1));
    }
    const isPlain = isScalar(node) && node.type === 'PLAIN' && !node.tag?.endsWith(':str');
    return isPlain ? scalarOf(node.source) : node.source;
  }

  private mapping(node: YAMLMap.Parsed, parent: string, depth: number): Map<string, YamlValue> {
    const entries = new Map<string, YamlValue>();
    const inherited: (readonly [YamlValue, Place])[] = [];
    for (const pair of node.items) {
      const { value, written, line } = this.read(pair.key, parent, depth + 1);
      if (typeof value === 'object') {
        const place = { file: this.file, line, key: parent };
        throw new ComposeError(place, 'a key must be text. Put a value that begins with { in quotes');
      }
      const name = written ?? String(value);
      const place = { file: this.file, line, key: keyBelow(parent, name) };
      if (name.startsWith('\u00a0')) {
        throw new ComposeError(place, NO_BREAK_SPACES);
      }
      const child = this.read(pair.value, place.key, depth + 1);
      if (entries.has(name)) {
        throw new ComposeError(
          place,
          `this key is already in line ${entries.get(name)?.line}. Keep one of them`,
        );
      }
      if (name === '<<') {
        inherited.push([child, place]);
      } else {
        entries.set(name, { ...child, line });
      }
    }
    for (const [source, place] of inherited) {
      this.inherit(entries, source, place);
    }
    return entries;
  }

  /** A mapping's own keys win, and then those of the first source. */
  private inherit(entries: Map<string, YamlValue>, source: YamlValue, place: Place): void {
    for (const { value } of Array.isArray(source.value) ? source.value : [source]) {
      if (!(value instanceof Map)) {
        throw new ComposeError(place, 'must be a mapping or a list of mappings');
      }
      this.tally.count(place, value.size);
      for (const [name, child] of value) {
        entries.set(name, entries.get(name) ?? child);
      }
    }
  }
}

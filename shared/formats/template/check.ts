// Finds mistakes in a template before there is data for it: fields, functions and variables that do not exist. It looks at
// every branch once, so the work grows with the template alone.
import type { Operand, Part, Pipe } from './parser.ts';

/** The type of a value in the data. `unknown` is the result of a function, which may be anything. */
export type Shape =
  | 'text'
  | 'unknown'
  | { readonly kind: 'map'; readonly values: Shape }
  | { readonly kind: 'fields'; readonly fields: Readonly<Record<string, Shape>> };

type Scope = ReadonlyMap<string, Shape>;

/** The first mistake, such as `there is no .Node.hostname`; undefined when the template fits. */
export function templateMistake(
  parts: readonly Part[],
  data: Shape,
  functions: ReadonlySet<string>,
): string | undefined {
  try {
    new Check(functions).block(parts, data, new Map([['$', data]]));
    return undefined;
  } catch (error) {
    if (error instanceof Mistake) {
      return error.message;
    }
    throw error;
  }
}

/** Ends the walk at the first mistake. */
class Mistake extends Error {}

class Check {
  private readonly functions: ReadonlySet<string>;

  constructor(functions: ReadonlySet<string>) {
    this.functions = functions;
  }

  block(parts: readonly Part[], dot: Shape, outer: Scope): void {
    const scope = new Map(outer);
    for (const part of parts) {
      if (part.kind === 'text') {
        continue;
      }
      const found = this.pipe(part.pipe, dot, scope);
      if (part.kind === 'action') {
        declare(scope, part.pipe.variables, [found]);
        continue;
      }
      const inner = new Map(scope);
      const item = part.kind === 'range' ? itemOf(found) : found;
      const declared: readonly Shape[] =
        part.kind === 'range' && part.pipe.variables.length > 1 ? ['text', item] : [item];
      declare(inner, part.pipe.variables, declared);
      this.block(part.body, part.kind === 'if' ? dot : item, inner);
      this.block(part.otherwise, dot, inner);
    }
  }

  private pipe(pipe: Pipe, dot: Shape, scope: Scope): Shape {
    let last: Shape = 'unknown';
    for (const words of pipe.commands) {
      const shapes = words.map((operand) => this.operand(operand, dot, scope));
      last = shapes[0] ?? 'unknown';
    }
    return last;
  }

  private operand(operand: Operand, dot: Shape, scope: Scope): Shape {
    switch (operand.kind) {
      case 'value':
        return typeof operand.value === 'string' ? 'text' : 'unknown';
      case 'function':
        if (!this.functions.has(operand.name)) {
          throw new Mistake(`there is no function ${operand.name}`);
        }
        return 'unknown';
      case 'variable': {
        const known = scope.get(operand.name);
        if (known === undefined) {
          throw new Mistake(`there is no variable ${operand.name}`);
        }
        return fieldOf(known, operand.fields);
      }
      case 'dot':
        return fieldOf(dot, operand.fields);
      case 'pipe':
        return fieldOf(this.pipe(operand.pipe, dot, scope), operand.fields);
    }
  }
}

function fieldOf(from: Shape, names: readonly string[]): Shape {
  let shape = from;
  for (const name of names) {
    const next: Shape | undefined =
      shape === 'unknown'
        ? 'unknown'
        : shape === 'text'
          ? undefined
          : shape.kind === 'map'
            ? shape.values
            : Object.hasOwn(shape.fields, name)
              ? shape.fields[name]
              : undefined;
    if (next === undefined) {
      throw new Mistake(`there is no .${names.join('.')}`);
    }
    shape = next;
  }
  return shape;
}

function itemOf(shape: Shape): Shape {
  if (shape === 'unknown') {
    return shape;
  }
  if (shape === 'text' || shape.kind === 'fields') {
    throw new Mistake('range needs a list or a map');
  }
  return shape.values;
}

function declare(scope: Map<string, Shape>, names: readonly string[], shapes: readonly Shape[]): void {
  names.forEach((name, index) => {
    scope.set(name, shapes[index] ?? 'unknown');
  });
}

// Shapes say which fields of an answer a role sees of other stacks' objects. They are allow lists: a field that no shape
// names is left out. Pure.
import { HIDDEN, HIDDEN_LABEL } from '../../../../shared/api/access.ts';

/** Returns what is shown of a JSON value. */
export type Shape = (value: unknown) => unknown;

type Json = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * For an object, or for each object of a list.
 * @param shown names with spaces between them. These fields are shown with all that is in them
 * @param parts fields that are shown in part
 */
export function fields(shown: string, parts: Readonly<Record<string, Shape>> = {}): Shape {
  const whole: Shape = (value) => value;
  const shapes = new Map([
    ...(shown.match(/\S+/g) ?? []).map((name) => [name, whole] as const),
    ...Object.entries(parts),
  ]);
  const shape: Shape = (value) => {
    if (Array.isArray(value)) {
      return value.map(shape);
    }
    if (!isObject(value)) {
      return null;
    }
    const result: Record<string, unknown> = {};
    for (const name of Object.keys(value)) {
      const inner = value[name] === undefined ? undefined : shapes.get(name);
      if (inner !== undefined) {
        result[name] = inner(value[name]);
      }
    }
    return result;
  };
  return shape;
}

/** For an object whose keys are names. */
export function eachValue(shape: Shape): Shape {
  return (value) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).map(([key, one]) => [key, shape(one)])) : null;
}

/** Says that there is something. The type stays, because typed clients read the answer. */
export const masked: Shape = (value) => {
  if (Array.isArray(value)) {
    return value.length === 0 ? [] : [HIDDEN];
  }
  if (isObject(value)) {
    return Object.keys(value).length === 0 ? {} : { [HIDDEN]: HIDDEN };
  }
  return value === '' || value === null ? value : HIDDEN;
};

/** Like `masked`, for a text in base64. */
export const maskedBytes: Shape = () => Buffer.from(HIDDEN).toString('base64');

/** For a map of texts. `HIDDEN_LABEL` stands for the entries that are left out. */
export function entries(isShown: (key: string) => boolean): Shape {
  return (value) => {
    if (!isObject(value)) {
      return null;
    }
    const all = Object.entries(value);
    const shown = all.filter(([key]) => isShown(key));
    return Object.fromEntries(shown.length === all.length ? shown : [...shown, [HIDDEN_LABEL, HIDDEN]]);
  };
}

/** For a spec that a client may send back. The label makes the daemon refuse it then. */
export function marked(spec: Shape): Shape {
  return (value) => {
    const shown = spec(value);
    return isObject(shown)
      ? { ...shown, Labels: { ...Object(shown['Labels']), [HIDDEN_LABEL]: HIDDEN } }
      : shown;
  };
}

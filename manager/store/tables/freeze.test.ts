// What the store keeps of an object: all of it, frozen, and in the hidden classes of its equals.
import { setFlagsFromString } from 'node:v8';
import { expect, it } from 'vitest';
import { FEATURE_PLUGINS } from '../../../shared/model/features.ts';
import { messages } from '../../../shared/wire/messages.ts';
import { decodeNodeDescription, encodeNodeDescription } from '../../../shared/wire/objects/node.ts';
import { bytesCodec } from '../../../shared/wire/schema.ts';
import { description } from '../../../test/support/dispatcher_agent.ts';
import { node } from '../../../test/support/objects.ts';
import { withMeta } from './freeze.ts';

const META = { version: 1, createdAt: 0, updatedAt: 0 };

function labelled(labels: Readonly<Record<string, string>>) {
  const made = node({ id: 'n1' });
  return withMeta({ ...made, spec: { ...made.spec, labels } }, META);
}

it.each(['zone', '__proto__', 'constructor'])('a label named %s is kept and frozen', (name) => {
  const { labels } = labelled(Object.fromEntries([[name, 'a']])).spec;
  expect(Object.entries(labels)).toEqual([[name, 'a']]);
  expect(Object.isFrozen(labels)).toBe(true);
});

it('a changed object shares its unchanged parts with the earlier one', () => {
  const stored = labelled({});
  expect(withMeta({ ...stored, overlayIndex: 7 }, META).spec).toBe(stored.spec);
});

it('nodes that report the same plugins share one list', () => {
  const codec = bytesCodec(messages.message('NodeDescription'), encodeNodeDescription, decodeNodeDescription);
  const bytes = codec.encode({ ...description, engine: { ...description.engine, plugins: FEATURE_PLUGINS } });
  const pluginsOf = (id: string) =>
    withMeta(node({ id, description: codec.decode(bytes) }), META).description?.engine.plugins;
  expect(pluginsOf('n1')).toEqual(FEATURE_PLUGINS);
  expect(pluginsOf('n1')).toBe(pluginsOf('n2'));
});

it('parts that were made by a spread share their hidden class', () => {
  setFlagsFromString('--allow-natives-syntax');
  const haveSameClass = new Function('a', 'b', 'return %HaveSameMap(a, b)');
  const specs = Array.from({ length: 100 }, () => labelled({}).spec);
  expect(specs.every((spec) => haveSameClass(spec, specs[0]))).toBe(true);
});

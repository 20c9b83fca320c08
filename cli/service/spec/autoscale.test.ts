import { expect, it } from 'vitest';
import { applyAutoscale } from './autoscale.ts';

const NONE = {
  replicas: undefined,
  'replicas-min': undefined,
  'replicas-max': undefined,
  'scale-cooldown': undefined,
  'scale-metrics': undefined,
  'scale-on': [],
};
const MAX = { 'skein.replicas-max': '9' };

it.each([
  [{}, MAX, 4],
  [{ 'replicas-min': 6 }, { ...MAX, 'skein.replicas-min': '6' }, 6],
  [{ 'replicas-max': 2 }, { 'skein.replicas-max': '2' }, 2],
  [
    { 'scale-on': ['cpu=50%', 'x=1'], 'scale-cooldown': 9e10 },
    { ...MAX, 'skein.scale-on': 'cpu=50%,x=1', 'skein.scale-cooldown': '1m30s' },
    4,
  ],
  [{ 'no-autoscale': true }, {}, 4],
])('%j leaves the labels %j and %i replicas', (flags, labels, Replicas) => {
  const spec = { Labels: { a: 'b', ...MAX }, Mode: { Replicated: { Replicas: 4 } } };
  applyAutoscale(spec, { ...NONE, ...flags });
  expect(spec).toEqual({ Labels: { a: 'b', ...labels }, Mode: { Replicated: { Replicas } } });
});

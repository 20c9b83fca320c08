import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SkeinError } from '../errors.ts';
import { Fields } from '../json_fields.ts';
import { JSON_SERVICES } from './generated/descriptor.ts';
import { jsonService } from './json_service.ts';
import { moveSteps } from './methods/move_steps.ts';

const json = (value: object) => new Fields(value, 'Step');
const ROUND = { round: 2, names: ['data'] };
const VOLUME = { name: 'data', labels: { a: 'b' }, options: {}, createdAt: 1_790_000_000_000 };
const OFFER = { volumes: [VOLUME], shipped: ['data'], bytes: 2 ** 40, diskBytes: 5 };
const PASS = { ...ROUND, name: 'data', since: 1_790_000_000_001, isFinal: true };

it.each([
  ['offer', ROUND, OFFER],
  ['accept', { ...ROUND, offer: OFFER, paths: ['/srv'] }, {}],
  ['mark', { ...ROUND, isFinal: false }, { time: 1_790_000_000_001 }],
  ['send', PASS, { isWhole: true }],
  ['receive', { ...PASS, isReceipt: true }, {}],
  ['flush', { ...ROUND, isFinal: true }, {}],
  ['install', ROUND, { names: ['data-old'] }],
  ['confirm', { ...ROUND, since: 7 }, {}],
  ['end', ROUND, { names: [] }],
] as const)('the step %s has the bodies of release 1.1.0', (step, request, answer) => {
  expect(moveSteps.readRequest(step, json({ ...request, step }))).toStrictEqual(request);
  expect(moveSteps.readAnswer(step, json(answer))).toStrictEqual(answer);
});

it('an absent field gets its default, and a wrong type names its field', () => {
  expect(moveSteps.readRequest('mark', json({}))).toEqual({ round: 0, names: [], isFinal: false });
  const offer = { volumes: [{ createdAt: -1 }] };
  expect(() => moveSteps.readRequest('accept', json({ offer }))).toThrow('Step.offer.volumes[0].createdAt');
});

it('every method of every service has a JSON form', () => {
  for (const name of Object.keys(JSON_SERVICES) as (keyof typeof JSON_SERVICES)[]) {
    const service = jsonService<Record<string, { request: object; answer: object }>>(name);
    for (const method of service.methods) {
      expect(service.readRequest(method, json({}))).toBeTypeOf('object');
      expect(service.readAnswer(method, json({}))).toBeTypeOf('object');
    }
  }
});

it('any JSON is refused as invalid, or read to a form that reads the same again', async () => {
  const key = fc.constantFrom('round', 'names', 'offer', 'volumes', 'labels', 'paths', 'bytes', 'other');
  const bodies = fc.object({ key, values: [fc.integer(), fc.string(), fc.boolean(), fc.constant(null)] });
  const holds = fc.property(bodies, (body) => {
    let read: object;
    try {
      read = moveSteps.readRequest('accept', json(body));
    } catch (error) {
      expect(error instanceof SkeinError && error.kind).toBe('invalid');
      return;
    }
    expect(moveSteps.readRequest('accept', json(read))).toEqual(read);
  });
  await fc.assert(holds, { seed: 1, numRuns: 500 });
});

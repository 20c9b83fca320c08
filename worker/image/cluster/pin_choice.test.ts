import { describe, expect, it } from 'vitest';
import type { ImageClaim } from '../../../shared/protocol/images.ts';
import { containerSpec, serviceSpec, taskSpec } from '../../../test/support/objects.ts';
import { asksAnew, choosePin, withOwnImages } from './pin_choice.ts';

/** `m1 a 5`: manager m1 gave the name to image a at time 5. Images with the same first letter are alike. */
function claim(text: string): ImageClaim {
  const [nodeId = '', id = '', at = '0', how] = text.split(' ');
  const pin = { id, likeness: id.charAt(0), architecture: 'amd64', nodeId, namedAt: Number(at) };
  return { pin, hostname: nodeId, isManager: nodeId.startsWith('m'), isPulled: how === 'pulled' };
}

describe('the image that a name means', () => {
  it.each([
    ['the newest of the managers', ['m1 a 1', 'm2 b 2'], '', 'take b'],
    ["a manager's before a worker's", ['w1 a', 'm1 b 1'], 'w1 a', 'take b'],
    ["a manager's, also if a worker said that its own is alike", ['m1 a1 1'], 'w1 a2', 'take a1'],
    ["the registry's if a manager pulled it last", ['w1 a', 'm1 b 2 pulled'], 'm1 c 1', 'unpin'],
    ['not an older one while the manager with the newer one is away', ['m1 a 1'], 'm2 b 2', 'keep'],
    ['the same after a second import', ['m1 a2 2'], 'm1 a1 1', 'keep'],
    ["a worker's if nobody else has one", ['w1 a', 'w2 a'], '', 'take a'],
    ['none if workers differ', ['w1 a', 'w2 b'], '', 'refuse'],
    ["not a worker's if a node pulled the name", ['w1 a', 'w2 b 0 pulled'], '', 'refuse'],
    ['the rebuilt one of the same worker', ['w2 c', 'w1 b'], 'w1 a', 'take b'],
    ["not a worker's after the manager lost the name", ['w1 b'], 'm1 a 1', 'keep'],
  ])('is %s', (_title, claims, current, expected) => {
    const found = { claims: claims.map(claim), silentManager: '', upgradeProblem: '' };
    const choice = choosePin(found, current === '' ? undefined : claim(current).pin);
    expect(choice.kind === 'take' ? `take ${choice.claim.pin.id}` : choice.kind).toBe(expected);
  });

  it("is not a worker's while a manager has not told of its images", () => {
    const found = { claims: [claim('w1 a')], silentManager: 'm2', upgradeProblem: '' };
    expect(choosePin(found, undefined).kind).toBe('refuse');
  });
});

describe('an update looks at the name again', () => {
  const pinned = serviceSpec({
    task: taskSpec({ container: containerSpec({ imagePin: claim('m1 a').pin }) }),
  });
  it.each([
    ['if it changes nothing', pinned, {}, true],
    ['if it replaces the tasks', serviceSpec(), { task: taskSpec({ forceUpdate: 1 }) }, true],
    ['not if it scales', pinned, { mode: { kind: 'replicated', replicas: 9 } }, false],
    ['not for an unchanged service of an earlier release', serviceSpec(), {}, false],
  ] as const)('%s', (_title, stored, change, expected) => {
    expect(asksAnew(stored, serviceSpec(change))).toBe(expected);
  });
});

it('a pin lists the nodes that made its name for another processor, once every manager knows the list', () => {
  const forArm = (one: ImageClaim): ImageClaim => ({ ...one, pin: { ...one.pin, architecture: 'arm64' } });
  const claims = [claim('m1 a 1'), claim('w1 b'), forArm(claim('w2 c')), forArm(claim('w3 d 0 pulled'))];
  const found = { claims, silentManager: '', upgradeProblem: '', keepsOwnImages: true };
  const { pin } = claim('m1 a 1');
  const listed = withOwnImages(pin, found);
  expect(listed.ownImageNodeIds).toEqual(['w2']);
  expect(withOwnImages(listed, { ...found, claims: [] })).toEqual(listed);
  expect(withOwnImages(pin, { ...found, keepsOwnImages: false })).toEqual(pin);
});

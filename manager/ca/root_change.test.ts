import { expect, it } from 'vitest';
import type { RootCa } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import { decideRootChange, decideSigners } from './root_change.ts';
import { decideRotation } from './rotation.ts';

const pair = (certPem: string, keyPem = '') => ({ certPem, keyPem });
const OLD: RootCa = { ...pair('O', 'o'), digest: '', joinTokens: { worker: '', manager: '' } };
const KEYLESS = { ...OLD, keyPem: '' };
const NEXT = { ...pair('N', 'n'), crossSignedPem: 'X' };
const ROTATING = { ...OLD, rotation: NEXT };
const keep = (rootCa: RootCa) => ({ action: 'keep', rootCa });
const refuse = (text: string) => ({ action: 'refuse', problem: expect.stringContaining(text) });

it.each([
  ['nothing is asked', ROTATING, false, undefined, keep(ROTATING)],
  ['forced', OLD, true, undefined, { action: 'rotate' }],
  ['forced during a rotation', ROTATING, true, undefined, { action: 'rotate' }],
  ['another root', ROTATING, true, pair('M', 'm'), { action: 'rotate', next: pair('M', 'm') }],
  ['an external root', OLD, false, pair('M'), { action: 'rotate', next: pair('M') }],
  ['away from an external root', KEYLESS, false, pair('M', 'm'), { action: 'rotate', next: pair('M', 'm') }],
  ['from one external root to another', KEYLESS, false, pair('M'), refuse('without flags first')],
  ['the present root calls a rotation off', ROTATING, false, pair('O', 'o'), keep(OLD)],
  ['the present root gets its key', KEYLESS, false, pair('O', 'o'), keep(OLD)],
  ['the present root loses its key', OLD, false, pair('O'), keep(KEYLESS)],
  ['the same rotation again', ROTATING, false, pair('N', 'n'), keep(ROTATING)],
])('the root: %s', (_name, rootCa, isForced, own, expected) => {
  expect(decideRootChange(rootCa, { isForced, own })).toEqual(expected);
});

const at = (caCertPem: string) => ({ url: 'https://a', caCertPem });
const store = (...roots: string[]) => ({ action: 'store', signers: roots.map(at) });

it.each([
  ['none, with a key', pair('O', 'o'), [], [], store()],
  ['none, without a key', pair('O'), ['O'], [], refuse('nothing could sign')],
  ['one without a certificate is for the issuer', pair('N'), [], [''], store('N')],
  ['only the old root has one', pair('N'), ['O'], ['O'], refuse('nothing could sign')],
  ['the old root keeps its own', pair('N', 'n'), ['O'], ['O'], store('O')],
  ['that of a replaced rotation goes', pair('M', 'm'), ['N'], ['N'], store()],
  ['a new one of a foreign root', pair('O', 'o'), [], ['Z'], refuse('has another root')],
])('signers: %s', (_name, issuer, stored, asked, expected) => {
  expect(decideSigners({ rootPem: 'O', issuer, stored: stored.map(at), asked: asked.map(at) })).toEqual(
    expected,
  );
});

it.each([
  ['no rotation', OLD, ['O'], 'none'],
  ['every node has the next root', ROTATING, ['OX', 'OX'], 'finish'],
  ['a node has only the old root', ROTATING, ['OX', 'O'], 'wait 1'],
  ['a node has the root of a replaced rotation', ROTATING, ['OY', 'OX'], 'wait 0'],
  ['a node has not registered yet', ROTATING, ['OX', undefined], 'wait 1'],
])('the end of a rotation: %s', (_name, rootCa, reports, expected) => {
  const nodes = reports.map(
    (trustRootPem, place) =>
      ({ id: `${place}`, ...(trustRootPem && { description: { trustRootPem } }) }) as Node,
  );
  const step = decideRotation(rootCa, nodes);
  expect(step.action === 'wait' ? `wait ${step.nodes.map(({ id }) => id)}` : step.action).toBe(expected);
});

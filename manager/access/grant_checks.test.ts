import { expect, it } from 'vitest';
import type { GrantSpec } from '../../shared/model/access.ts';
import { grantOf } from '../../test/support/grant_of.ts';
import { PRIVATE_KEY, publicKey } from '../../test/support/ssh_keys.ts';
import { checkGrant } from './grant_checks.ts';

const OTHER = grantOf('ana', { sshKeys: [publicKey(9)] });
const many = <T>(length: number, make: (at: number) => T) => Array.from({ length }, (_, at) => make(at));
const check = (over: Partial<GrantSpec>, others = [OTHER]) => checkGrant(grantOf('ci', over).spec, others);

it('fills in all stacks, and drops repeats and comments', () => {
  const sshKeys = [`${publicKey(1)} laptop`, publicKey(1)];
  expect(check({ stacks: [], sshKeys })).toMatchObject({ stacks: ['*'], sshKeys: [publicKey(1)] });
});

it.each<[string, Partial<GrantSpec>]>([
  ['the name of a grant', { name: '' }],
  ['the name of a grant', { name: 'ci\n' }],
  ['the name of a grant', { name: 'sesame"; sh' }],
  ['the name of a grant', { name: 'a'.repeat(65) }],
  ['choose another name', { name: 'Root' }],
  ['grant ana exists', { name: 'ana' }],
  ['--stack takes', { stacks: ['*sesame'] }],
  ['--stack takes', { stacks: [''] }],
  ['at most 100 stacks', { stacks: many(101, (at) => `s${at}`) }],
  ['an admin has all stacks', { role: 'admin', stacks: ['shop'] }],
  ['deploy needs its stacks', { role: 'deploy', stacks: [] }],
  ['key 2 is a private key', { sshKeys: [publicKey(1), PRIVATE_KEY] }],
  ['grant ana has this key', { sshKeys: [`${publicKey(9)} again`] }],
  ['at most 20 keys', { sshKeys: many(21, publicKey) }],
  ['after the year', { endsAt: 9e15 }],
])('refuses with "%s", and repeats no secret', (message, over) => {
  expect(() => check(over)).toThrow(message);
  expect(() => check(over)).not.toThrow('sesame');
});

it('limits the number of grants', () => {
  const others = many(500, (at) => grantOf(`user${at}`));
  expect(() => check({}, others)).toThrow('at most 500 grants');
});

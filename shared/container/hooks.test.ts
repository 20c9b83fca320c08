import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { PRE_STOP_LABEL } from '../api/compose_keys.ts';
import { hookProblems, hooksOf } from './hooks.ts';

const word = fc.stringMatching(/^[ -~]{1,8}$/);
const hook = fc.record(
  { command: fc.array(word, { minLength: 1 }), env: fc.array(word), user: word, privileged: fc.boolean() },
  { requiredKeys: ['command'] },
);

it('reads the hooks that were written', async () => {
  await fc.assert(
    fc.property(fc.array(hook), (hooks) => {
      expect(hooksOf({ [PRE_STOP_LABEL]: JSON.stringify(hooks) }, PRE_STOP_LABEL)).toEqual(hooks);
    }),
    { seed: 1 },
  );
});

it('gives a problem and no hook for any other text', async () => {
  const near = fc.constantFrom(
    '[null]',
    '[{"command":"ls"}]',
    '[{"command":["ls"],"dir":"a"}]',
    '[{"command":["ls"],"x":1}]',
  );
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.json(), near), (text) => {
      fc.pre(text.replaceAll(' ', '') !== '[]');
      const labels = { [PRE_STOP_LABEL]: text };
      expect([hookProblems(labels).length, hooksOf(labels, PRE_STOP_LABEL)]).toEqual([1, []]);
    }),
    { seed: 1 },
  );
});

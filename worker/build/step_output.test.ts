import { expect, it } from 'vitest';
import { StepOutput } from './step_output.ts';

function bed() {
  const seen: string[] = [];
  return {
    seen,
    output: new StepOutput((event) => event.kind === 'output' && seen.push(event.text), [0, 2, 3]),
  };
}

it('stages are shown in the order of the Dockerfile', () => {
  const { seen, output } = bed();
  output.say(3, 'c');
  output.say(2, 'b');
  output.end(2);
  output.say(0, 'a');
  expect(seen).toEqual(['a']);
  output.end(0);
  output.say(3, 'd');
  expect(seen).toEqual(['a', 'b', 'c', 'd']);
});

it('the end of the stage that failed first is shown last, however much it printed', () => {
  const { seen, output } = bed();
  output.say(3, 'other');
  output.say(2, `${'x'.repeat(3_000_000)}why`);
  output.fail(2);
  output.fail(3);
  expect(seen.map((text) => text.replace(/x+/, ''))).toEqual(['[output clipped]\nwhy']);
});

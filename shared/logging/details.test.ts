import { expect, it } from 'vitest';
import { checkedDetails } from './details.ts';

it.each([
  ['tier=front+end,tag=web%2F1', 'tier=front+end,tag=web%2F1'],
  ['com.docker.swarm.task.id=other,a=b', 'a=b'],
  ['com.docker.swarm.task%2Eid=other', ''],
  ['a=b c.d=e', ''],
  ['a=b,\n', ''],
  ['a=%zz,%zz=b', 'a=%zz,%zz=b'],
  [`a=${'b'.repeat(5000)}`, ''],
  ['', ''],
])('%j is told as %j', (details, told) => {
  expect(checkedDetails(details)).toBe(told);
});

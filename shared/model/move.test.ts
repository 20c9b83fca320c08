import { expect, it } from 'vitest';
import { serviceSpec } from '../../test/support/objects.ts';
import { DEFAULT_ORDER_LABEL } from '../api/stack_labels.ts';
import { moveOrder } from './move.ts';
import { DEFAULT_UPDATE } from './update_config.ts';

it.each([
  [{}, 'stop-first'],
  [{ [DEFAULT_ORDER_LABEL]: 'true' }, 'start-first'],
])('a stateless service with update settings and the labels %j moves %s', (labels, order) => {
  expect(moveOrder(serviceSpec({ labels, update: DEFAULT_UPDATE }))).toBe(order);
});

// What the tests of stacks on real daemons share: a folder for each test, and services that start and stop quickly.
import { test as base } from 'vitest';
import { StackFolder } from './stack_folder.ts';

export const test = base.extend<{ folder: StackFolder }>({
  folder: async ({ onTestFinished }, use) => {
    const folder = new StackFolder();
    onTestFinished(() => folder.remove());
    await use(folder);
  },
});

export const QUICK = { update_config: { monitor: '100ms' } };
export const BOX = {
  image: 'web:1',
  stop_signal: 'SIGKILL',
  healthcheck: { test: ['CMD', 'true'], start_period: '1m', start_interval: '100ms' },
  deploy: QUICK,
};
export const compose = (services: object, rest: object = {}) => ({
  'compose.yaml': JSON.stringify({ services, ...rest }),
});

// Translates `post_start` and `pre_stop` into labels of the container. Pure.
import { type Hook, POST_START_LABEL, PRE_STOP_LABEL } from '../../../shared/api/compose_keys.ts';
import type { Labels } from '../model.ts';
import { defined, type Subject } from './subject.ts';

export function hookLabels(subject: Subject): Labels {
  return defined({
    [POST_START_LABEL]: labelOf(subject, 'post_start'),
    [PRE_STOP_LABEL]: labelOf(subject, 'pre_stop'),
  });
}

function labelOf({ service, refuse }: Subject, key: 'post_start' | 'pre_stop'): string | undefined {
  const hooks = (service[key] ?? []).map(
    ({ command, environment = {}, user, working_dir, privileged }, at): Hook => {
      if (!command?.[0]) {
        refuse([key, at, 'command'], 'write a command');
      }
      if (working_dir && !working_dir.startsWith('/')) {
        refuse([key, at, 'working_dir'], 'write an absolute path');
      }
      const env = Object.entries(environment)
        .filter(([, value]) => value !== null)
        .map(([name, value]) => `${name}=${value}`)
        .sort();
      return {
        command: command ?? [],
        ...defined({
          env: env.length === 0 ? undefined : env,
          user,
          dir: working_dir || undefined,
          privileged,
        }),
      };
    },
  );
  return hooks.length === 0 ? undefined : JSON.stringify(hooks);
}

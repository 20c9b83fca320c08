// The command that starts a service which a person has stopped.
import { STOPPED_LABEL } from './api/stack_labels.ts';
import { shellWord } from './text.ts';
import { STACK_LABEL } from './model/dependency.ts';
import type { ServiceSpec } from './model/service.ts';

export function startCommand({ name, labels }: ServiceSpec): string {
  const stack = labels[STACK_LABEL];
  return stack === undefined
    ? `skein service update --label-rm ${STOPPED_LABEL} ${name}`
    : `skein stack start --stack ${shellWord(stack)} ${name}`;
}

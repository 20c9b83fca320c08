// The flags that say what a mute is for.
import type { SubjectJson } from '../../shared/api/alerts.ts';
import { UsageError } from '../errors.ts';
import { text, type Values } from '../flags/flag.ts';

export const SCOPE_FLAGS = {
  node: text('Only this node, and what its loss causes'),
  service: text('Only this service'),
  stack: text('Only this stack and its services. A name that ends with * stands for all that begin so'),
};

export function scopeOf({ node, service, stack }: Values<typeof SCOPE_FLAGS>): SubjectJson {
  const given = Object.entries({ node, service, stack }).filter(([, name]) => name !== undefined);
  const [[Kind, Name = ''] = ['cluster', '']] = given;
  if (given.length > 1 || (given.length === 1 && Name === '')) {
    throw new UsageError('give at most one of --node, --service and --stack, with a name');
  }
  return { Kind, Name };
}

export function scopeText({ Kind, Name }: SubjectJson): string {
  return Name === '' ? `the ${Kind}` : `${Kind} ${Name}`;
}

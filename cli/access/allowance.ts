// Reads the arguments `STACK KIND[=VALUE]…` of `access allow` and `access disallow`.
import type { Allowance } from '../../shared/model/access.ts';

export function allowanceOf(stack: string, text: string): Allowance {
  const [kind = '', value = ''] = text.split(/=(.*)/s);
  return { stack, kind, value };
}

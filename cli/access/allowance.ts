// Reads the arguments `STACK KIND[=VALUE]…` of `access allow` and `access disallow`.

/** As the query of /skein/access/allowances. */
export function allowanceOf(stack: string, text: string): Readonly<Record<string, string>> {
  const [kind = '', value = ''] = text.split(/=(.*)/s);
  return { stack, kind, value };
}

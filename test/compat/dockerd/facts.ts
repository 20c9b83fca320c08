// Turns an engine's answers into facts that another engine must share: one text for each path, without ids, times and
// automatic addresses. Pure.
export type Facts = Map<string, string>;

const CHANCE: readonly (readonly [RegExp, string])[] = [
  [/\b[0-9a-f]{64}\b/g, 'ID'],
  [/\b[0-9a-z]{25}\b/g, 'SWARM-ID'],
  [/\b[0-9a-f]{12}\b/g, 'SHORT-ID'],
  [/\b[2-9]\d{3}-\d\d-\d\dT[\d:.]+(?:Z|[+-][\d:]+)/g, 'TIME'],
  [/\b02(?::[0-9a-f]{2}){5}\b/g, 'MAC'],
  [/\b(?:(?:172|198|10)\.\d+|192\.168)\.\d+\.\d+(?:\/\d+)?/g, 'ADDRESS'],
  [/^\/(?:var|run|proc\/\d+)\/.*/, 'PATH'],
  [/Less than a second|About a minute|\d+ (?:second|minute)s?/, 'A WHILE'],
];
/** Of these numbers only the sign counts. */
const MEASURED = /\.(?:Pid|PID|Created|Index|time|timeNano|PublicPort|\w*Size|SizeR\w+|SpaceReclaimed)$/;
/** Go writes null or an empty list for the same thing. */
const NOTHING = 'nothing';

export function addFacts(facts: Facts, path: string, value: unknown): void {
  if (typeof value !== 'object') {
    const isMeasured = typeof value === 'number' && MEASURED.test(path);
    facts.set(path, JSON.stringify(isMeasured ? Math.sign(value) : steady(value)) ?? 'absent');
    return;
  }
  const entries = Object.entries(value ?? {});
  if (entries.length === 0) {
    facts.set(path, NOTHING);
  } else if (Array.isArray(value) && value.every((one) => typeof one !== 'object')) {
    facts.set(path, JSON.stringify(value.map(steady)));
  } else {
    facts.set(path, Array.isArray(value) ? `list of ${value.length}` : 'object');
    for (const [name, inner] of entries) {
      addFacts(facts, `${path}.${steady(name)}`, inner);
    }
  }
}

function steady(value: unknown): unknown {
  return typeof value === 'string'
    ? CHANCE.reduce((text, [pattern, word]) => text.replace(pattern, word), value)
    : value;
}

/** Lines as `PATH: DOCKERD'S => SKEIN'S`. skein may have more fields, because it speaks later versions too. */
export function differences(dockerd: Facts, skein: Facts): readonly string[] {
  const lines: string[] = [];
  let below: string | undefined;
  for (const [path, value] of dockerd) {
    const own = skein.get(path) ?? 'absent';
    if (own !== value && !(below !== undefined && path.startsWith(below))) {
      lines.push(`${path}: ${value} => ${own}`);
      below = path.endsWith(' status') ? path.slice(0, -'status'.length) : `${path}.`;
    }
  }
  return lines;
}

// A client reads a spec, changes one thing in it and sends it back. The rest must be what is stored, or scaling a service
// would replace its tasks: also where it was made by a client that says nothing in another way.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  FULL_CONFIG_SPEC,
  FULL_SERVICE_SPEC,
  FULL_SWARM_SPEC,
} from '../../../../test/support/api/full_specs.ts';
import { cluster, config } from '../../../../test/support/objects.ts';
import { Fields } from '../../fields.ts';
import { readConfigSpec, writeConfig } from './secret.ts';
import { readServiceSpec, writeServiceSpec } from './service.ts';
import { readClusterSpec, writeClusterInfo } from './swarm.ts';

/** The sample with any of its parts empty: false, 0, "", [], {} or null. */
function emptied(sample: unknown): fc.Arbitrary<unknown> {
  if (Array.isArray(sample)) {
    return fc.oneof({ weight: 1, arbitrary: fc.constant([]) }, { weight: 4, arbitrary: all(sample) });
  }
  if (typeof sample === 'object' && sample !== null) {
    const fields = Object.entries(sample).map(([name, value]) => [name, field(name, value)]);
    const some = fc.record(Object.fromEntries(fields), { noNullPrototype: true });
    return fc.oneof({ weight: 1, arbitrary: fc.constant({}) }, { weight: 8, arbitrary: some });
  }
  return fc.constantFrom(sample, ZEROS.get(typeof sample) ?? null);
}

const ZEROS = new Map<string, unknown>([
  ['boolean', false],
  ['number', 0],
  ['string', ''],
]);

function all(samples: readonly unknown[]): fc.Arbitrary<unknown> {
  return fc.tuple(...samples.map(emptied));
}

/** Docker's own fields may be null; what a map holds, under names of the user's, may not. */
function field(name: string, value: unknown): fc.Arbitrary<unknown> {
  return /^[A-Z]/.test(name) ? fc.option(emptied(value)) : emptied(value);
}

/** What is stored of the JSON, and of the answer that tells it. */
function expectSame<Spec>(json: unknown, read: (json: Fields) => Spec, write: (spec: Spec) => unknown): void {
  const stored = read(new Fields(json, 'Spec'));
  const answer: unknown = JSON.parse(JSON.stringify(write(stored)));
  expect(read(new Fields(answer, 'Spec'))).toEqual(stored);
}

it('a service’s spec that comes back is the one that is stored', async () => {
  // Older managers stored driver options of an endpoint.
  const networks = [{ Target: 'net1', Aliases: ['www'], DriverOpts: { a: 'b' } }];
  const template = { ...FULL_SERVICE_SPEC.TaskTemplate, Networks: networks };
  const sample = { ...FULL_SERVICE_SPEC, TaskTemplate: template };
  await fc.assert(
    fc.property(emptied(sample), (json) => expectSame(json, readServiceSpec, writeServiceSpec)),
    { seed: 1, numRuns: 1_000 },
  );
});

it('so is that of a config', async () => {
  const write = (spec: ReturnType<typeof readConfigSpec>) => writeConfig(config({ id: 'c', spec }))['Spec'];
  await fc.assert(
    fc.property(emptied(FULL_CONFIG_SPEC), (json) => expectSame(json, readConfigSpec, write)),
    { seed: 1 },
  );
});

it('and that of the swarm', async () => {
  await fc.assert(
    fc.property(emptied(FULL_SWARM_SPEC), (json) => {
      let present = cluster().spec;
      const read = (fields: Fields) => {
        present = readClusterSpec(fields, present);
        return present;
      };
      expectSame(json, read, (spec) => writeClusterInfo(cluster({ spec }))['Spec']);
    }),
    { seed: 1 },
  );
});

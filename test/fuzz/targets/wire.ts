// Every request and response of every method, and the objects and batches that raft replicates. The inputs are made
// from the .proto descriptions.
import { Metadata } from '@grpc/grpc-js';
import type { ServiceDefinition } from '@grpc/proto-loader';
import { type ModelObjects, TABLE_NAMES } from '../../../shared/model/objects.ts';
import type { Random } from '../../../shared/random.ts';
import { forwardedPeer } from '../../../shared/rpc/forwarded_peer.ts';
import { localJson } from '../../../shared/wire/calls/local_json.ts';
import { decodeObject, encodeObject } from '../../../shared/wire/objects/objects.ts';
import { storeCodec } from '../../../shared/wire/objects/store.ts';
import { methodsOfAllTables } from '../../support/method_tables.ts';
import { loadProtos, type Protos } from '../../support/proto_descriptions.ts';
import { randomMessage } from '../random_message.ts';
import type { FuzzTarget } from '../target.ts';

const SEEDS = 12;

function seedsOf(protos: Protos, message: string) {
  // Random text is never JSON.
  if (message === 'BackupJson' || message === 'OverviewPart') {
    return () => [localJson(message).encode({ names: ['data'], node: '', as: '' })];
  }
  return (random: Random) => Array.from({ length: SEEDS }, () => randomMessage(protos, message, random));
}

/** Checks that an accepted message can be encoded again. */
function roundTrip(decode: (bytes: Buffer) => unknown, encode: (value: never) => Uint8Array) {
  return (input: Buffer): void => {
    const value = decode(input);
    const again = encode(value as never);
    decode(Buffer.from(again));
  };
}

export async function wireTargets(): Promise<readonly FuzzTarget[]> {
  const protos = loadProtos();
  const targets: FuzzTarget[] = [];
  for (const method of await methodsOfAllTables()) {
    const [, service = '', rpc = ''] = method.path.split('/');
    const declared = (protos.definitions[service] as ServiceDefinition)[rpc];
    const typeOf = (type: { readonly type: object } | undefined) =>
      String(Reflect.get(type?.type ?? {}, 'name'));
    targets.push(
      {
        name: `wire ${rpc} of ${service.split('.').at(-1)}, request`,
        form: 'bytes',
        seeds: seedsOf(protos, typeOf(declared?.requestType)),
        run: roundTrip(method.decodeRequest, method.encodeRequest),
      },
      {
        name: `wire ${rpc} of ${service.split('.').at(-1)}, response`,
        form: 'bytes',
        seeds: seedsOf(protos, typeOf(declared?.responseType)),
        run: roundTrip(method.decodeResponse, method.encodeResponse),
      },
    );
  }
  for (const table of TABLE_NAMES) {
    targets.push({
      name: `object ${table}`,
      form: 'bytes',
      seeds: seedsOf(protos, `${table[0]?.toUpperCase()}${table.slice(1)}`),
      run: roundTrip(
        (bytes) => decodeObject(table, bytes),
        (value: ModelObjects[typeof table]) => encodeObject(table, value),
      ),
    });
  }
  return [...targets, ...otherTargets(protos)];
}

function otherTargets(protos: Protos): readonly FuzzTarget[] {
  const manager = {
    kind: 'node',
    role: 'manager',
    nodeId: 'a'.repeat(25),
    clusterId: 'c'.repeat(25),
    address: '10.0.0.1',
  } as const;
  return [
    {
      name: 'store batch',
      form: 'bytes',
      seeds: seedsOf(protos, 'StoreBatch'),
      run: roundTrip((bytes) => storeCodec.decodeBatch(bytes), storeCodec.encodeBatch),
    },
    {
      name: 'forwarded peer',
      form: 'json',
      seeds: () => [Buffer.from(`\n${JSON.stringify(manager)}`), Buffer.from('\n{"kind":"local"}')],
      run: (input) => {
        forwardedPeer(
          Metadata.fromHttp2Headers({ 'skein-forwarded-peer-bin': input.toString('base64') }),
          manager,
        );
      },
    },
  ];
}

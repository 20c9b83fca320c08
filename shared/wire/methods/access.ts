// The calls on grants and allowances. Workers make none.
import type { Allowance } from '../../model/access.ts';
import type { AccessFeedService, AccessService, AccessState, Intent } from '../../protocol/access.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { reference } from '../calls/control_requests.ts';
import { emptyResponse } from '../calls/empty.ts';
import { messages } from '../messages.ts';
import {
  decodeAccess,
  decodeAllowance,
  decodeGrantSpec,
  encodeAccess,
  encodeGrantSpec,
} from '../objects/access.ts';
import { decodeNetworkSpec, encodeNetworkSpec } from '../objects/network.ts';
import { decodeSecretSpec, encodeSecretSpec } from '../objects/secret.ts';
import { decodeServiceSpec, encodeServiceSpec } from '../objects/service.ts';
import { bytesCodec } from '../schema.ts';
import { streamMethods, unaryMethods } from './build.ts';

/** Long enough for an election. */
const TIMEOUT_MS = 20_000;

const grantSpec = bytesCodec(messages.message('GrantSpec'), encodeGrantSpec, decodeGrantSpec);
const allowance = bytesCodec(messages.message('Allowance'), (one: Allowance) => one, decodeAllowance);
export const accessStateCodec = bytesCodec(
  messages.message('AccessState'),
  ({ records, upgradeProblem }: AccessState) => ({ records: records.map(encodeAccess), upgradeProblem }),
  ({ records, upgradeProblem }): AccessState => ({ records: records.map(decodeAccess), upgradeProblem }),
);

const intent = bytesCodec(
  messages.message('Intent'),
  (one: Intent) => ({
    ...one,
    services: one.services.map(encodeServiceSpec),
    networks: one.networks.map(encodeNetworkSpec),
    secrets: one.secrets.map(encodeSecretSpec),
    configs: one.configs.map(encodeSecretSpec),
  }),
  (wire): Intent => ({
    services: wire.services.map(decodeServiceSpec),
    removedServices: wire.removedServices,
    networks: wire.networks.map(decodeNetworkSpec),
    secrets: wire.secrets.map(decodeSecretSpec),
    configs: wire.configs.map(decodeSecretSpec),
    volumes: wire.volumes,
  }),
);

const calls = unaryMethods('AccessControl', ['manager', 'local'], TIMEOUT_MS);

export const accessMethods: MethodTable<AccessService> = {
  list: calls.readWithoutRequest('List', accessStateCodec),
  addGrant: calls.unary('AddGrant', grantSpec, emptyResponse),
  removeGrant: calls.unary('RemoveGrant', reference, emptyResponse),
  allow: calls.unary('Allow', allowance, emptyResponse),
  disallow: calls.unary('Disallow', allowance, emptyResponse),
  judge: calls.read('Judge', intent, emptyResponse),
};

export const accessFeedMethods: MethodTable<AccessFeedService> = {
  watch: streamMethods('AccessFeed', ['local']).serverStreamWithoutRequest('Watch', accessStateCodec),
};

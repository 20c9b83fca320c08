// Only the local socket gives the overview, because every manager answers from its own copy of the store.
import type { OverviewPart, OverviewService } from '../../protocol/overview.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { localJson } from '../calls/local_json.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';
import { streamMethods, unaryMethods } from './build.ts';

/** Long enough for an election. */
const TIMEOUT_MS = 20_000;

const overviewPart = bytesCodec(
  messages.message('OverviewPart'),
  ({ json }: OverviewPart) => ({ json }),
  ({ json }): OverviewPart => ({ json }),
);

export const overviewMethods: MethodTable<OverviewService> = {
  watch: streamMethods('Overview', ['local']).serverStreamWithoutRequest('Watch', overviewPart),
  listDomains: unaryMethods('Overview', ['local'], TIMEOUT_MS).readWithoutRequest(
    'ListDomains',
    localJson('OverviewPart'),
  ),
  readHistory: unaryMethods('Overview', ['local'], TIMEOUT_MS).read(
    'ReadHistory',
    localJson('OverviewPart'),
    localJson('OverviewPart'),
  ),
};

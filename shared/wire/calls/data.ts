// Codecs of the calls that list and release data.
import type {
  DataCopy,
  DataList,
  DataRelease,
  ListDataRequest,
  ReleaseDataRequest,
} from '../../protocol/data.ts';
import { enumCodec } from '../fields.ts';
import type { DataState__Output } from '../generated/skein/v1/DataState.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';

const states = enumCodec<DataState__Output, DataCopy['state']>()({
  DATA_STATE_UNSPECIFIED: undefined,
  DATA_STATE_HOME: 'home',
  DATA_STATE_PLANNED: 'planned',
  DATA_STATE_LEFT: 'left',
  DATA_STATE_SHARED: 'shared',
  DATA_STATE_COPY: 'copy',
});

export const listDataRequest = bytesCodec(
  messages.message('ListDataRequest'),
  ({ node }: ListDataRequest) => ({ node }),
  ({ node }): ListDataRequest => ({ node }),
);

export const dataList = bytesCodec(
  messages.message('DataList'),
  ({ copies, omitted }: DataList) => ({
    copies: copies.map((copy) => ({
      ...copy,
      state: states.encode(copy.state),
      users: [...copy.users],
      replicas: [...copy.replicas],
      apart: [...copy.apart],
    })),
    omitted,
  }),
  ({ copies, omitted }): DataList => ({
    copies: copies.map((copy) => ({
      name: copy.name,
      nodeId: copy.nodeId,
      hostname: copy.hostname,
      state: states.decode(copy.state, 'DataCopy.state'),
      absence: copy.absence,
      users: copy.users,
      replicas: copy.replicas,
      apart: copy.apart,
    })),
    omitted,
  }),
);

export const releaseDataRequest = bytesCodec(
  messages.message('ReleaseDataRequest'),
  (request: ReleaseDataRequest) => ({ ...request, names: [...request.names] }),
  ({ names, node, dryRun }): ReleaseDataRequest => ({ names, node, dryRun }),
);

export const dataRelease = bytesCodec(
  messages.message('DataRelease'),
  ({ notes }: DataRelease) => ({ notes: [...notes] }),
  ({ notes }): DataRelease => ({ notes }),
);

import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { DataCopy as _skein_v1_DataCopy, DataCopy__Output as _skein_v1_DataCopy__Output } from './skein/v1/DataCopy.ts';
import type { DataList as _skein_v1_DataList, DataList__Output as _skein_v1_DataList__Output } from './skein/v1/DataList.ts';
import type { DataRelease as _skein_v1_DataRelease, DataRelease__Output as _skein_v1_DataRelease__Output } from './skein/v1/DataRelease.ts';
import type { ListDataRequest as _skein_v1_ListDataRequest, ListDataRequest__Output as _skein_v1_ListDataRequest__Output } from './skein/v1/ListDataRequest.ts';
import type { ReleaseDataRequest as _skein_v1_ReleaseDataRequest, ReleaseDataRequest__Output as _skein_v1_ReleaseDataRequest__Output } from './skein/v1/ReleaseDataRequest.ts';


export interface ProtoGrpcType {
  skein: {
    v1: {
      DataCopy: MessageTypeDefinition<_skein_v1_DataCopy, _skein_v1_DataCopy__Output>
      DataList: MessageTypeDefinition<_skein_v1_DataList, _skein_v1_DataList__Output>
      DataRelease: MessageTypeDefinition<_skein_v1_DataRelease, _skein_v1_DataRelease__Output>
      DataState: EnumTypeDefinition
      ListDataRequest: MessageTypeDefinition<_skein_v1_ListDataRequest, _skein_v1_ListDataRequest__Output>
      ReleaseDataRequest: MessageTypeDefinition<_skein_v1_ReleaseDataRequest, _skein_v1_ReleaseDataRequest__Output>
    }
  }
}


// Original file: proto/data.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DataHomes as _skein_v1_DataHomes, DataHomes__Output as _skein_v1_DataHomes__Output } from '../../skein/v1/DataHomes.ts';
import type { DataNames as _skein_v1_DataNames, DataNames__Output as _skein_v1_DataNames__Output } from '../../skein/v1/DataNames.ts';

export interface DataCatalogClient extends grpc.Client {
  LocateData(argument: _skein_v1_DataNames, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  LocateData(argument: _skein_v1_DataNames, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  LocateData(argument: _skein_v1_DataNames, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  LocateData(argument: _skein_v1_DataNames, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  locateData(argument: _skein_v1_DataNames, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  locateData(argument: _skein_v1_DataNames, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  locateData(argument: _skein_v1_DataNames, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  locateData(argument: _skein_v1_DataNames, callback: grpc.requestCallback<_skein_v1_DataHomes__Output>): grpc.ClientUnaryCall;
  
}

export interface DataCatalogHandlers extends grpc.UntypedServiceImplementation {
  LocateData: grpc.handleUnaryCall<_skein_v1_DataNames__Output, _skein_v1_DataHomes>;
  
}

export interface DataCatalogDefinition extends grpc.ServiceDefinition {
  LocateData: MethodDefinition<_skein_v1_DataNames, _skein_v1_DataHomes, _skein_v1_DataNames__Output, _skein_v1_DataHomes__Output>
}

// Original file: proto/images.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ChannelMessage as _skein_v1_ChannelMessage, ChannelMessage__Output as _skein_v1_ChannelMessage__Output } from '../../skein/v1/ChannelMessage.ts';
import type { FetchImageRequest as _skein_v1_FetchImageRequest, FetchImageRequest__Output as _skein_v1_FetchImageRequest__Output } from '../../skein/v1/FetchImageRequest.ts';

export interface ImageRelayClient extends grpc.Client {
  Fetch(argument: _skein_v1_FetchImageRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ChannelMessage__Output>;
  Fetch(argument: _skein_v1_FetchImageRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ChannelMessage__Output>;
  fetch(argument: _skein_v1_FetchImageRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ChannelMessage__Output>;
  fetch(argument: _skein_v1_FetchImageRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ChannelMessage__Output>;
  
}

export interface ImageRelayHandlers extends grpc.UntypedServiceImplementation {
  Fetch: grpc.handleServerStreamingCall<_skein_v1_FetchImageRequest__Output, _skein_v1_ChannelMessage>;
  
}

export interface ImageRelayDefinition extends grpc.ServiceDefinition {
  Fetch: MethodDefinition<_skein_v1_FetchImageRequest, _skein_v1_ChannelMessage, _skein_v1_FetchImageRequest__Output, _skein_v1_ChannelMessage__Output>
}

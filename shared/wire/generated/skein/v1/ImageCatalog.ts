// Original file: proto/images.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { FindImageRequest as _skein_v1_FindImageRequest, FindImageRequest__Output as _skein_v1_FindImageRequest__Output } from '../../skein/v1/FindImageRequest.ts';
import type { ImageClaims as _skein_v1_ImageClaims, ImageClaims__Output as _skein_v1_ImageClaims__Output } from '../../skein/v1/ImageClaims.ts';
import type { ImageLocation as _skein_v1_ImageLocation, ImageLocation__Output as _skein_v1_ImageLocation__Output } from '../../skein/v1/ImageLocation.ts';
import type { ImageVerdicts as _skein_v1_ImageVerdicts, ImageVerdicts__Output as _skein_v1_ImageVerdicts__Output } from '../../skein/v1/ImageVerdicts.ts';
import type { KeptImages as _skein_v1_KeptImages, KeptImages__Output as _skein_v1_KeptImages__Output } from '../../skein/v1/KeptImages.ts';
import type { LoneImages as _skein_v1_LoneImages, LoneImages__Output as _skein_v1_LoneImages__Output } from '../../skein/v1/LoneImages.ts';
import type { WantedImage as _skein_v1_WantedImage, WantedImage__Output as _skein_v1_WantedImage__Output } from '../../skein/v1/WantedImage.ts';

export interface ImageCatalogClient extends grpc.Client {
  Find(argument: _skein_v1_FindImageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  Find(argument: _skein_v1_FindImageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  Find(argument: _skein_v1_FindImageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  Find(argument: _skein_v1_FindImageRequest, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  find(argument: _skein_v1_FindImageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  find(argument: _skein_v1_FindImageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  find(argument: _skein_v1_FindImageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  find(argument: _skein_v1_FindImageRequest, callback: grpc.requestCallback<_skein_v1_ImageClaims__Output>): grpc.ClientUnaryCall;
  
  ListLone(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  ListLone(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  ListLone(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  ListLone(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  listLone(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  listLone(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  listLone(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  listLone(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_LoneImages__Output>): grpc.ClientUnaryCall;
  
  Locate(argument: _skein_v1_WantedImage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  Locate(argument: _skein_v1_WantedImage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  Locate(argument: _skein_v1_WantedImage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  Locate(argument: _skein_v1_WantedImage, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  locate(argument: _skein_v1_WantedImage, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  locate(argument: _skein_v1_WantedImage, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  locate(argument: _skein_v1_WantedImage, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  locate(argument: _skein_v1_WantedImage, callback: grpc.requestCallback<_skein_v1_ImageLocation__Output>): grpc.ClientUnaryCall;
  
  Report(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Report(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Report(argument: _skein_v1_KeptImages, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  Report(argument: _skein_v1_KeptImages, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  report(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  report(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  report(argument: _skein_v1_KeptImages, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  report(argument: _skein_v1_KeptImages, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  Review(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  Review(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  Review(argument: _skein_v1_KeptImages, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  Review(argument: _skein_v1_KeptImages, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  review(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  review(argument: _skein_v1_KeptImages, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  review(argument: _skein_v1_KeptImages, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  review(argument: _skein_v1_KeptImages, callback: grpc.requestCallback<_skein_v1_ImageVerdicts__Output>): grpc.ClientUnaryCall;
  
}

export interface ImageCatalogHandlers extends grpc.UntypedServiceImplementation {
  Find: grpc.handleUnaryCall<_skein_v1_FindImageRequest__Output, _skein_v1_ImageClaims>;
  
  ListLone: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_LoneImages>;
  
  Locate: grpc.handleUnaryCall<_skein_v1_WantedImage__Output, _skein_v1_ImageLocation>;
  
  Report: grpc.handleUnaryCall<_skein_v1_KeptImages__Output, _skein_v1_Empty>;
  
  Review: grpc.handleUnaryCall<_skein_v1_KeptImages__Output, _skein_v1_ImageVerdicts>;
  
}

export interface ImageCatalogDefinition extends grpc.ServiceDefinition {
  Find: MethodDefinition<_skein_v1_FindImageRequest, _skein_v1_ImageClaims, _skein_v1_FindImageRequest__Output, _skein_v1_ImageClaims__Output>
  ListLone: MethodDefinition<_skein_v1_Empty, _skein_v1_LoneImages, _skein_v1_Empty__Output, _skein_v1_LoneImages__Output>
  Locate: MethodDefinition<_skein_v1_WantedImage, _skein_v1_ImageLocation, _skein_v1_WantedImage__Output, _skein_v1_ImageLocation__Output>
  Report: MethodDefinition<_skein_v1_KeptImages, _skein_v1_Empty, _skein_v1_KeptImages__Output, _skein_v1_Empty__Output>
  Review: MethodDefinition<_skein_v1_KeptImages, _skein_v1_ImageVerdicts, _skein_v1_KeptImages__Output, _skein_v1_ImageVerdicts__Output>
}

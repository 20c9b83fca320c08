// Original file: proto/control.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CancelOperationRequest as _skein_v1_CancelOperationRequest, CancelOperationRequest__Output as _skein_v1_CancelOperationRequest__Output } from '../../skein/v1/CancelOperationRequest.ts';
import type { ChangeMirrorRequest as _skein_v1_ChangeMirrorRequest, ChangeMirrorRequest__Output as _skein_v1_ChangeMirrorRequest__Output } from '../../skein/v1/ChangeMirrorRequest.ts';
import type { Cluster as _skein_v1_Cluster, Cluster__Output as _skein_v1_Cluster__Output } from '../../skein/v1/Cluster.ts';
import type { ClusterEvent as _skein_v1_ClusterEvent, ClusterEvent__Output as _skein_v1_ClusterEvent__Output } from '../../skein/v1/ClusterEvent.ts';
import type { Config as _skein_v1_Config, Config__Output as _skein_v1_Config__Output } from '../../skein/v1/Config.ts';
import type { CreateConfigRequest as _skein_v1_CreateConfigRequest, CreateConfigRequest__Output as _skein_v1_CreateConfigRequest__Output } from '../../skein/v1/CreateConfigRequest.ts';
import type { CreateNetworkRequest as _skein_v1_CreateNetworkRequest, CreateNetworkRequest__Output as _skein_v1_CreateNetworkRequest__Output } from '../../skein/v1/CreateNetworkRequest.ts';
import type { CreateSecretRequest as _skein_v1_CreateSecretRequest, CreateSecretRequest__Output as _skein_v1_CreateSecretRequest__Output } from '../../skein/v1/CreateSecretRequest.ts';
import type { CreateServiceRequest as _skein_v1_CreateServiceRequest, CreateServiceRequest__Output as _skein_v1_CreateServiceRequest__Output } from '../../skein/v1/CreateServiceRequest.ts';
import type { DataList as _skein_v1_DataList, DataList__Output as _skein_v1_DataList__Output } from '../../skein/v1/DataList.ts';
import type { DataMoves as _skein_v1_DataMoves, DataMoves__Output as _skein_v1_DataMoves__Output } from '../../skein/v1/DataMoves.ts';
import type { DataRelease as _skein_v1_DataRelease, DataRelease__Output as _skein_v1_DataRelease__Output } from '../../skein/v1/DataRelease.ts';
import type { DrainNodeRequest as _skein_v1_DrainNodeRequest, DrainNodeRequest__Output as _skein_v1_DrainNodeRequest__Output } from '../../skein/v1/DrainNodeRequest.ts';
import type { DryRun as _skein_v1_DryRun, DryRun__Output as _skein_v1_DryRun__Output } from '../../skein/v1/DryRun.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from '../../skein/v1/Empty.ts';
import type { GetOperationRequest as _skein_v1_GetOperationRequest, GetOperationRequest__Output as _skein_v1_GetOperationRequest__Output } from '../../skein/v1/GetOperationRequest.ts';
import type { GetServiceRequest as _skein_v1_GetServiceRequest, GetServiceRequest__Output as _skein_v1_GetServiceRequest__Output } from '../../skein/v1/GetServiceRequest.ts';
import type { GetStackRequest as _skein_v1_GetStackRequest, GetStackRequest__Output as _skein_v1_GetStackRequest__Output } from '../../skein/v1/GetStackRequest.ts';
import type { ListConfigsResponse as _skein_v1_ListConfigsResponse, ListConfigsResponse__Output as _skein_v1_ListConfigsResponse__Output } from '../../skein/v1/ListConfigsResponse.ts';
import type { ListDataRequest as _skein_v1_ListDataRequest, ListDataRequest__Output as _skein_v1_ListDataRequest__Output } from '../../skein/v1/ListDataRequest.ts';
import type { ListNetworksResponse as _skein_v1_ListNetworksResponse, ListNetworksResponse__Output as _skein_v1_ListNetworksResponse__Output } from '../../skein/v1/ListNetworksResponse.ts';
import type { ListNodesResponse as _skein_v1_ListNodesResponse, ListNodesResponse__Output as _skein_v1_ListNodesResponse__Output } from '../../skein/v1/ListNodesResponse.ts';
import type { ListRequest as _skein_v1_ListRequest, ListRequest__Output as _skein_v1_ListRequest__Output } from '../../skein/v1/ListRequest.ts';
import type { ListSecretsResponse as _skein_v1_ListSecretsResponse, ListSecretsResponse__Output as _skein_v1_ListSecretsResponse__Output } from '../../skein/v1/ListSecretsResponse.ts';
import type { ListServicesRequest as _skein_v1_ListServicesRequest, ListServicesRequest__Output as _skein_v1_ListServicesRequest__Output } from '../../skein/v1/ListServicesRequest.ts';
import type { ListServicesResponse as _skein_v1_ListServicesResponse, ListServicesResponse__Output as _skein_v1_ListServicesResponse__Output } from '../../skein/v1/ListServicesResponse.ts';
import type { ListTasksRequest as _skein_v1_ListTasksRequest, ListTasksRequest__Output as _skein_v1_ListTasksRequest__Output } from '../../skein/v1/ListTasksRequest.ts';
import type { ListTasksResponse as _skein_v1_ListTasksResponse, ListTasksResponse__Output as _skein_v1_ListTasksResponse__Output } from '../../skein/v1/ListTasksResponse.ts';
import type { LocalRoot as _skein_v1_LocalRoot, LocalRoot__Output as _skein_v1_LocalRoot__Output } from '../../skein/v1/LocalRoot.ts';
import type { MirrorAnswer as _skein_v1_MirrorAnswer, MirrorAnswer__Output as _skein_v1_MirrorAnswer__Output } from '../../skein/v1/MirrorAnswer.ts';
import type { MirrorList as _skein_v1_MirrorList, MirrorList__Output as _skein_v1_MirrorList__Output } from '../../skein/v1/MirrorList.ts';
import type { MoveDataRequest as _skein_v1_MoveDataRequest, MoveDataRequest__Output as _skein_v1_MoveDataRequest__Output } from '../../skein/v1/MoveDataRequest.ts';
import type { Network as _skein_v1_Network, Network__Output as _skein_v1_Network__Output } from '../../skein/v1/Network.ts';
import type { Node as _skein_v1_Node, Node__Output as _skein_v1_Node__Output } from '../../skein/v1/Node.ts';
import type { NodeCounts as _skein_v1_NodeCounts, NodeCounts__Output as _skein_v1_NodeCounts__Output } from '../../skein/v1/NodeCounts.ts';
import type { OperationList as _skein_v1_OperationList, OperationList__Output as _skein_v1_OperationList__Output } from '../../skein/v1/OperationList.ts';
import type { OperationView as _skein_v1_OperationView, OperationView__Output as _skein_v1_OperationView__Output } from '../../skein/v1/OperationView.ts';
import type { PromoteMirrorRequest as _skein_v1_PromoteMirrorRequest, PromoteMirrorRequest__Output as _skein_v1_PromoteMirrorRequest__Output } from '../../skein/v1/PromoteMirrorRequest.ts';
import type { Rebalance as _skein_v1_Rebalance, Rebalance__Output as _skein_v1_Rebalance__Output } from '../../skein/v1/Rebalance.ts';
import type { RebalanceServiceRequest as _skein_v1_RebalanceServiceRequest, RebalanceServiceRequest__Output as _skein_v1_RebalanceServiceRequest__Output } from '../../skein/v1/RebalanceServiceRequest.ts';
import type { Reference as _skein_v1_Reference, Reference__Output as _skein_v1_Reference__Output } from '../../skein/v1/Reference.ts';
import type { ReleaseDataRequest as _skein_v1_ReleaseDataRequest, ReleaseDataRequest__Output as _skein_v1_ReleaseDataRequest__Output } from '../../skein/v1/ReleaseDataRequest.ts';
import type { RemoveNodeRequest as _skein_v1_RemoveNodeRequest, RemoveNodeRequest__Output as _skein_v1_RemoveNodeRequest__Output } from '../../skein/v1/RemoveNodeRequest.ts';
import type { RemoveStackRequest as _skein_v1_RemoveStackRequest, RemoveStackRequest__Output as _skein_v1_RemoveStackRequest__Output } from '../../skein/v1/RemoveStackRequest.ts';
import type { Rollout as _skein_v1_Rollout, Rollout__Output as _skein_v1_Rollout__Output } from '../../skein/v1/Rollout.ts';
import type { Secret as _skein_v1_Secret, Secret__Output as _skein_v1_Secret__Output } from '../../skein/v1/Secret.ts';
import type { Service as _skein_v1_Service, Service__Output as _skein_v1_Service__Output } from '../../skein/v1/Service.ts';
import type { ServiceResponse as _skein_v1_ServiceResponse, ServiceResponse__Output as _skein_v1_ServiceResponse__Output } from '../../skein/v1/ServiceResponse.ts';
import type { StackList as _skein_v1_StackList, StackList__Output as _skein_v1_StackList__Output } from '../../skein/v1/StackList.ts';
import type { StackView as _skein_v1_StackView, StackView__Output as _skein_v1_StackView__Output } from '../../skein/v1/StackView.ts';
import type { StreamTasksRequest as _skein_v1_StreamTasksRequest, StreamTasksRequest__Output as _skein_v1_StreamTasksRequest__Output } from '../../skein/v1/StreamTasksRequest.ts';
import type { SubmitRolloutRequest as _skein_v1_SubmitRolloutRequest, SubmitRolloutRequest__Output as _skein_v1_SubmitRolloutRequest__Output } from '../../skein/v1/SubmitRolloutRequest.ts';
import type { SubmittedRollout as _skein_v1_SubmittedRollout, SubmittedRollout__Output as _skein_v1_SubmittedRollout__Output } from '../../skein/v1/SubmittedRollout.ts';
import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from '../../skein/v1/Task.ts';
import type { TaskExplanation as _skein_v1_TaskExplanation, TaskExplanation__Output as _skein_v1_TaskExplanation__Output } from '../../skein/v1/TaskExplanation.ts';
import type { TaskSlice as _skein_v1_TaskSlice, TaskSlice__Output as _skein_v1_TaskSlice__Output } from '../../skein/v1/TaskSlice.ts';
import type { UnlockKey as _skein_v1_UnlockKey, UnlockKey__Output as _skein_v1_UnlockKey__Output } from '../../skein/v1/UnlockKey.ts';
import type { UpdateClusterRequest as _skein_v1_UpdateClusterRequest, UpdateClusterRequest__Output as _skein_v1_UpdateClusterRequest__Output } from '../../skein/v1/UpdateClusterRequest.ts';
import type { UpdateConfigRequest as _skein_v1_UpdateConfigRequest, UpdateConfigRequest__Output as _skein_v1_UpdateConfigRequest__Output } from '../../skein/v1/UpdateConfigRequest.ts';
import type { UpdateNodeRequest as _skein_v1_UpdateNodeRequest, UpdateNodeRequest__Output as _skein_v1_UpdateNodeRequest__Output } from '../../skein/v1/UpdateNodeRequest.ts';
import type { UpdateSecretRequest as _skein_v1_UpdateSecretRequest, UpdateSecretRequest__Output as _skein_v1_UpdateSecretRequest__Output } from '../../skein/v1/UpdateSecretRequest.ts';
import type { UpdateServiceRequest as _skein_v1_UpdateServiceRequest, UpdateServiceRequest__Output as _skein_v1_UpdateServiceRequest__Output } from '../../skein/v1/UpdateServiceRequest.ts';

export interface ControlClient extends grpc.Client {
  CancelDataMove(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelDataMove(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelDataMove(argument: _skein_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelDataMove(argument: _skein_v1_CancelOperationRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelDataMove(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelDataMove(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelDataMove(argument: _skein_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelDataMove(argument: _skein_v1_CancelOperationRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  CancelOperation(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _skein_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _skein_v1_CancelOperationRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _skein_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _skein_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _skein_v1_CancelOperationRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  CancelRebalance(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelRebalance(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelRebalance(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  CancelRebalance(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelRebalance(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelRebalance(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelRebalance(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  cancelRebalance(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  ChangeMirror(argument: _skein_v1_ChangeMirrorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  ChangeMirror(argument: _skein_v1_ChangeMirrorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  ChangeMirror(argument: _skein_v1_ChangeMirrorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  ChangeMirror(argument: _skein_v1_ChangeMirrorRequest, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  changeMirror(argument: _skein_v1_ChangeMirrorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  changeMirror(argument: _skein_v1_ChangeMirrorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  changeMirror(argument: _skein_v1_ChangeMirrorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  changeMirror(argument: _skein_v1_ChangeMirrorRequest, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  
  CountNodes(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  CountNodes(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  CountNodes(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  CountNodes(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  countNodes(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  countNodes(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  countNodes(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  countNodes(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_NodeCounts__Output>): grpc.ClientUnaryCall;
  
  CreateConfig(argument: _skein_v1_CreateConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  CreateConfig(argument: _skein_v1_CreateConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  CreateConfig(argument: _skein_v1_CreateConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  CreateConfig(argument: _skein_v1_CreateConfigRequest, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  createConfig(argument: _skein_v1_CreateConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  createConfig(argument: _skein_v1_CreateConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  createConfig(argument: _skein_v1_CreateConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  createConfig(argument: _skein_v1_CreateConfigRequest, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  
  CreateNetwork(argument: _skein_v1_CreateNetworkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _skein_v1_CreateNetworkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _skein_v1_CreateNetworkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  CreateNetwork(argument: _skein_v1_CreateNetworkRequest, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  createNetwork(argument: _skein_v1_CreateNetworkRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  createNetwork(argument: _skein_v1_CreateNetworkRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  createNetwork(argument: _skein_v1_CreateNetworkRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  createNetwork(argument: _skein_v1_CreateNetworkRequest, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  
  CreateSecret(argument: _skein_v1_CreateSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  CreateSecret(argument: _skein_v1_CreateSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  CreateSecret(argument: _skein_v1_CreateSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  CreateSecret(argument: _skein_v1_CreateSecretRequest, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  createSecret(argument: _skein_v1_CreateSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  createSecret(argument: _skein_v1_CreateSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  createSecret(argument: _skein_v1_CreateSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  createSecret(argument: _skein_v1_CreateSecretRequest, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  
  CreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  CreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  CreateService(argument: _skein_v1_CreateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  CreateService(argument: _skein_v1_CreateServiceRequest, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  createService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  createService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  createService(argument: _skein_v1_CreateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  createService(argument: _skein_v1_CreateServiceRequest, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  
  DrainNode(argument: _skein_v1_DrainNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  DrainNode(argument: _skein_v1_DrainNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  DrainNode(argument: _skein_v1_DrainNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  DrainNode(argument: _skein_v1_DrainNodeRequest, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  drainNode(argument: _skein_v1_DrainNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  drainNode(argument: _skein_v1_DrainNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  drainNode(argument: _skein_v1_DrainNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  drainNode(argument: _skein_v1_DrainNodeRequest, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  
  ExplainTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  ExplainTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  ExplainTask(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  ExplainTask(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  explainTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  explainTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  explainTask(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  explainTask(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_TaskExplanation__Output>): grpc.ClientUnaryCall;
  
  GetCluster(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  GetCluster(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  GetCluster(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  GetCluster(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  getCluster(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  getCluster(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  getCluster(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  getCluster(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  
  GetConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  GetConfig(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  getConfig(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  
  GetLocalRoot(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  GetLocalRoot(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  GetLocalRoot(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  GetLocalRoot(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  getLocalRoot(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  getLocalRoot(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  getLocalRoot(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  getLocalRoot(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_LocalRoot__Output>): grpc.ClientUnaryCall;
  
  GetNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  GetNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  GetNetwork(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  GetNetwork(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  getNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  getNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  getNetwork(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  getNetwork(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Network__Output>): grpc.ClientUnaryCall;
  
  GetNode(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  GetNode(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  GetNode(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  GetNode(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  getNode(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  getNode(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  getNode(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  getNode(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  
  GetOperation(argument: _skein_v1_GetOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  GetOperation(argument: _skein_v1_GetOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  GetOperation(argument: _skein_v1_GetOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  GetOperation(argument: _skein_v1_GetOperationRequest, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  getOperation(argument: _skein_v1_GetOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  getOperation(argument: _skein_v1_GetOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  getOperation(argument: _skein_v1_GetOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  getOperation(argument: _skein_v1_GetOperationRequest, callback: grpc.requestCallback<_skein_v1_OperationView__Output>): grpc.ClientUnaryCall;
  
  GetRollout(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  GetRollout(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  GetRollout(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  GetRollout(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  getRollout(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  getRollout(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  getRollout(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  getRollout(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Rollout__Output>): grpc.ClientUnaryCall;
  
  GetSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  GetSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  GetSecret(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  GetSecret(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  getSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  getSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  getSecret(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  getSecret(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  
  GetService(argument: _skein_v1_GetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  GetService(argument: _skein_v1_GetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  GetService(argument: _skein_v1_GetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  GetService(argument: _skein_v1_GetServiceRequest, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  getService(argument: _skein_v1_GetServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  getService(argument: _skein_v1_GetServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  getService(argument: _skein_v1_GetServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  getService(argument: _skein_v1_GetServiceRequest, callback: grpc.requestCallback<_skein_v1_Service__Output>): grpc.ClientUnaryCall;
  
  GetStack(argument: _skein_v1_GetStackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  GetStack(argument: _skein_v1_GetStackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  GetStack(argument: _skein_v1_GetStackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  GetStack(argument: _skein_v1_GetStackRequest, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  getStack(argument: _skein_v1_GetStackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  getStack(argument: _skein_v1_GetStackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  getStack(argument: _skein_v1_GetStackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  getStack(argument: _skein_v1_GetStackRequest, callback: grpc.requestCallback<_skein_v1_StackView__Output>): grpc.ClientUnaryCall;
  
  GetTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  GetTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  GetTask(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  GetTask(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  getTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  getTask(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  getTask(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  getTask(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Task__Output>): grpc.ClientUnaryCall;
  
  GetUnlockKey(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  GetUnlockKey(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  getUnlockKey(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_UnlockKey__Output>): grpc.ClientUnaryCall;
  
  ListConfigs(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  ListConfigs(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  ListConfigs(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  ListConfigs(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  listConfigs(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  listConfigs(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  listConfigs(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  listConfigs(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListConfigsResponse__Output>): grpc.ClientUnaryCall;
  
  ListData(argument: _skein_v1_ListDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  ListData(argument: _skein_v1_ListDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  ListData(argument: _skein_v1_ListDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  ListData(argument: _skein_v1_ListDataRequest, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  listData(argument: _skein_v1_ListDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  listData(argument: _skein_v1_ListDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  listData(argument: _skein_v1_ListDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  listData(argument: _skein_v1_ListDataRequest, callback: grpc.requestCallback<_skein_v1_DataList__Output>): grpc.ClientUnaryCall;
  
  ListDataMoves(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  ListDataMoves(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  ListDataMoves(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  ListDataMoves(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  listDataMoves(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  listDataMoves(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  listDataMoves(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  listDataMoves(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  
  ListMirrors(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  ListMirrors(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  ListMirrors(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  ListMirrors(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  listMirrors(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  listMirrors(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  listMirrors(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  listMirrors(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_MirrorList__Output>): grpc.ClientUnaryCall;
  
  ListNetworks(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  ListNetworks(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  ListNetworks(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  ListNetworks(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  listNetworks(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  listNetworks(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  listNetworks(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  listNetworks(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListNetworksResponse__Output>): grpc.ClientUnaryCall;
  
  ListNodes(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  ListNodes(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  listNodes(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListNodesResponse__Output>): grpc.ClientUnaryCall;
  
  ListOperations(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_OperationList__Output>): grpc.ClientUnaryCall;
  
  ListSecrets(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  ListSecrets(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _skein_v1_ListRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _skein_v1_ListRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  listSecrets(argument: _skein_v1_ListRequest, callback: grpc.requestCallback<_skein_v1_ListSecretsResponse__Output>): grpc.ClientUnaryCall;
  
  ListServices(argument: _skein_v1_ListServicesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  ListServices(argument: _skein_v1_ListServicesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  ListServices(argument: _skein_v1_ListServicesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  ListServices(argument: _skein_v1_ListServicesRequest, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  listServices(argument: _skein_v1_ListServicesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  listServices(argument: _skein_v1_ListServicesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  listServices(argument: _skein_v1_ListServicesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  listServices(argument: _skein_v1_ListServicesRequest, callback: grpc.requestCallback<_skein_v1_ListServicesResponse__Output>): grpc.ClientUnaryCall;
  
  ListStacks(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  ListStacks(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  ListStacks(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  ListStacks(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  listStacks(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  listStacks(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  listStacks(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  listStacks(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_StackList__Output>): grpc.ClientUnaryCall;
  
  ListTasks(argument: _skein_v1_ListTasksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  ListTasks(argument: _skein_v1_ListTasksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  ListTasks(argument: _skein_v1_ListTasksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  ListTasks(argument: _skein_v1_ListTasksRequest, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  listTasks(argument: _skein_v1_ListTasksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  listTasks(argument: _skein_v1_ListTasksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  listTasks(argument: _skein_v1_ListTasksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  listTasks(argument: _skein_v1_ListTasksRequest, callback: grpc.requestCallback<_skein_v1_ListTasksResponse__Output>): grpc.ClientUnaryCall;
  
  MoveData(argument: _skein_v1_MoveDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  MoveData(argument: _skein_v1_MoveDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  MoveData(argument: _skein_v1_MoveDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  MoveData(argument: _skein_v1_MoveDataRequest, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  moveData(argument: _skein_v1_MoveDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  moveData(argument: _skein_v1_MoveDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  moveData(argument: _skein_v1_MoveDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  moveData(argument: _skein_v1_MoveDataRequest, callback: grpc.requestCallback<_skein_v1_DataMoves__Output>): grpc.ClientUnaryCall;
  
  PromoteMirror(argument: _skein_v1_PromoteMirrorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  PromoteMirror(argument: _skein_v1_PromoteMirrorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  PromoteMirror(argument: _skein_v1_PromoteMirrorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  PromoteMirror(argument: _skein_v1_PromoteMirrorRequest, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  promoteMirror(argument: _skein_v1_PromoteMirrorRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  promoteMirror(argument: _skein_v1_PromoteMirrorRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  promoteMirror(argument: _skein_v1_PromoteMirrorRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  promoteMirror(argument: _skein_v1_PromoteMirrorRequest, callback: grpc.requestCallback<_skein_v1_MirrorAnswer__Output>): grpc.ClientUnaryCall;
  
  PromoteService(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  PromoteService(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  PromoteService(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  PromoteService(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  promoteService(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  promoteService(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  promoteService(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  promoteService(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RebalanceService(argument: _skein_v1_RebalanceServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  RebalanceService(argument: _skein_v1_RebalanceServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  RebalanceService(argument: _skein_v1_RebalanceServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  RebalanceService(argument: _skein_v1_RebalanceServiceRequest, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  rebalanceService(argument: _skein_v1_RebalanceServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  rebalanceService(argument: _skein_v1_RebalanceServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  rebalanceService(argument: _skein_v1_RebalanceServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  rebalanceService(argument: _skein_v1_RebalanceServiceRequest, callback: grpc.requestCallback<_skein_v1_Rebalance__Output>): grpc.ClientUnaryCall;
  
  ReleaseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  ReleaseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  ReleaseData(argument: _skein_v1_ReleaseDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  ReleaseData(argument: _skein_v1_ReleaseDataRequest, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  releaseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  releaseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  releaseData(argument: _skein_v1_ReleaseDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  releaseData(argument: _skein_v1_ReleaseDataRequest, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  
  RemoveConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveConfig(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeConfig(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeConfig(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeConfig(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNetwork(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNetwork(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNetwork(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNetwork(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveNode(argument: _skein_v1_RemoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _skein_v1_RemoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _skein_v1_RemoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveNode(argument: _skein_v1_RemoveNodeRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _skein_v1_RemoveNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _skein_v1_RemoveNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _skein_v1_RemoveNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeNode(argument: _skein_v1_RemoveNodeRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveSecret(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeSecret(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeSecret(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeSecret(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveService(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveService(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveService(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveService(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeService(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeService(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeService(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeService(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RemoveStack(argument: _skein_v1_RemoveStackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveStack(argument: _skein_v1_RemoveStackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveStack(argument: _skein_v1_RemoveStackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RemoveStack(argument: _skein_v1_RemoveStackRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeStack(argument: _skein_v1_RemoveStackRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeStack(argument: _skein_v1_RemoveStackRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeStack(argument: _skein_v1_RemoveStackRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  removeStack(argument: _skein_v1_RemoveStackRequest, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RenewCertificate(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RenewCertificate(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RenewCertificate(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RenewCertificate(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  renewCertificate(argument: _skein_v1_Reference, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  renewCertificate(argument: _skein_v1_Reference, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  renewCertificate(argument: _skein_v1_Reference, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  renewCertificate(argument: _skein_v1_Reference, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  RotateNetworkKeys(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RotateNetworkKeys(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RotateNetworkKeys(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  RotateNetworkKeys(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  rotateNetworkKeys(argument: _skein_v1_Empty, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  rotateNetworkKeys(argument: _skein_v1_Empty, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  rotateNetworkKeys(argument: _skein_v1_Empty, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  rotateNetworkKeys(argument: _skein_v1_Empty, callback: grpc.requestCallback<_skein_v1_Empty__Output>): grpc.ClientUnaryCall;
  
  StreamTasks(argument: _skein_v1_StreamTasksRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_TaskSlice__Output>;
  StreamTasks(argument: _skein_v1_StreamTasksRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_TaskSlice__Output>;
  streamTasks(argument: _skein_v1_StreamTasksRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_TaskSlice__Output>;
  streamTasks(argument: _skein_v1_StreamTasksRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_TaskSlice__Output>;
  
  SubmitRollout(argument: _skein_v1_SubmitRolloutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  SubmitRollout(argument: _skein_v1_SubmitRolloutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  SubmitRollout(argument: _skein_v1_SubmitRolloutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  SubmitRollout(argument: _skein_v1_SubmitRolloutRequest, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  submitRollout(argument: _skein_v1_SubmitRolloutRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  submitRollout(argument: _skein_v1_SubmitRolloutRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  submitRollout(argument: _skein_v1_SubmitRolloutRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  submitRollout(argument: _skein_v1_SubmitRolloutRequest, callback: grpc.requestCallback<_skein_v1_SubmittedRollout__Output>): grpc.ClientUnaryCall;
  
  TryCreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryCreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryCreateService(argument: _skein_v1_CreateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryCreateService(argument: _skein_v1_CreateServiceRequest, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryCreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryCreateService(argument: _skein_v1_CreateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryCreateService(argument: _skein_v1_CreateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryCreateService(argument: _skein_v1_CreateServiceRequest, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  
  TryUpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryUpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryUpdateService(argument: _skein_v1_UpdateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  TryUpdateService(argument: _skein_v1_UpdateServiceRequest, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryUpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryUpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryUpdateService(argument: _skein_v1_UpdateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  tryUpdateService(argument: _skein_v1_UpdateServiceRequest, callback: grpc.requestCallback<_skein_v1_DryRun__Output>): grpc.ClientUnaryCall;
  
  UpdateCluster(argument: _skein_v1_UpdateClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _skein_v1_UpdateClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _skein_v1_UpdateClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  UpdateCluster(argument: _skein_v1_UpdateClusterRequest, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  updateCluster(argument: _skein_v1_UpdateClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  updateCluster(argument: _skein_v1_UpdateClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  updateCluster(argument: _skein_v1_UpdateClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  updateCluster(argument: _skein_v1_UpdateClusterRequest, callback: grpc.requestCallback<_skein_v1_Cluster__Output>): grpc.ClientUnaryCall;
  
  UpdateConfig(argument: _skein_v1_UpdateConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _skein_v1_UpdateConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _skein_v1_UpdateConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  UpdateConfig(argument: _skein_v1_UpdateConfigRequest, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  updateConfig(argument: _skein_v1_UpdateConfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  updateConfig(argument: _skein_v1_UpdateConfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  updateConfig(argument: _skein_v1_UpdateConfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  updateConfig(argument: _skein_v1_UpdateConfigRequest, callback: grpc.requestCallback<_skein_v1_Config__Output>): grpc.ClientUnaryCall;
  
  UpdateNode(argument: _skein_v1_UpdateNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  UpdateNode(argument: _skein_v1_UpdateNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  UpdateNode(argument: _skein_v1_UpdateNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  UpdateNode(argument: _skein_v1_UpdateNodeRequest, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  updateNode(argument: _skein_v1_UpdateNodeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  updateNode(argument: _skein_v1_UpdateNodeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  updateNode(argument: _skein_v1_UpdateNodeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  updateNode(argument: _skein_v1_UpdateNodeRequest, callback: grpc.requestCallback<_skein_v1_Node__Output>): grpc.ClientUnaryCall;
  
  UpdateSecret(argument: _skein_v1_UpdateSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _skein_v1_UpdateSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _skein_v1_UpdateSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  UpdateSecret(argument: _skein_v1_UpdateSecretRequest, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  updateSecret(argument: _skein_v1_UpdateSecretRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  updateSecret(argument: _skein_v1_UpdateSecretRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  updateSecret(argument: _skein_v1_UpdateSecretRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  updateSecret(argument: _skein_v1_UpdateSecretRequest, callback: grpc.requestCallback<_skein_v1_Secret__Output>): grpc.ClientUnaryCall;
  
  UpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  UpdateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  UpdateService(argument: _skein_v1_UpdateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  UpdateService(argument: _skein_v1_UpdateServiceRequest, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  updateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  updateService(argument: _skein_v1_UpdateServiceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  updateService(argument: _skein_v1_UpdateServiceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  updateService(argument: _skein_v1_UpdateServiceRequest, callback: grpc.requestCallback<_skein_v1_ServiceResponse__Output>): grpc.ClientUnaryCall;
  
  UseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  UseData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  UseData(argument: _skein_v1_ReleaseDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  UseData(argument: _skein_v1_ReleaseDataRequest, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  useData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  useData(argument: _skein_v1_ReleaseDataRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  useData(argument: _skein_v1_ReleaseDataRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  useData(argument: _skein_v1_ReleaseDataRequest, callback: grpc.requestCallback<_skein_v1_DataRelease__Output>): grpc.ClientUnaryCall;
  
  WatchEvents(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ClusterEvent__Output>;
  WatchEvents(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ClusterEvent__Output>;
  watchEvents(argument: _skein_v1_Empty, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ClusterEvent__Output>;
  watchEvents(argument: _skein_v1_Empty, options?: grpc.CallOptions): grpc.ClientReadableStream<_skein_v1_ClusterEvent__Output>;
  
}

export interface ControlHandlers extends grpc.UntypedServiceImplementation {
  CancelDataMove: grpc.handleUnaryCall<_skein_v1_CancelOperationRequest__Output, _skein_v1_Empty>;
  
  CancelOperation: grpc.handleUnaryCall<_skein_v1_CancelOperationRequest__Output, _skein_v1_Empty>;
  
  CancelRebalance: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  ChangeMirror: grpc.handleUnaryCall<_skein_v1_ChangeMirrorRequest__Output, _skein_v1_MirrorAnswer>;
  
  CountNodes: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_NodeCounts>;
  
  CreateConfig: grpc.handleUnaryCall<_skein_v1_CreateConfigRequest__Output, _skein_v1_Config>;
  
  CreateNetwork: grpc.handleUnaryCall<_skein_v1_CreateNetworkRequest__Output, _skein_v1_Network>;
  
  CreateSecret: grpc.handleUnaryCall<_skein_v1_CreateSecretRequest__Output, _skein_v1_Secret>;
  
  CreateService: grpc.handleUnaryCall<_skein_v1_CreateServiceRequest__Output, _skein_v1_ServiceResponse>;
  
  DrainNode: grpc.handleUnaryCall<_skein_v1_DrainNodeRequest__Output, _skein_v1_Node>;
  
  ExplainTask: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_TaskExplanation>;
  
  GetCluster: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_Cluster>;
  
  GetConfig: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Config>;
  
  GetLocalRoot: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_LocalRoot>;
  
  GetNetwork: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Network>;
  
  GetNode: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Node>;
  
  GetOperation: grpc.handleUnaryCall<_skein_v1_GetOperationRequest__Output, _skein_v1_OperationView>;
  
  GetRollout: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Rollout>;
  
  GetSecret: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Secret>;
  
  GetService: grpc.handleUnaryCall<_skein_v1_GetServiceRequest__Output, _skein_v1_Service>;
  
  GetStack: grpc.handleUnaryCall<_skein_v1_GetStackRequest__Output, _skein_v1_StackView>;
  
  GetTask: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Task>;
  
  GetUnlockKey: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_UnlockKey>;
  
  ListConfigs: grpc.handleUnaryCall<_skein_v1_ListRequest__Output, _skein_v1_ListConfigsResponse>;
  
  ListData: grpc.handleUnaryCall<_skein_v1_ListDataRequest__Output, _skein_v1_DataList>;
  
  ListDataMoves: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_DataMoves>;
  
  ListMirrors: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_MirrorList>;
  
  ListNetworks: grpc.handleUnaryCall<_skein_v1_ListRequest__Output, _skein_v1_ListNetworksResponse>;
  
  ListNodes: grpc.handleUnaryCall<_skein_v1_ListRequest__Output, _skein_v1_ListNodesResponse>;
  
  ListOperations: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_OperationList>;
  
  ListSecrets: grpc.handleUnaryCall<_skein_v1_ListRequest__Output, _skein_v1_ListSecretsResponse>;
  
  ListServices: grpc.handleUnaryCall<_skein_v1_ListServicesRequest__Output, _skein_v1_ListServicesResponse>;
  
  ListStacks: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_StackList>;
  
  ListTasks: grpc.handleUnaryCall<_skein_v1_ListTasksRequest__Output, _skein_v1_ListTasksResponse>;
  
  MoveData: grpc.handleUnaryCall<_skein_v1_MoveDataRequest__Output, _skein_v1_DataMoves>;
  
  PromoteMirror: grpc.handleUnaryCall<_skein_v1_PromoteMirrorRequest__Output, _skein_v1_MirrorAnswer>;
  
  PromoteService: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RebalanceService: grpc.handleUnaryCall<_skein_v1_RebalanceServiceRequest__Output, _skein_v1_Rebalance>;
  
  ReleaseData: grpc.handleUnaryCall<_skein_v1_ReleaseDataRequest__Output, _skein_v1_DataRelease>;
  
  RemoveConfig: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RemoveNetwork: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RemoveNode: grpc.handleUnaryCall<_skein_v1_RemoveNodeRequest__Output, _skein_v1_Empty>;
  
  RemoveSecret: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RemoveService: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RemoveStack: grpc.handleUnaryCall<_skein_v1_RemoveStackRequest__Output, _skein_v1_Empty>;
  
  RenewCertificate: grpc.handleUnaryCall<_skein_v1_Reference__Output, _skein_v1_Empty>;
  
  RotateNetworkKeys: grpc.handleUnaryCall<_skein_v1_Empty__Output, _skein_v1_Empty>;
  
  StreamTasks: grpc.handleServerStreamingCall<_skein_v1_StreamTasksRequest__Output, _skein_v1_TaskSlice>;
  
  SubmitRollout: grpc.handleUnaryCall<_skein_v1_SubmitRolloutRequest__Output, _skein_v1_SubmittedRollout>;
  
  TryCreateService: grpc.handleUnaryCall<_skein_v1_CreateServiceRequest__Output, _skein_v1_DryRun>;
  
  TryUpdateService: grpc.handleUnaryCall<_skein_v1_UpdateServiceRequest__Output, _skein_v1_DryRun>;
  
  UpdateCluster: grpc.handleUnaryCall<_skein_v1_UpdateClusterRequest__Output, _skein_v1_Cluster>;
  
  UpdateConfig: grpc.handleUnaryCall<_skein_v1_UpdateConfigRequest__Output, _skein_v1_Config>;
  
  UpdateNode: grpc.handleUnaryCall<_skein_v1_UpdateNodeRequest__Output, _skein_v1_Node>;
  
  UpdateSecret: grpc.handleUnaryCall<_skein_v1_UpdateSecretRequest__Output, _skein_v1_Secret>;
  
  UpdateService: grpc.handleUnaryCall<_skein_v1_UpdateServiceRequest__Output, _skein_v1_ServiceResponse>;
  
  UseData: grpc.handleUnaryCall<_skein_v1_ReleaseDataRequest__Output, _skein_v1_DataRelease>;
  
  WatchEvents: grpc.handleServerStreamingCall<_skein_v1_Empty__Output, _skein_v1_ClusterEvent>;
  
}

export interface ControlDefinition extends grpc.ServiceDefinition {
  CancelDataMove: MethodDefinition<_skein_v1_CancelOperationRequest, _skein_v1_Empty, _skein_v1_CancelOperationRequest__Output, _skein_v1_Empty__Output>
  CancelOperation: MethodDefinition<_skein_v1_CancelOperationRequest, _skein_v1_Empty, _skein_v1_CancelOperationRequest__Output, _skein_v1_Empty__Output>
  CancelRebalance: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  ChangeMirror: MethodDefinition<_skein_v1_ChangeMirrorRequest, _skein_v1_MirrorAnswer, _skein_v1_ChangeMirrorRequest__Output, _skein_v1_MirrorAnswer__Output>
  CountNodes: MethodDefinition<_skein_v1_Empty, _skein_v1_NodeCounts, _skein_v1_Empty__Output, _skein_v1_NodeCounts__Output>
  CreateConfig: MethodDefinition<_skein_v1_CreateConfigRequest, _skein_v1_Config, _skein_v1_CreateConfigRequest__Output, _skein_v1_Config__Output>
  CreateNetwork: MethodDefinition<_skein_v1_CreateNetworkRequest, _skein_v1_Network, _skein_v1_CreateNetworkRequest__Output, _skein_v1_Network__Output>
  CreateSecret: MethodDefinition<_skein_v1_CreateSecretRequest, _skein_v1_Secret, _skein_v1_CreateSecretRequest__Output, _skein_v1_Secret__Output>
  CreateService: MethodDefinition<_skein_v1_CreateServiceRequest, _skein_v1_ServiceResponse, _skein_v1_CreateServiceRequest__Output, _skein_v1_ServiceResponse__Output>
  DrainNode: MethodDefinition<_skein_v1_DrainNodeRequest, _skein_v1_Node, _skein_v1_DrainNodeRequest__Output, _skein_v1_Node__Output>
  ExplainTask: MethodDefinition<_skein_v1_Reference, _skein_v1_TaskExplanation, _skein_v1_Reference__Output, _skein_v1_TaskExplanation__Output>
  GetCluster: MethodDefinition<_skein_v1_Empty, _skein_v1_Cluster, _skein_v1_Empty__Output, _skein_v1_Cluster__Output>
  GetConfig: MethodDefinition<_skein_v1_Reference, _skein_v1_Config, _skein_v1_Reference__Output, _skein_v1_Config__Output>
  GetLocalRoot: MethodDefinition<_skein_v1_Empty, _skein_v1_LocalRoot, _skein_v1_Empty__Output, _skein_v1_LocalRoot__Output>
  GetNetwork: MethodDefinition<_skein_v1_Reference, _skein_v1_Network, _skein_v1_Reference__Output, _skein_v1_Network__Output>
  GetNode: MethodDefinition<_skein_v1_Reference, _skein_v1_Node, _skein_v1_Reference__Output, _skein_v1_Node__Output>
  GetOperation: MethodDefinition<_skein_v1_GetOperationRequest, _skein_v1_OperationView, _skein_v1_GetOperationRequest__Output, _skein_v1_OperationView__Output>
  GetRollout: MethodDefinition<_skein_v1_Reference, _skein_v1_Rollout, _skein_v1_Reference__Output, _skein_v1_Rollout__Output>
  GetSecret: MethodDefinition<_skein_v1_Reference, _skein_v1_Secret, _skein_v1_Reference__Output, _skein_v1_Secret__Output>
  GetService: MethodDefinition<_skein_v1_GetServiceRequest, _skein_v1_Service, _skein_v1_GetServiceRequest__Output, _skein_v1_Service__Output>
  GetStack: MethodDefinition<_skein_v1_GetStackRequest, _skein_v1_StackView, _skein_v1_GetStackRequest__Output, _skein_v1_StackView__Output>
  GetTask: MethodDefinition<_skein_v1_Reference, _skein_v1_Task, _skein_v1_Reference__Output, _skein_v1_Task__Output>
  GetUnlockKey: MethodDefinition<_skein_v1_Empty, _skein_v1_UnlockKey, _skein_v1_Empty__Output, _skein_v1_UnlockKey__Output>
  ListConfigs: MethodDefinition<_skein_v1_ListRequest, _skein_v1_ListConfigsResponse, _skein_v1_ListRequest__Output, _skein_v1_ListConfigsResponse__Output>
  ListData: MethodDefinition<_skein_v1_ListDataRequest, _skein_v1_DataList, _skein_v1_ListDataRequest__Output, _skein_v1_DataList__Output>
  ListDataMoves: MethodDefinition<_skein_v1_Empty, _skein_v1_DataMoves, _skein_v1_Empty__Output, _skein_v1_DataMoves__Output>
  ListMirrors: MethodDefinition<_skein_v1_Empty, _skein_v1_MirrorList, _skein_v1_Empty__Output, _skein_v1_MirrorList__Output>
  ListNetworks: MethodDefinition<_skein_v1_ListRequest, _skein_v1_ListNetworksResponse, _skein_v1_ListRequest__Output, _skein_v1_ListNetworksResponse__Output>
  ListNodes: MethodDefinition<_skein_v1_ListRequest, _skein_v1_ListNodesResponse, _skein_v1_ListRequest__Output, _skein_v1_ListNodesResponse__Output>
  ListOperations: MethodDefinition<_skein_v1_Empty, _skein_v1_OperationList, _skein_v1_Empty__Output, _skein_v1_OperationList__Output>
  ListSecrets: MethodDefinition<_skein_v1_ListRequest, _skein_v1_ListSecretsResponse, _skein_v1_ListRequest__Output, _skein_v1_ListSecretsResponse__Output>
  ListServices: MethodDefinition<_skein_v1_ListServicesRequest, _skein_v1_ListServicesResponse, _skein_v1_ListServicesRequest__Output, _skein_v1_ListServicesResponse__Output>
  ListStacks: MethodDefinition<_skein_v1_Empty, _skein_v1_StackList, _skein_v1_Empty__Output, _skein_v1_StackList__Output>
  ListTasks: MethodDefinition<_skein_v1_ListTasksRequest, _skein_v1_ListTasksResponse, _skein_v1_ListTasksRequest__Output, _skein_v1_ListTasksResponse__Output>
  MoveData: MethodDefinition<_skein_v1_MoveDataRequest, _skein_v1_DataMoves, _skein_v1_MoveDataRequest__Output, _skein_v1_DataMoves__Output>
  PromoteMirror: MethodDefinition<_skein_v1_PromoteMirrorRequest, _skein_v1_MirrorAnswer, _skein_v1_PromoteMirrorRequest__Output, _skein_v1_MirrorAnswer__Output>
  PromoteService: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RebalanceService: MethodDefinition<_skein_v1_RebalanceServiceRequest, _skein_v1_Rebalance, _skein_v1_RebalanceServiceRequest__Output, _skein_v1_Rebalance__Output>
  ReleaseData: MethodDefinition<_skein_v1_ReleaseDataRequest, _skein_v1_DataRelease, _skein_v1_ReleaseDataRequest__Output, _skein_v1_DataRelease__Output>
  RemoveConfig: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RemoveNetwork: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RemoveNode: MethodDefinition<_skein_v1_RemoveNodeRequest, _skein_v1_Empty, _skein_v1_RemoveNodeRequest__Output, _skein_v1_Empty__Output>
  RemoveSecret: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RemoveService: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RemoveStack: MethodDefinition<_skein_v1_RemoveStackRequest, _skein_v1_Empty, _skein_v1_RemoveStackRequest__Output, _skein_v1_Empty__Output>
  RenewCertificate: MethodDefinition<_skein_v1_Reference, _skein_v1_Empty, _skein_v1_Reference__Output, _skein_v1_Empty__Output>
  RotateNetworkKeys: MethodDefinition<_skein_v1_Empty, _skein_v1_Empty, _skein_v1_Empty__Output, _skein_v1_Empty__Output>
  StreamTasks: MethodDefinition<_skein_v1_StreamTasksRequest, _skein_v1_TaskSlice, _skein_v1_StreamTasksRequest__Output, _skein_v1_TaskSlice__Output>
  SubmitRollout: MethodDefinition<_skein_v1_SubmitRolloutRequest, _skein_v1_SubmittedRollout, _skein_v1_SubmitRolloutRequest__Output, _skein_v1_SubmittedRollout__Output>
  TryCreateService: MethodDefinition<_skein_v1_CreateServiceRequest, _skein_v1_DryRun, _skein_v1_CreateServiceRequest__Output, _skein_v1_DryRun__Output>
  TryUpdateService: MethodDefinition<_skein_v1_UpdateServiceRequest, _skein_v1_DryRun, _skein_v1_UpdateServiceRequest__Output, _skein_v1_DryRun__Output>
  UpdateCluster: MethodDefinition<_skein_v1_UpdateClusterRequest, _skein_v1_Cluster, _skein_v1_UpdateClusterRequest__Output, _skein_v1_Cluster__Output>
  UpdateConfig: MethodDefinition<_skein_v1_UpdateConfigRequest, _skein_v1_Config, _skein_v1_UpdateConfigRequest__Output, _skein_v1_Config__Output>
  UpdateNode: MethodDefinition<_skein_v1_UpdateNodeRequest, _skein_v1_Node, _skein_v1_UpdateNodeRequest__Output, _skein_v1_Node__Output>
  UpdateSecret: MethodDefinition<_skein_v1_UpdateSecretRequest, _skein_v1_Secret, _skein_v1_UpdateSecretRequest__Output, _skein_v1_Secret__Output>
  UpdateService: MethodDefinition<_skein_v1_UpdateServiceRequest, _skein_v1_ServiceResponse, _skein_v1_UpdateServiceRequest__Output, _skein_v1_ServiceResponse__Output>
  UseData: MethodDefinition<_skein_v1_ReleaseDataRequest, _skein_v1_DataRelease, _skein_v1_ReleaseDataRequest__Output, _skein_v1_DataRelease__Output>
  WatchEvents: MethodDefinition<_skein_v1_Empty, _skein_v1_ClusterEvent, _skein_v1_Empty__Output, _skein_v1_ClusterEvent__Output>
}

import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { BuildAnswer as _buildkit_BuildAnswer, BuildAnswer__Output as _buildkit_BuildAnswer__Output } from './buildkit/BuildAnswer.ts';
import type { BuildRequest as _buildkit_BuildRequest, BuildRequest__Output as _buildkit_BuildRequest__Output } from './buildkit/BuildRequest.ts';
import type { Bytes as _buildkit_Bytes, Bytes__Output as _buildkit_Bytes__Output } from './buildkit/Bytes.ts';
import type { Caches as _buildkit_Caches, Caches__Output as _buildkit_Caches__Output } from './buildkit/Caches.ts';
import type { Capabilities as _buildkit_Capabilities, Capabilities__Output as _buildkit_Capabilities__Output } from './buildkit/Capabilities.ts';
import type { Capability as _buildkit_Capability, Capability__Output as _buildkit_Capability__Output } from './buildkit/Capability.ts';
import type { Count as _buildkit_Count, Count__Output as _buildkit_Count__Output } from './buildkit/Count.ts';
import type { Ending as _buildkit_Ending, Ending__Output as _buildkit_Ending__Output } from './buildkit/Ending.ts';
import type { Exporter as _buildkit_Exporter, Exporter__Output as _buildkit_Exporter__Output } from './buildkit/Exporter.ts';
import type { Failure as _buildkit_Failure, Failure__Output as _buildkit_Failure__Output } from './buildkit/Failure.ts';
import type { File as _buildkit_File, File__Output as _buildkit_File__Output } from './buildkit/File.ts';
import type { FileAnswer as _buildkit_FileAnswer, FileAnswer__Output as _buildkit_FileAnswer__Output } from './buildkit/FileAnswer.ts';
import type { FileRequest as _buildkit_FileRequest, FileRequest__Output as _buildkit_FileRequest__Output } from './buildkit/FileRequest.ts';
import type { FrontendAnswer as _buildkit_FrontendAnswer, FrontendAnswer__Output as _buildkit_FrontendAnswer__Output } from './buildkit/FrontendAnswer.ts';
import type { FrontendRequest as _buildkit_FrontendRequest, FrontendRequest__Output as _buildkit_FrontendRequest__Output } from './buildkit/FrontendRequest.ts';
import type { Graph as _buildkit_Graph, Graph__Output as _buildkit_Graph__Output } from './buildkit/Graph.ts';
import type { Login as _buildkit_Login, Login__Output as _buildkit_Login__Output } from './buildkit/Login.ts';
import type { Name as _buildkit_Name, Name__Output as _buildkit_Name__Output } from './buildkit/Name.ts';
import type { Nothing as _buildkit_Nothing, Nothing__Output as _buildkit_Nothing__Output } from './buildkit/Nothing.ts';
import type { Operation as _buildkit_Operation, Operation__Output as _buildkit_Operation__Output } from './buildkit/Operation.ts';
import type { Output as _buildkit_Output, Output__Output as _buildkit_Output__Output } from './buildkit/Output.ts';
import type { Packet as _buildkit_Packet, Packet__Output as _buildkit_Packet__Output } from './buildkit/Packet.ts';
import type { Platform as _buildkit_Platform, Platform__Output as _buildkit_Platform__Output } from './buildkit/Platform.ts';
import type { Policy as _buildkit_Policy, Policy__Output as _buildkit_Policy__Output } from './buildkit/Policy.ts';
import type { PruneRequest as _buildkit_PruneRequest, PruneRequest__Output as _buildkit_PruneRequest__Output } from './buildkit/PruneRequest.ts';
import type { Reference as _buildkit_Reference, Reference__Output as _buildkit_Reference__Output } from './buildkit/Reference.ts';
import type { Result as _buildkit_Result, Result__Output as _buildkit_Result__Output } from './buildkit/Result.ts';
import type { Source as _buildkit_Source, Source__Output as _buildkit_Source__Output } from './buildkit/Source.ts';
import type { Status as _buildkit_Status, Status__Output as _buildkit_Status__Output } from './buildkit/Status.ts';
import type { Step as _buildkit_Step, Step__Output as _buildkit_Step__Output } from './buildkit/Step.ts';
import type { Time as _buildkit_Time, Time__Output as _buildkit_Time__Output } from './buildkit/Time.ts';
import type { Usage as _buildkit_Usage, Usage__Output as _buildkit_Usage__Output } from './buildkit/Usage.ts';
import type { UsageRecord as _buildkit_UsageRecord, UsageRecord__Output as _buildkit_UsageRecord__Output } from './buildkit/UsageRecord.ts';
import type { UsageRequest as _buildkit_UsageRequest, UsageRequest__Output as _buildkit_UsageRequest__Output } from './buildkit/UsageRequest.ts';
import type { Worker as _buildkit_Worker, Worker__Output as _buildkit_Worker__Output } from './buildkit/Worker.ts';
import type { Workers as _buildkit_Workers, Workers__Output as _buildkit_Workers__Output } from './buildkit/Workers.ts';


export interface ProtoGrpcType {
  buildkit: {
    BuildAnswer: MessageTypeDefinition<_buildkit_BuildAnswer, _buildkit_BuildAnswer__Output>
    BuildRequest: MessageTypeDefinition<_buildkit_BuildRequest, _buildkit_BuildRequest__Output>
    Bytes: MessageTypeDefinition<_buildkit_Bytes, _buildkit_Bytes__Output>
    Caches: MessageTypeDefinition<_buildkit_Caches, _buildkit_Caches__Output>
    Capabilities: MessageTypeDefinition<_buildkit_Capabilities, _buildkit_Capabilities__Output>
    Capability: MessageTypeDefinition<_buildkit_Capability, _buildkit_Capability__Output>
    Count: MessageTypeDefinition<_buildkit_Count, _buildkit_Count__Output>
    Ending: MessageTypeDefinition<_buildkit_Ending, _buildkit_Ending__Output>
    Exporter: MessageTypeDefinition<_buildkit_Exporter, _buildkit_Exporter__Output>
    Failure: MessageTypeDefinition<_buildkit_Failure, _buildkit_Failure__Output>
    File: MessageTypeDefinition<_buildkit_File, _buildkit_File__Output>
    FileAnswer: MessageTypeDefinition<_buildkit_FileAnswer, _buildkit_FileAnswer__Output>
    FileRequest: MessageTypeDefinition<_buildkit_FileRequest, _buildkit_FileRequest__Output>
    FrontendAnswer: MessageTypeDefinition<_buildkit_FrontendAnswer, _buildkit_FrontendAnswer__Output>
    FrontendRequest: MessageTypeDefinition<_buildkit_FrontendRequest, _buildkit_FrontendRequest__Output>
    Graph: MessageTypeDefinition<_buildkit_Graph, _buildkit_Graph__Output>
    Login: MessageTypeDefinition<_buildkit_Login, _buildkit_Login__Output>
    Name: MessageTypeDefinition<_buildkit_Name, _buildkit_Name__Output>
    Nothing: MessageTypeDefinition<_buildkit_Nothing, _buildkit_Nothing__Output>
    Operation: MessageTypeDefinition<_buildkit_Operation, _buildkit_Operation__Output>
    Output: MessageTypeDefinition<_buildkit_Output, _buildkit_Output__Output>
    Packet: MessageTypeDefinition<_buildkit_Packet, _buildkit_Packet__Output>
    PacketType: EnumTypeDefinition
    Platform: MessageTypeDefinition<_buildkit_Platform, _buildkit_Platform__Output>
    Policy: MessageTypeDefinition<_buildkit_Policy, _buildkit_Policy__Output>
    PruneRequest: MessageTypeDefinition<_buildkit_PruneRequest, _buildkit_PruneRequest__Output>
    Reference: MessageTypeDefinition<_buildkit_Reference, _buildkit_Reference__Output>
    Result: MessageTypeDefinition<_buildkit_Result, _buildkit_Result__Output>
    Source: MessageTypeDefinition<_buildkit_Source, _buildkit_Source__Output>
    Status: MessageTypeDefinition<_buildkit_Status, _buildkit_Status__Output>
    Step: MessageTypeDefinition<_buildkit_Step, _buildkit_Step__Output>
    Time: MessageTypeDefinition<_buildkit_Time, _buildkit_Time__Output>
    Usage: MessageTypeDefinition<_buildkit_Usage, _buildkit_Usage__Output>
    UsageRecord: MessageTypeDefinition<_buildkit_UsageRecord, _buildkit_UsageRecord__Output>
    UsageRequest: MessageTypeDefinition<_buildkit_UsageRequest, _buildkit_UsageRequest__Output>
    Worker: MessageTypeDefinition<_buildkit_Worker, _buildkit_Worker__Output>
    Workers: MessageTypeDefinition<_buildkit_Workers, _buildkit_Workers__Output>
  }
}


import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Abandonment as _skein_v1_Abandonment, Abandonment__Output as _skein_v1_Abandonment__Output } from './skein/v1/Abandonment.ts';
import type { Access as _skein_v1_Access, Access__Output as _skein_v1_Access__Output } from './skein/v1/Access.ts';
import type { AcmeAccount as _skein_v1_AcmeAccount, AcmeAccount__Output as _skein_v1_AcmeAccount__Output } from './skein/v1/AcmeAccount.ts';
import type { AcmeFailure as _skein_v1_AcmeFailure, AcmeFailure__Output as _skein_v1_AcmeFailure__Output } from './skein/v1/AcmeFailure.ts';
import type { AcmeKeys as _skein_v1_AcmeKeys, AcmeKeys__Output as _skein_v1_AcmeKeys__Output } from './skein/v1/AcmeKeys.ts';
import type { Alert as _skein_v1_Alert, Alert__Output as _skein_v1_Alert__Output } from './skein/v1/Alert.ts';
import type { AlertChannel as _skein_v1_AlertChannel, AlertChannel__Output as _skein_v1_AlertChannel__Output } from './skein/v1/AlertChannel.ts';
import type { AlertChannelSpec as _skein_v1_AlertChannelSpec, AlertChannelSpec__Output as _skein_v1_AlertChannelSpec__Output } from './skein/v1/AlertChannelSpec.ts';
import type { AlertChannelView as _skein_v1_AlertChannelView, AlertChannelView__Output as _skein_v1_AlertChannelView__Output } from './skein/v1/AlertChannelView.ts';
import type { AlertEndedFault as _skein_v1_AlertEndedFault, AlertEndedFault__Output as _skein_v1_AlertEndedFault__Output } from './skein/v1/AlertEndedFault.ts';
import type { AlertFault as _skein_v1_AlertFault, AlertFault__Output as _skein_v1_AlertFault__Output } from './skein/v1/AlertFault.ts';
import type { AlertFinding as _skein_v1_AlertFinding, AlertFinding__Output as _skein_v1_AlertFinding__Output } from './skein/v1/AlertFinding.ts';
import type { AlertMessage as _skein_v1_AlertMessage, AlertMessage__Output as _skein_v1_AlertMessage__Output } from './skein/v1/AlertMessage.ts';
import type { AlertMute as _skein_v1_AlertMute, AlertMute__Output as _skein_v1_AlertMute__Output } from './skein/v1/AlertMute.ts';
import type { AlertMuteRequest as _skein_v1_AlertMuteRequest, AlertMuteRequest__Output as _skein_v1_AlertMuteRequest__Output } from './skein/v1/AlertMuteRequest.ts';
import type { AlertOutage as _skein_v1_AlertOutage, AlertOutage__Output as _skein_v1_AlertOutage__Output } from './skein/v1/AlertOutage.ts';
import type { AlertReport as _skein_v1_AlertReport, AlertReport__Output as _skein_v1_AlertReport__Output } from './skein/v1/AlertReport.ts';
import type { AlertStatus as _skein_v1_AlertStatus, AlertStatus__Output as _skein_v1_AlertStatus__Output } from './skein/v1/AlertStatus.ts';
import type { AlertSubject as _skein_v1_AlertSubject, AlertSubject__Output as _skein_v1_AlertSubject__Output } from './skein/v1/AlertSubject.ts';
import type { AlertSuspect as _skein_v1_AlertSuspect, AlertSuspect__Output as _skein_v1_AlertSuspect__Output } from './skein/v1/AlertSuspect.ts';
import type { AlertWatch as _skein_v1_AlertWatch, AlertWatch__Output as _skein_v1_AlertWatch__Output } from './skein/v1/AlertWatch.ts';
import type { Alerting as _skein_v1_Alerting, Alerting__Output as _skein_v1_Alerting__Output } from './skein/v1/Alerting.ts';
import type { AlertsClient as _skein_v1_AlertsClient, AlertsDefinition as _skein_v1_AlertsDefinition } from './skein/v1/Alerts.ts';
import type { Allowance as _skein_v1_Allowance, Allowance__Output as _skein_v1_Allowance__Output } from './skein/v1/Allowance.ts';
import type { Annotations as _skein_v1_Annotations, Annotations__Output as _skein_v1_Annotations__Output } from './skein/v1/Annotations.ts';
import type { AppArmorOptions as _skein_v1_AppArmorOptions, AppArmorOptions__Output as _skein_v1_AppArmorOptions__Output } from './skein/v1/AppArmorOptions.ts';
import type { AttachmentClaim as _skein_v1_AttachmentClaim, AttachmentClaim__Output as _skein_v1_AttachmentClaim__Output } from './skein/v1/AttachmentClaim.ts';
import type { AutoscaleChange as _skein_v1_AutoscaleChange, AutoscaleChange__Output as _skein_v1_AutoscaleChange__Output } from './skein/v1/AutoscaleChange.ts';
import type { AutoscaleStatus as _skein_v1_AutoscaleStatus, AutoscaleStatus__Output as _skein_v1_AutoscaleStatus__Output } from './skein/v1/AutoscaleStatus.ts';
import type { BackupDetails as _skein_v1_BackupDetails, BackupDetails__Output as _skein_v1_BackupDetails__Output } from './skein/v1/BackupDetails.ts';
import type { BackupOutcome as _skein_v1_BackupOutcome, BackupOutcome__Output as _skein_v1_BackupOutcome__Output } from './skein/v1/BackupOutcome.ts';
import type { BackupPeriods as _skein_v1_BackupPeriods, BackupPeriods__Output as _skein_v1_BackupPeriods__Output } from './skein/v1/BackupPeriods.ts';
import type { BackupTarget as _skein_v1_BackupTarget, BackupTarget__Output as _skein_v1_BackupTarget__Output } from './skein/v1/BackupTarget.ts';
import type { BindOptions as _skein_v1_BindOptions, BindOptions__Output as _skein_v1_BindOptions__Output } from './skein/v1/BindOptions.ts';
import type { BroughtCertificate as _skein_v1_BroughtCertificate, BroughtCertificate__Output as _skein_v1_BroughtCertificate__Output } from './skein/v1/BroughtCertificate.ts';
import type { CaConfig as _skein_v1_CaConfig, CaConfig__Output as _skein_v1_CaConfig__Output } from './skein/v1/CaConfig.ts';
import type { CancelOperationRequest as _skein_v1_CancelOperationRequest, CancelOperationRequest__Output as _skein_v1_CancelOperationRequest__Output } from './skein/v1/CancelOperationRequest.ts';
import type { Certificate as _skein_v1_Certificate, Certificate__Output as _skein_v1_Certificate__Output } from './skein/v1/Certificate.ts';
import type { ChallengeRecord as _skein_v1_ChallengeRecord, ChallengeRecord__Output as _skein_v1_ChallengeRecord__Output } from './skein/v1/ChallengeRecord.ts';
import type { ChangeMirrorRequest as _skein_v1_ChangeMirrorRequest, ChangeMirrorRequest__Output as _skein_v1_ChangeMirrorRequest__Output } from './skein/v1/ChangeMirrorRequest.ts';
import type { ChosenBackup as _skein_v1_ChosenBackup, ChosenBackup__Output as _skein_v1_ChosenBackup__Output } from './skein/v1/ChosenBackup.ts';
import type { ClosedPort as _skein_v1_ClosedPort, ClosedPort__Output as _skein_v1_ClosedPort__Output } from './skein/v1/ClosedPort.ts';
import type { Cluster as _skein_v1_Cluster, Cluster__Output as _skein_v1_Cluster__Output } from './skein/v1/Cluster.ts';
import type { ClusterBackups as _skein_v1_ClusterBackups, ClusterBackups__Output as _skein_v1_ClusterBackups__Output } from './skein/v1/ClusterBackups.ts';
import type { ClusterEvent as _skein_v1_ClusterEvent, ClusterEvent__Output as _skein_v1_ClusterEvent__Output } from './skein/v1/ClusterEvent.ts';
import type { ClusterSpec as _skein_v1_ClusterSpec, ClusterSpec__Output as _skein_v1_ClusterSpec__Output } from './skein/v1/ClusterSpec.ts';
import type { Config as _skein_v1_Config, Config__Output as _skein_v1_Config__Output } from './skein/v1/Config.ts';
import type { ConfigReference as _skein_v1_ConfigReference, ConfigReference__Output as _skein_v1_ConfigReference__Output } from './skein/v1/ConfigReference.ts';
import type { ConfigSpec as _skein_v1_ConfigSpec, ConfigSpec__Output as _skein_v1_ConfigSpec__Output } from './skein/v1/ConfigSpec.ts';
import type { ContainerSpec as _skein_v1_ContainerSpec, ContainerSpec__Output as _skein_v1_ContainerSpec__Output } from './skein/v1/ContainerSpec.ts';
import type { ContainerStatus as _skein_v1_ContainerStatus, ContainerStatus__Output as _skein_v1_ContainerStatus__Output } from './skein/v1/ContainerStatus.ts';
import type { ControlClient as _skein_v1_ControlClient, ControlDefinition as _skein_v1_ControlDefinition } from './skein/v1/Control.ts';
import type { CopyCount as _skein_v1_CopyCount, CopyCount__Output as _skein_v1_CopyCount__Output } from './skein/v1/CopyCount.ts';
import type { CreateConfigRequest as _skein_v1_CreateConfigRequest, CreateConfigRequest__Output as _skein_v1_CreateConfigRequest__Output } from './skein/v1/CreateConfigRequest.ts';
import type { CreateNetworkRequest as _skein_v1_CreateNetworkRequest, CreateNetworkRequest__Output as _skein_v1_CreateNetworkRequest__Output } from './skein/v1/CreateNetworkRequest.ts';
import type { CreateSecretRequest as _skein_v1_CreateSecretRequest, CreateSecretRequest__Output as _skein_v1_CreateSecretRequest__Output } from './skein/v1/CreateSecretRequest.ts';
import type { CreateServiceRequest as _skein_v1_CreateServiceRequest, CreateServiceRequest__Output as _skein_v1_CreateServiceRequest__Output } from './skein/v1/CreateServiceRequest.ts';
import type { DataCatalogClient as _skein_v1_DataCatalogClient, DataCatalogDefinition as _skein_v1_DataCatalogDefinition } from './skein/v1/DataCatalog.ts';
import type { DataCopy as _skein_v1_DataCopy, DataCopy__Output as _skein_v1_DataCopy__Output } from './skein/v1/DataCopy.ts';
import type { DataHome as _skein_v1_DataHome, DataHome__Output as _skein_v1_DataHome__Output } from './skein/v1/DataHome.ts';
import type { DataHomes as _skein_v1_DataHomes, DataHomes__Output as _skein_v1_DataHomes__Output } from './skein/v1/DataHomes.ts';
import type { DataList as _skein_v1_DataList, DataList__Output as _skein_v1_DataList__Output } from './skein/v1/DataList.ts';
import type { DataMark as _skein_v1_DataMark, DataMark__Output as _skein_v1_DataMark__Output } from './skein/v1/DataMark.ts';
import type { DataMove as _skein_v1_DataMove, DataMove__Output as _skein_v1_DataMove__Output } from './skein/v1/DataMove.ts';
import type { DataMoves as _skein_v1_DataMoves, DataMoves__Output as _skein_v1_DataMoves__Output } from './skein/v1/DataMoves.ts';
import type { DataNames as _skein_v1_DataNames, DataNames__Output as _skein_v1_DataNames__Output } from './skein/v1/DataNames.ts';
import type { DataRelease as _skein_v1_DataRelease, DataRelease__Output as _skein_v1_DataRelease__Output } from './skein/v1/DataRelease.ts';
import type { DataVersion as _skein_v1_DataVersion, DataVersion__Output as _skein_v1_DataVersion__Output } from './skein/v1/DataVersion.ts';
import type { DispatcherConfig as _skein_v1_DispatcherConfig, DispatcherConfig__Output as _skein_v1_DispatcherConfig__Output } from './skein/v1/DispatcherConfig.ts';
import type { DnsConfig as _skein_v1_DnsConfig, DnsConfig__Output as _skein_v1_DnsConfig__Output } from './skein/v1/DnsConfig.ts';
import type { DrainNodeRequest as _skein_v1_DrainNodeRequest, DrainNodeRequest__Output as _skein_v1_DrainNodeRequest__Output } from './skein/v1/DrainNodeRequest.ts';
import type { DryRun as _skein_v1_DryRun, DryRun__Output as _skein_v1_DryRun__Output } from './skein/v1/DryRun.ts';
import type { Empty as _skein_v1_Empty, Empty__Output as _skein_v1_Empty__Output } from './skein/v1/Empty.ts';
import type { EncryptionConfig as _skein_v1_EncryptionConfig, EncryptionConfig__Output as _skein_v1_EncryptionConfig__Output } from './skein/v1/EncryptionConfig.ts';
import type { Endpoint as _skein_v1_Endpoint, Endpoint__Output as _skein_v1_Endpoint__Output } from './skein/v1/Endpoint.ts';
import type { EndpointSpec as _skein_v1_EndpointSpec, EndpointSpec__Output as _skein_v1_EndpointSpec__Output } from './skein/v1/EndpointSpec.ts';
import type { EngineDescription as _skein_v1_EngineDescription, EngineDescription__Output as _skein_v1_EngineDescription__Output } from './skein/v1/EngineDescription.ts';
import type { EnginePlugin as _skein_v1_EnginePlugin, EnginePlugin__Output as _skein_v1_EnginePlugin__Output } from './skein/v1/EnginePlugin.ts';
import type { EventActor as _skein_v1_EventActor, EventActor__Output as _skein_v1_EventActor__Output } from './skein/v1/EventActor.ts';
import type { ExpectedData as _skein_v1_ExpectedData, ExpectedData__Output as _skein_v1_ExpectedData__Output } from './skein/v1/ExpectedData.ts';
import type { ExternalCa as _skein_v1_ExternalCa, ExternalCa__Output as _skein_v1_ExternalCa__Output } from './skein/v1/ExternalCa.ts';
import type { FailedRestore as _skein_v1_FailedRestore, FailedRestore__Output as _skein_v1_FailedRestore__Output } from './skein/v1/FailedRestore.ts';
import type { FileTarget as _skein_v1_FileTarget, FileTarget__Output as _skein_v1_FileTarget__Output } from './skein/v1/FileTarget.ts';
import type { FilterValues as _skein_v1_FilterValues, FilterValues__Output as _skein_v1_FilterValues__Output } from './skein/v1/FilterValues.ts';
import type { FormerMirrorNode as _skein_v1_FormerMirrorNode, FormerMirrorNode__Output as _skein_v1_FormerMirrorNode__Output } from './skein/v1/FormerMirrorNode.ts';
import type { GenericResource as _skein_v1_GenericResource, GenericResource__Output as _skein_v1_GenericResource__Output } from './skein/v1/GenericResource.ts';
import type { GetOperationRequest as _skein_v1_GetOperationRequest, GetOperationRequest__Output as _skein_v1_GetOperationRequest__Output } from './skein/v1/GetOperationRequest.ts';
import type { GetServiceRequest as _skein_v1_GetServiceRequest, GetServiceRequest__Output as _skein_v1_GetServiceRequest__Output } from './skein/v1/GetServiceRequest.ts';
import type { GetStackRequest as _skein_v1_GetStackRequest, GetStackRequest__Output as _skein_v1_GetStackRequest__Output } from './skein/v1/GetStackRequest.ts';
import type { GlobalJobMode as _skein_v1_GlobalJobMode, GlobalJobMode__Output as _skein_v1_GlobalJobMode__Output } from './skein/v1/GlobalJobMode.ts';
import type { GlobalMode as _skein_v1_GlobalMode, GlobalMode__Output as _skein_v1_GlobalMode__Output } from './skein/v1/GlobalMode.ts';
import type { GrantSpec as _skein_v1_GrantSpec, GrantSpec__Output as _skein_v1_GrantSpec__Output } from './skein/v1/GrantSpec.ts';
import type { Healthcheck as _skein_v1_Healthcheck, Healthcheck__Output as _skein_v1_Healthcheck__Output } from './skein/v1/Healthcheck.ts';
import type { HeldVolume as _skein_v1_HeldVolume, HeldVolume__Output as _skein_v1_HeldVolume__Output } from './skein/v1/HeldVolume.ts';
import type { Hold as _skein_v1_Hold, Hold__Output as _skein_v1_Hold__Output } from './skein/v1/Hold.ts';
import type { HomeBeforeRestore as _skein_v1_HomeBeforeRestore, HomeBeforeRestore__Output as _skein_v1_HomeBeforeRestore__Output } from './skein/v1/HomeBeforeRestore.ts';
import type { ImagePin as _skein_v1_ImagePin, ImagePin__Output as _skein_v1_ImagePin__Output } from './skein/v1/ImagePin.ts';
import type { ImageVolume as _skein_v1_ImageVolume, ImageVolume__Output as _skein_v1_ImageVolume__Output } from './skein/v1/ImageVolume.ts';
import type { IpamConfig as _skein_v1_IpamConfig, IpamConfig__Output as _skein_v1_IpamConfig__Output } from './skein/v1/IpamConfig.ts';
import type { IpamOptions as _skein_v1_IpamOptions, IpamOptions__Output as _skein_v1_IpamOptions__Output } from './skein/v1/IpamOptions.ts';
import type { IssuedCertificate as _skein_v1_IssuedCertificate, IssuedCertificate__Output as _skein_v1_IssuedCertificate__Output } from './skein/v1/IssuedCertificate.ts';
import type { Issuers as _skein_v1_Issuers, Issuers__Output as _skein_v1_Issuers__Output } from './skein/v1/Issuers.ts';
import type { JobRun as _skein_v1_JobRun, JobRun__Output as _skein_v1_JobRun__Output } from './skein/v1/JobRun.ts';
import type { JoinTokens as _skein_v1_JoinTokens, JoinTokens__Output as _skein_v1_JoinTokens__Output } from './skein/v1/JoinTokens.ts';
import type { LastUse as _skein_v1_LastUse, LastUse__Output as _skein_v1_LastUse__Output } from './skein/v1/LastUse.ts';
import type { LeftData as _skein_v1_LeftData, LeftData__Output as _skein_v1_LeftData__Output } from './skein/v1/LeftData.ts';
import type { ListConfigsResponse as _skein_v1_ListConfigsResponse, ListConfigsResponse__Output as _skein_v1_ListConfigsResponse__Output } from './skein/v1/ListConfigsResponse.ts';
import type { ListDataRequest as _skein_v1_ListDataRequest, ListDataRequest__Output as _skein_v1_ListDataRequest__Output } from './skein/v1/ListDataRequest.ts';
import type { ListNetworksResponse as _skein_v1_ListNetworksResponse, ListNetworksResponse__Output as _skein_v1_ListNetworksResponse__Output } from './skein/v1/ListNetworksResponse.ts';
import type { ListNodesResponse as _skein_v1_ListNodesResponse, ListNodesResponse__Output as _skein_v1_ListNodesResponse__Output } from './skein/v1/ListNodesResponse.ts';
import type { ListRequest as _skein_v1_ListRequest, ListRequest__Output as _skein_v1_ListRequest__Output } from './skein/v1/ListRequest.ts';
import type { ListSecretsResponse as _skein_v1_ListSecretsResponse, ListSecretsResponse__Output as _skein_v1_ListSecretsResponse__Output } from './skein/v1/ListSecretsResponse.ts';
import type { ListServicesRequest as _skein_v1_ListServicesRequest, ListServicesRequest__Output as _skein_v1_ListServicesRequest__Output } from './skein/v1/ListServicesRequest.ts';
import type { ListServicesResponse as _skein_v1_ListServicesResponse, ListServicesResponse__Output as _skein_v1_ListServicesResponse__Output } from './skein/v1/ListServicesResponse.ts';
import type { ListTasksRequest as _skein_v1_ListTasksRequest, ListTasksRequest__Output as _skein_v1_ListTasksRequest__Output } from './skein/v1/ListTasksRequest.ts';
import type { ListTasksResponse as _skein_v1_ListTasksResponse, ListTasksResponse__Output as _skein_v1_ListTasksResponse__Output } from './skein/v1/ListTasksResponse.ts';
import type { ListedAsideDisk as _skein_v1_ListedAsideDisk, ListedAsideDisk__Output as _skein_v1_ListedAsideDisk__Output } from './skein/v1/ListedAsideDisk.ts';
import type { ListedMirror as _skein_v1_ListedMirror, ListedMirror__Output as _skein_v1_ListedMirror__Output } from './skein/v1/ListedMirror.ts';
import type { ListedMove as _skein_v1_ListedMove, ListedMove__Output as _skein_v1_ListedMove__Output } from './skein/v1/ListedMove.ts';
import type { ListedService as _skein_v1_ListedService, ListedService__Output as _skein_v1_ListedService__Output } from './skein/v1/ListedService.ts';
import type { ListedTask as _skein_v1_ListedTask, ListedTask__Output as _skein_v1_ListedTask__Output } from './skein/v1/ListedTask.ts';
import type { LocalRoot as _skein_v1_LocalRoot, LocalRoot__Output as _skein_v1_LocalRoot__Output } from './skein/v1/LocalRoot.ts';
import type { LogDriver as _skein_v1_LogDriver, LogDriver__Output as _skein_v1_LogDriver__Output } from './skein/v1/LogDriver.ts';
import type { LostNode as _skein_v1_LostNode, LostNode__Output as _skein_v1_LostNode__Output } from './skein/v1/LostNode.ts';
import type { MadeBackup as _skein_v1_MadeBackup, MadeBackup__Output as _skein_v1_MadeBackup__Output } from './skein/v1/MadeBackup.ts';
import type { ManagerClient as _skein_v1_ManagerClient, ManagerDefinition as _skein_v1_ManagerDefinition } from './skein/v1/Manager.ts';
import type { ManagerState as _skein_v1_ManagerState, ManagerState__Output as _skein_v1_ManagerState__Output } from './skein/v1/ManagerState.ts';
import type { ManagerStatus as _skein_v1_ManagerStatus, ManagerStatus__Output as _skein_v1_ManagerStatus__Output } from './skein/v1/ManagerStatus.ts';
import type { Meta as _skein_v1_Meta, Meta__Output as _skein_v1_Meta__Output } from './skein/v1/Meta.ts';
import type { Mirror as _skein_v1_Mirror, Mirror__Output as _skein_v1_Mirror__Output } from './skein/v1/Mirror.ts';
import type { MirrorAnswer as _skein_v1_MirrorAnswer, MirrorAnswer__Output as _skein_v1_MirrorAnswer__Output } from './skein/v1/MirrorAnswer.ts';
import type { MirrorFacts as _skein_v1_MirrorFacts, MirrorFacts__Output as _skein_v1_MirrorFacts__Output } from './skein/v1/MirrorFacts.ts';
import type { MirrorList as _skein_v1_MirrorList, MirrorList__Output as _skein_v1_MirrorList__Output } from './skein/v1/MirrorList.ts';
import type { MirrorNode as _skein_v1_MirrorNode, MirrorNode__Output as _skein_v1_MirrorNode__Output } from './skein/v1/MirrorNode.ts';
import type { MirrorRisk as _skein_v1_MirrorRisk, MirrorRisk__Output as _skein_v1_MirrorRisk__Output } from './skein/v1/MirrorRisk.ts';
import type { MirrorWork as _skein_v1_MirrorWork, MirrorWork__Output as _skein_v1_MirrorWork__Output } from './skein/v1/MirrorWork.ts';
import type { Mount as _skein_v1_Mount, Mount__Output as _skein_v1_Mount__Output } from './skein/v1/Mount.ts';
import type { Move as _skein_v1_Move, Move__Output as _skein_v1_Move__Output } from './skein/v1/Move.ts';
import type { MoveDataRequest as _skein_v1_MoveDataRequest, MoveDataRequest__Output as _skein_v1_MoveDataRequest__Output } from './skein/v1/MoveDataRequest.ts';
import type { MoveProgress as _skein_v1_MoveProgress, MoveProgress__Output as _skein_v1_MoveProgress__Output } from './skein/v1/MoveProgress.ts';
import type { MoveWork as _skein_v1_MoveWork, MoveWork__Output as _skein_v1_MoveWork__Output } from './skein/v1/MoveWork.ts';
import type { Network as _skein_v1_Network, Network__Output as _skein_v1_Network__Output } from './skein/v1/Network.ts';
import type { NetworkAttachment as _skein_v1_NetworkAttachment, NetworkAttachment__Output as _skein_v1_NetworkAttachment__Output } from './skein/v1/NetworkAttachment.ts';
import type { NetworkAttachmentConfig as _skein_v1_NetworkAttachmentConfig, NetworkAttachmentConfig__Output as _skein_v1_NetworkAttachmentConfig__Output } from './skein/v1/NetworkAttachmentConfig.ts';
import type { NetworkKey as _skein_v1_NetworkKey, NetworkKey__Output as _skein_v1_NetworkKey__Output } from './skein/v1/NetworkKey.ts';
import type { NetworkKeyring as _skein_v1_NetworkKeyring, NetworkKeyring__Output as _skein_v1_NetworkKeyring__Output } from './skein/v1/NetworkKeyring.ts';
import type { NetworkSpec as _skein_v1_NetworkSpec, NetworkSpec__Output as _skein_v1_NetworkSpec__Output } from './skein/v1/NetworkSpec.ts';
import type { NetworkView as _skein_v1_NetworkView, NetworkView__Output as _skein_v1_NetworkView__Output } from './skein/v1/NetworkView.ts';
import type { NewRelease as _skein_v1_NewRelease, NewRelease__Output as _skein_v1_NewRelease__Output } from './skein/v1/NewRelease.ts';
import type { Node as _skein_v1_Node, Node__Output as _skein_v1_Node__Output } from './skein/v1/Node.ts';
import type { NodeCertificate as _skein_v1_NodeCertificate, NodeCertificate__Output as _skein_v1_NodeCertificate__Output } from './skein/v1/NodeCertificate.ts';
import type { NodeCounts as _skein_v1_NodeCounts, NodeCounts__Output as _skein_v1_NodeCounts__Output } from './skein/v1/NodeCounts.ts';
import type { NodeDescription as _skein_v1_NodeDescription, NodeDescription__Output as _skein_v1_NodeDescription__Output } from './skein/v1/NodeDescription.ts';
import type { NodeEncryption as _skein_v1_NodeEncryption, NodeEncryption__Output as _skein_v1_NodeEncryption__Output } from './skein/v1/NodeEncryption.ts';
import type { NodeForecast as _skein_v1_NodeForecast, NodeForecast__Output as _skein_v1_NodeForecast__Output } from './skein/v1/NodeForecast.ts';
import type { NodeProxy as _skein_v1_NodeProxy, NodeProxy__Output as _skein_v1_NodeProxy__Output } from './skein/v1/NodeProxy.ts';
import type { NodeSpec as _skein_v1_NodeSpec, NodeSpec__Output as _skein_v1_NodeSpec__Output } from './skein/v1/NodeSpec.ts';
import type { NodeStatus as _skein_v1_NodeStatus, NodeStatus__Output as _skein_v1_NodeStatus__Output } from './skein/v1/NodeStatus.ts';
import type { NodeTwins as _skein_v1_NodeTwins, NodeTwins__Output as _skein_v1_NodeTwins__Output } from './skein/v1/NodeTwins.ts';
import type { NodeVerdict as _skein_v1_NodeVerdict, NodeVerdict__Output as _skein_v1_NodeVerdict__Output } from './skein/v1/NodeVerdict.ts';
import type { OpenOrder as _skein_v1_OpenOrder, OpenOrder__Output as _skein_v1_OpenOrder__Output } from './skein/v1/OpenOrder.ts';
import type { Operation as _skein_v1_Operation, Operation__Output as _skein_v1_Operation__Output } from './skein/v1/Operation.ts';
import type { OperationList as _skein_v1_OperationList, OperationList__Output as _skein_v1_OperationList__Output } from './skein/v1/OperationList.ts';
import type { OperationView as _skein_v1_OperationView, OperationView__Output as _skein_v1_OperationView__Output } from './skein/v1/OperationView.ts';
import type { OrchestrationConfig as _skein_v1_OrchestrationConfig, OrchestrationConfig__Output as _skein_v1_OrchestrationConfig__Output } from './skein/v1/OrchestrationConfig.ts';
import type { Page as _skein_v1_Page, Page__Output as _skein_v1_Page__Output } from './skein/v1/Page.ts';
import type { PartProgress as _skein_v1_PartProgress, PartProgress__Output as _skein_v1_PartProgress__Output } from './skein/v1/PartProgress.ts';
import type { Placement as _skein_v1_Placement, Placement__Output as _skein_v1_Placement__Output } from './skein/v1/Placement.ts';
import type { PlacementPreference as _skein_v1_PlacementPreference, PlacementPreference__Output as _skein_v1_PlacementPreference__Output } from './skein/v1/PlacementPreference.ts';
import type { PlannedData as _skein_v1_PlannedData, PlannedData__Output as _skein_v1_PlannedData__Output } from './skein/v1/PlannedData.ts';
import type { PlannedService as _skein_v1_PlannedService, PlannedService__Output as _skein_v1_PlannedService__Output } from './skein/v1/PlannedService.ts';
import type { Platform as _skein_v1_Platform, Platform__Output as _skein_v1_Platform__Output } from './skein/v1/Platform.ts';
import type { PortConfig as _skein_v1_PortConfig, PortConfig__Output as _skein_v1_PortConfig__Output } from './skein/v1/PortConfig.ts';
import type { Privileges as _skein_v1_Privileges, Privileges__Output as _skein_v1_Privileges__Output } from './skein/v1/Privileges.ts';
import type { PromoteMirrorRequest as _skein_v1_PromoteMirrorRequest, PromoteMirrorRequest__Output as _skein_v1_PromoteMirrorRequest__Output } from './skein/v1/PromoteMirrorRequest.ts';
import type { RaftConfig as _skein_v1_RaftConfig, RaftConfig__Output as _skein_v1_RaftConfig__Output } from './skein/v1/RaftConfig.ts';
import type { Rebalance as _skein_v1_Rebalance, Rebalance__Output as _skein_v1_Rebalance__Output } from './skein/v1/Rebalance.ts';
import type { RebalanceServiceRequest as _skein_v1_RebalanceServiceRequest, RebalanceServiceRequest__Output as _skein_v1_RebalanceServiceRequest__Output } from './skein/v1/RebalanceServiceRequest.ts';
import type { Reference as _skein_v1_Reference, Reference__Output as _skein_v1_Reference__Output } from './skein/v1/Reference.ts';
import type { Release as _skein_v1_Release, Release__Output as _skein_v1_Release__Output } from './skein/v1/Release.ts';
import type { ReleaseDataRequest as _skein_v1_ReleaseDataRequest, ReleaseDataRequest__Output as _skein_v1_ReleaseDataRequest__Output } from './skein/v1/ReleaseDataRequest.ts';
import type { ReleaseOrigin as _skein_v1_ReleaseOrigin, ReleaseOrigin__Output as _skein_v1_ReleaseOrigin__Output } from './skein/v1/ReleaseOrigin.ts';
import type { RemoveNodeRequest as _skein_v1_RemoveNodeRequest, RemoveNodeRequest__Output as _skein_v1_RemoveNodeRequest__Output } from './skein/v1/RemoveNodeRequest.ts';
import type { RemoveStackRequest as _skein_v1_RemoveStackRequest, RemoveStackRequest__Output as _skein_v1_RemoveStackRequest__Output } from './skein/v1/RemoveStackRequest.ts';
import type { ReplicatedJobMode as _skein_v1_ReplicatedJobMode, ReplicatedJobMode__Output as _skein_v1_ReplicatedJobMode__Output } from './skein/v1/ReplicatedJobMode.ts';
import type { ReplicatedMode as _skein_v1_ReplicatedMode, ReplicatedMode__Output as _skein_v1_ReplicatedMode__Output } from './skein/v1/ReplicatedMode.ts';
import type { RepositoryCheck as _skein_v1_RepositoryCheck, RepositoryCheck__Output as _skein_v1_RepositoryCheck__Output } from './skein/v1/RepositoryCheck.ts';
import type { ResourceLimits as _skein_v1_ResourceLimits, ResourceLimits__Output as _skein_v1_ResourceLimits__Output } from './skein/v1/ResourceLimits.ts';
import type { ResourceRequirements as _skein_v1_ResourceRequirements, ResourceRequirements__Output as _skein_v1_ResourceRequirements__Output } from './skein/v1/ResourceRequirements.ts';
import type { ResourceSet as _skein_v1_ResourceSet, ResourceSet__Output as _skein_v1_ResourceSet__Output } from './skein/v1/ResourceSet.ts';
import type { RestartPolicy as _skein_v1_RestartPolicy, RestartPolicy__Output as _skein_v1_RestartPolicy__Output } from './skein/v1/RestartPolicy.ts';
import type { RestoreDetails as _skein_v1_RestoreDetails, RestoreDetails__Output as _skein_v1_RestoreDetails__Output } from './skein/v1/RestoreDetails.ts';
import type { RevokedNode as _skein_v1_RevokedNode, RevokedNode__Output as _skein_v1_RevokedNode__Output } from './skein/v1/RevokedNode.ts';
import type { Rollout as _skein_v1_Rollout, Rollout__Output as _skein_v1_Rollout__Output } from './skein/v1/Rollout.ts';
import type { RolloutFault as _skein_v1_RolloutFault, RolloutFault__Output as _skein_v1_RolloutFault__Output } from './skein/v1/RolloutFault.ts';
import type { RolloutPlan as _skein_v1_RolloutPlan, RolloutPlan__Output as _skein_v1_RolloutPlan__Output } from './skein/v1/RolloutPlan.ts';
import type { RolloutWish as _skein_v1_RolloutWish, RolloutWish__Output as _skein_v1_RolloutWish__Output } from './skein/v1/RolloutWish.ts';
import type { RootCa as _skein_v1_RootCa, RootCa__Output as _skein_v1_RootCa__Output } from './skein/v1/RootCa.ts';
import type { RootRotation as _skein_v1_RootRotation, RootRotation__Output as _skein_v1_RootRotation__Output } from './skein/v1/RootRotation.ts';
import type { SavedJob as _skein_v1_SavedJob, SavedJob__Output as _skein_v1_SavedJob__Output } from './skein/v1/SavedJob.ts';
import type { SavedName as _skein_v1_SavedName, SavedName__Output as _skein_v1_SavedName__Output } from './skein/v1/SavedName.ts';
import type { ScheduleStatus as _skein_v1_ScheduleStatus, ScheduleStatus__Output as _skein_v1_ScheduleStatus__Output } from './skein/v1/ScheduleStatus.ts';
import type { SeccompOptions as _skein_v1_SeccompOptions, SeccompOptions__Output as _skein_v1_SeccompOptions__Output } from './skein/v1/SeccompOptions.ts';
import type { Secret as _skein_v1_Secret, Secret__Output as _skein_v1_Secret__Output } from './skein/v1/Secret.ts';
import type { SecretReference as _skein_v1_SecretReference, SecretReference__Output as _skein_v1_SecretReference__Output } from './skein/v1/SecretReference.ts';
import type { SecretSpec as _skein_v1_SecretSpec, SecretSpec__Output as _skein_v1_SecretSpec__Output } from './skein/v1/SecretSpec.ts';
import type { Service as _skein_v1_Service, Service__Output as _skein_v1_Service__Output } from './skein/v1/Service.ts';
import type { ServiceMode as _skein_v1_ServiceMode, ServiceMode__Output as _skein_v1_ServiceMode__Output } from './skein/v1/ServiceMode.ts';
import type { ServiceResponse as _skein_v1_ServiceResponse, ServiceResponse__Output as _skein_v1_ServiceResponse__Output } from './skein/v1/ServiceResponse.ts';
import type { ServiceSpec as _skein_v1_ServiceSpec, ServiceSpec__Output as _skein_v1_ServiceSpec__Output } from './skein/v1/ServiceSpec.ts';
import type { ServiceStatusCounts as _skein_v1_ServiceStatusCounts, ServiceStatusCounts__Output as _skein_v1_ServiceStatusCounts__Output } from './skein/v1/ServiceStatusCounts.ts';
import type { ServiceVersion as _skein_v1_ServiceVersion, ServiceVersion__Output as _skein_v1_ServiceVersion__Output } from './skein/v1/ServiceVersion.ts';
import type { SiblingTask as _skein_v1_SiblingTask, SiblingTask__Output as _skein_v1_SiblingTask__Output } from './skein/v1/SiblingTask.ts';
import type { SigningCa as _skein_v1_SigningCa, SigningCa__Output as _skein_v1_SigningCa__Output } from './skein/v1/SigningCa.ts';
import type { Stack as _skein_v1_Stack, Stack__Output as _skein_v1_Stack__Output } from './skein/v1/Stack.ts';
import type { StackList as _skein_v1_StackList, StackList__Output as _skein_v1_StackList__Output } from './skein/v1/StackList.ts';
import type { StackView as _skein_v1_StackView, StackView__Output as _skein_v1_StackView__Output } from './skein/v1/StackView.ts';
import type { StoreObject as _skein_v1_StoreObject, StoreObject__Output as _skein_v1_StoreObject__Output } from './skein/v1/StoreObject.ts';
import type { StreamTasksRequest as _skein_v1_StreamTasksRequest, StreamTasksRequest__Output as _skein_v1_StreamTasksRequest__Output } from './skein/v1/StreamTasksRequest.ts';
import type { SubmitRolloutRequest as _skein_v1_SubmitRolloutRequest, SubmitRolloutRequest__Output as _skein_v1_SubmitRolloutRequest__Output } from './skein/v1/SubmitRolloutRequest.ts';
import type { SubmittedRollout as _skein_v1_SubmittedRollout, SubmittedRollout__Output as _skein_v1_SubmittedRollout__Output } from './skein/v1/SubmittedRollout.ts';
import type { Subnet as _skein_v1_Subnet, Subnet__Output as _skein_v1_Subnet__Output } from './skein/v1/Subnet.ts';
import type { Task as _skein_v1_Task, Task__Output as _skein_v1_Task__Output } from './skein/v1/Task.ts';
import type { TaskDefaults as _skein_v1_TaskDefaults, TaskDefaults__Output as _skein_v1_TaskDefaults__Output } from './skein/v1/TaskDefaults.ts';
import type { TaskExplanation as _skein_v1_TaskExplanation, TaskExplanation__Output as _skein_v1_TaskExplanation__Output } from './skein/v1/TaskExplanation.ts';
import type { TaskSlice as _skein_v1_TaskSlice, TaskSlice__Output as _skein_v1_TaskSlice__Output } from './skein/v1/TaskSlice.ts';
import type { TaskSpec as _skein_v1_TaskSpec, TaskSpec__Output as _skein_v1_TaskSpec__Output } from './skein/v1/TaskSpec.ts';
import type { TaskStatus as _skein_v1_TaskStatus, TaskStatus__Output as _skein_v1_TaskStatus__Output } from './skein/v1/TaskStatus.ts';
import type { Templating as _skein_v1_Templating, Templating__Output as _skein_v1_Templating__Output } from './skein/v1/Templating.ts';
import type { TmpfsOptions as _skein_v1_TmpfsOptions, TmpfsOptions__Output as _skein_v1_TmpfsOptions__Output } from './skein/v1/TmpfsOptions.ts';
import type { Ulimit as _skein_v1_Ulimit, Ulimit__Output as _skein_v1_Ulimit__Output } from './skein/v1/Ulimit.ts';
import type { UnlockKey as _skein_v1_UnlockKey, UnlockKey__Output as _skein_v1_UnlockKey__Output } from './skein/v1/UnlockKey.ts';
import type { UpdateClusterRequest as _skein_v1_UpdateClusterRequest, UpdateClusterRequest__Output as _skein_v1_UpdateClusterRequest__Output } from './skein/v1/UpdateClusterRequest.ts';
import type { UpdateConfig as _skein_v1_UpdateConfig, UpdateConfig__Output as _skein_v1_UpdateConfig__Output } from './skein/v1/UpdateConfig.ts';
import type { UpdateConfigRequest as _skein_v1_UpdateConfigRequest, UpdateConfigRequest__Output as _skein_v1_UpdateConfigRequest__Output } from './skein/v1/UpdateConfigRequest.ts';
import type { UpdateNodeRequest as _skein_v1_UpdateNodeRequest, UpdateNodeRequest__Output as _skein_v1_UpdateNodeRequest__Output } from './skein/v1/UpdateNodeRequest.ts';
import type { UpdateSecretRequest as _skein_v1_UpdateSecretRequest, UpdateSecretRequest__Output as _skein_v1_UpdateSecretRequest__Output } from './skein/v1/UpdateSecretRequest.ts';
import type { UpdateServiceRequest as _skein_v1_UpdateServiceRequest, UpdateServiceRequest__Output as _skein_v1_UpdateServiceRequest__Output } from './skein/v1/UpdateServiceRequest.ts';
import type { UpdateStatus as _skein_v1_UpdateStatus, UpdateStatus__Output as _skein_v1_UpdateStatus__Output } from './skein/v1/UpdateStatus.ts';
import type { ViewEncryption as _skein_v1_ViewEncryption, ViewEncryption__Output as _skein_v1_ViewEncryption__Output } from './skein/v1/ViewEncryption.ts';
import type { ViewEndpoint as _skein_v1_ViewEndpoint, ViewEndpoint__Output as _skein_v1_ViewEndpoint__Output } from './skein/v1/ViewEndpoint.ts';
import type { ViewNode as _skein_v1_ViewNode, ViewNode__Output as _skein_v1_ViewNode__Output } from './skein/v1/ViewNode.ts';
import type { ViewService as _skein_v1_ViewService, ViewService__Output as _skein_v1_ViewService__Output } from './skein/v1/ViewService.ts';
import type { VirtualIp as _skein_v1_VirtualIp, VirtualIp__Output as _skein_v1_VirtualIp__Output } from './skein/v1/VirtualIp.ts';
import type { Volume as _skein_v1_Volume, Volume__Output as _skein_v1_Volume__Output } from './skein/v1/Volume.ts';
import type { VolumeCopy as _skein_v1_VolumeCopy, VolumeCopy__Output as _skein_v1_VolumeCopy__Output } from './skein/v1/VolumeCopy.ts';
import type { VolumeDriver as _skein_v1_VolumeDriver, VolumeDriver__Output as _skein_v1_VolumeDriver__Output } from './skein/v1/VolumeDriver.ts';
import type { VolumeOptions as _skein_v1_VolumeOptions, VolumeOptions__Output as _skein_v1_VolumeOptions__Output } from './skein/v1/VolumeOptions.ts';
import type { VolumeSpec as _skein_v1_VolumeSpec, VolumeSpec__Output as _skein_v1_VolumeSpec__Output } from './skein/v1/VolumeSpec.ts';
import type { VolumeWriter as _skein_v1_VolumeWriter, VolumeWriter__Output as _skein_v1_VolumeWriter__Output } from './skein/v1/VolumeWriter.ts';
import type { WatchedService as _skein_v1_WatchedService, WatchedService__Output as _skein_v1_WatchedService__Output } from './skein/v1/WatchedService.ts';
import type { Way as _skein_v1_Way, Way__Output as _skein_v1_Way__Output } from './skein/v1/Way.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  skein: {
    v1: {
      Abandonment: MessageTypeDefinition<_skein_v1_Abandonment, _skein_v1_Abandonment__Output>
      Access: MessageTypeDefinition<_skein_v1_Access, _skein_v1_Access__Output>
      AccessRole: EnumTypeDefinition
      AcmeAccount: MessageTypeDefinition<_skein_v1_AcmeAccount, _skein_v1_AcmeAccount__Output>
      AcmeFailure: MessageTypeDefinition<_skein_v1_AcmeFailure, _skein_v1_AcmeFailure__Output>
      AcmeKeys: MessageTypeDefinition<_skein_v1_AcmeKeys, _skein_v1_AcmeKeys__Output>
      Alert: MessageTypeDefinition<_skein_v1_Alert, _skein_v1_Alert__Output>
      AlertChannel: MessageTypeDefinition<_skein_v1_AlertChannel, _skein_v1_AlertChannel__Output>
      AlertChannelKind: EnumTypeDefinition
      AlertChannelSpec: MessageTypeDefinition<_skein_v1_AlertChannelSpec, _skein_v1_AlertChannelSpec__Output>
      AlertChannelView: MessageTypeDefinition<_skein_v1_AlertChannelView, _skein_v1_AlertChannelView__Output>
      AlertEndedFault: MessageTypeDefinition<_skein_v1_AlertEndedFault, _skein_v1_AlertEndedFault__Output>
      AlertEvent: EnumTypeDefinition
      AlertFault: MessageTypeDefinition<_skein_v1_AlertFault, _skein_v1_AlertFault__Output>
      AlertFinding: MessageTypeDefinition<_skein_v1_AlertFinding, _skein_v1_AlertFinding__Output>
      AlertMessage: MessageTypeDefinition<_skein_v1_AlertMessage, _skein_v1_AlertMessage__Output>
      AlertMute: MessageTypeDefinition<_skein_v1_AlertMute, _skein_v1_AlertMute__Output>
      AlertMuteRequest: MessageTypeDefinition<_skein_v1_AlertMuteRequest, _skein_v1_AlertMuteRequest__Output>
      AlertOutage: MessageTypeDefinition<_skein_v1_AlertOutage, _skein_v1_AlertOutage__Output>
      AlertReport: MessageTypeDefinition<_skein_v1_AlertReport, _skein_v1_AlertReport__Output>
      AlertStatus: MessageTypeDefinition<_skein_v1_AlertStatus, _skein_v1_AlertStatus__Output>
      AlertSubject: MessageTypeDefinition<_skein_v1_AlertSubject, _skein_v1_AlertSubject__Output>
      AlertSuspect: MessageTypeDefinition<_skein_v1_AlertSuspect, _skein_v1_AlertSuspect__Output>
      AlertWatch: MessageTypeDefinition<_skein_v1_AlertWatch, _skein_v1_AlertWatch__Output>
      Alerting: MessageTypeDefinition<_skein_v1_Alerting, _skein_v1_Alerting__Output>
      Alerts: SubtypeConstructor<typeof grpc.Client, _skein_v1_AlertsClient> & { service: _skein_v1_AlertsDefinition }
      Allowance: MessageTypeDefinition<_skein_v1_Allowance, _skein_v1_Allowance__Output>
      Annotations: MessageTypeDefinition<_skein_v1_Annotations, _skein_v1_Annotations__Output>
      AppArmorMode: EnumTypeDefinition
      AppArmorOptions: MessageTypeDefinition<_skein_v1_AppArmorOptions, _skein_v1_AppArmorOptions__Output>
      AttachmentClaim: MessageTypeDefinition<_skein_v1_AttachmentClaim, _skein_v1_AttachmentClaim__Output>
      AutoscaleChange: MessageTypeDefinition<_skein_v1_AutoscaleChange, _skein_v1_AutoscaleChange__Output>
      AutoscaleStatus: MessageTypeDefinition<_skein_v1_AutoscaleStatus, _skein_v1_AutoscaleStatus__Output>
      BackupDetails: MessageTypeDefinition<_skein_v1_BackupDetails, _skein_v1_BackupDetails__Output>
      BackupOutcome: MessageTypeDefinition<_skein_v1_BackupOutcome, _skein_v1_BackupOutcome__Output>
      BackupPeriods: MessageTypeDefinition<_skein_v1_BackupPeriods, _skein_v1_BackupPeriods__Output>
      BackupPhase: EnumTypeDefinition
      BackupTarget: MessageTypeDefinition<_skein_v1_BackupTarget, _skein_v1_BackupTarget__Output>
      BindOptions: MessageTypeDefinition<_skein_v1_BindOptions, _skein_v1_BindOptions__Output>
      BroughtCertificate: MessageTypeDefinition<_skein_v1_BroughtCertificate, _skein_v1_BroughtCertificate__Output>
      CaConfig: MessageTypeDefinition<_skein_v1_CaConfig, _skein_v1_CaConfig__Output>
      CancelOperationRequest: MessageTypeDefinition<_skein_v1_CancelOperationRequest, _skein_v1_CancelOperationRequest__Output>
      Certificate: MessageTypeDefinition<_skein_v1_Certificate, _skein_v1_Certificate__Output>
      ChallengeRecord: MessageTypeDefinition<_skein_v1_ChallengeRecord, _skein_v1_ChallengeRecord__Output>
      ChangeMirrorRequest: MessageTypeDefinition<_skein_v1_ChangeMirrorRequest, _skein_v1_ChangeMirrorRequest__Output>
      ChosenBackup: MessageTypeDefinition<_skein_v1_ChosenBackup, _skein_v1_ChosenBackup__Output>
      ClosedPort: MessageTypeDefinition<_skein_v1_ClosedPort, _skein_v1_ClosedPort__Output>
      Cluster: MessageTypeDefinition<_skein_v1_Cluster, _skein_v1_Cluster__Output>
      ClusterBackups: MessageTypeDefinition<_skein_v1_ClusterBackups, _skein_v1_ClusterBackups__Output>
      ClusterEvent: MessageTypeDefinition<_skein_v1_ClusterEvent, _skein_v1_ClusterEvent__Output>
      ClusterSpec: MessageTypeDefinition<_skein_v1_ClusterSpec, _skein_v1_ClusterSpec__Output>
      Config: MessageTypeDefinition<_skein_v1_Config, _skein_v1_Config__Output>
      ConfigReference: MessageTypeDefinition<_skein_v1_ConfigReference, _skein_v1_ConfigReference__Output>
      ConfigSpec: MessageTypeDefinition<_skein_v1_ConfigSpec, _skein_v1_ConfigSpec__Output>
      ContainerSpec: MessageTypeDefinition<_skein_v1_ContainerSpec, _skein_v1_ContainerSpec__Output>
      ContainerStatus: MessageTypeDefinition<_skein_v1_ContainerStatus, _skein_v1_ContainerStatus__Output>
      Control: SubtypeConstructor<typeof grpc.Client, _skein_v1_ControlClient> & { service: _skein_v1_ControlDefinition }
      CopyCount: MessageTypeDefinition<_skein_v1_CopyCount, _skein_v1_CopyCount__Output>
      CopyState: EnumTypeDefinition
      CreateConfigRequest: MessageTypeDefinition<_skein_v1_CreateConfigRequest, _skein_v1_CreateConfigRequest__Output>
      CreateNetworkRequest: MessageTypeDefinition<_skein_v1_CreateNetworkRequest, _skein_v1_CreateNetworkRequest__Output>
      CreateSecretRequest: MessageTypeDefinition<_skein_v1_CreateSecretRequest, _skein_v1_CreateSecretRequest__Output>
      CreateServiceRequest: MessageTypeDefinition<_skein_v1_CreateServiceRequest, _skein_v1_CreateServiceRequest__Output>
      DataAcceptance: EnumTypeDefinition
      DataCatalog: SubtypeConstructor<typeof grpc.Client, _skein_v1_DataCatalogClient> & { service: _skein_v1_DataCatalogDefinition }
      DataCopy: MessageTypeDefinition<_skein_v1_DataCopy, _skein_v1_DataCopy__Output>
      DataHome: MessageTypeDefinition<_skein_v1_DataHome, _skein_v1_DataHome__Output>
      DataHomes: MessageTypeDefinition<_skein_v1_DataHomes, _skein_v1_DataHomes__Output>
      DataList: MessageTypeDefinition<_skein_v1_DataList, _skein_v1_DataList__Output>
      DataMark: MessageTypeDefinition<_skein_v1_DataMark, _skein_v1_DataMark__Output>
      DataMove: MessageTypeDefinition<_skein_v1_DataMove, _skein_v1_DataMove__Output>
      DataMoves: MessageTypeDefinition<_skein_v1_DataMoves, _skein_v1_DataMoves__Output>
      DataNames: MessageTypeDefinition<_skein_v1_DataNames, _skein_v1_DataNames__Output>
      DataRelease: MessageTypeDefinition<_skein_v1_DataRelease, _skein_v1_DataRelease__Output>
      DataState: EnumTypeDefinition
      DataTrouble: EnumTypeDefinition
      DataVersion: MessageTypeDefinition<_skein_v1_DataVersion, _skein_v1_DataVersion__Output>
      DispatcherConfig: MessageTypeDefinition<_skein_v1_DispatcherConfig, _skein_v1_DispatcherConfig__Output>
      DnsConfig: MessageTypeDefinition<_skein_v1_DnsConfig, _skein_v1_DnsConfig__Output>
      DrainNodeRequest: MessageTypeDefinition<_skein_v1_DrainNodeRequest, _skein_v1_DrainNodeRequest__Output>
      DryRun: MessageTypeDefinition<_skein_v1_DryRun, _skein_v1_DryRun__Output>
      Empty: MessageTypeDefinition<_skein_v1_Empty, _skein_v1_Empty__Output>
      EncryptionConfig: MessageTypeDefinition<_skein_v1_EncryptionConfig, _skein_v1_EncryptionConfig__Output>
      Endpoint: MessageTypeDefinition<_skein_v1_Endpoint, _skein_v1_Endpoint__Output>
      EndpointMode: EnumTypeDefinition
      EndpointSpec: MessageTypeDefinition<_skein_v1_EndpointSpec, _skein_v1_EndpointSpec__Output>
      EndpointState: EnumTypeDefinition
      EngineDescription: MessageTypeDefinition<_skein_v1_EngineDescription, _skein_v1_EngineDescription__Output>
      EnginePlugin: MessageTypeDefinition<_skein_v1_EnginePlugin, _skein_v1_EnginePlugin__Output>
      EventAction: EnumTypeDefinition
      EventActor: MessageTypeDefinition<_skein_v1_EventActor, _skein_v1_EventActor__Output>
      EventType: EnumTypeDefinition
      ExpectedData: MessageTypeDefinition<_skein_v1_ExpectedData, _skein_v1_ExpectedData__Output>
      ExplainedState: EnumTypeDefinition
      ExternalCa: MessageTypeDefinition<_skein_v1_ExternalCa, _skein_v1_ExternalCa__Output>
      FailedRestore: MessageTypeDefinition<_skein_v1_FailedRestore, _skein_v1_FailedRestore__Output>
      FileTarget: MessageTypeDefinition<_skein_v1_FileTarget, _skein_v1_FileTarget__Output>
      FilterValues: MessageTypeDefinition<_skein_v1_FilterValues, _skein_v1_FilterValues__Output>
      FormerMirrorNode: MessageTypeDefinition<_skein_v1_FormerMirrorNode, _skein_v1_FormerMirrorNode__Output>
      GenericResource: MessageTypeDefinition<_skein_v1_GenericResource, _skein_v1_GenericResource__Output>
      GetOperationRequest: MessageTypeDefinition<_skein_v1_GetOperationRequest, _skein_v1_GetOperationRequest__Output>
      GetServiceRequest: MessageTypeDefinition<_skein_v1_GetServiceRequest, _skein_v1_GetServiceRequest__Output>
      GetStackRequest: MessageTypeDefinition<_skein_v1_GetStackRequest, _skein_v1_GetStackRequest__Output>
      GlobalJobMode: MessageTypeDefinition<_skein_v1_GlobalJobMode, _skein_v1_GlobalJobMode__Output>
      GlobalMode: MessageTypeDefinition<_skein_v1_GlobalMode, _skein_v1_GlobalMode__Output>
      GrantSpec: MessageTypeDefinition<_skein_v1_GrantSpec, _skein_v1_GrantSpec__Output>
      Healthcheck: MessageTypeDefinition<_skein_v1_Healthcheck, _skein_v1_Healthcheck__Output>
      HeldVolume: MessageTypeDefinition<_skein_v1_HeldVolume, _skein_v1_HeldVolume__Output>
      Hold: MessageTypeDefinition<_skein_v1_Hold, _skein_v1_Hold__Output>
      HomeBeforeRestore: MessageTypeDefinition<_skein_v1_HomeBeforeRestore, _skein_v1_HomeBeforeRestore__Output>
      ImagePin: MessageTypeDefinition<_skein_v1_ImagePin, _skein_v1_ImagePin__Output>
      ImageVolume: MessageTypeDefinition<_skein_v1_ImageVolume, _skein_v1_ImageVolume__Output>
      IpamConfig: MessageTypeDefinition<_skein_v1_IpamConfig, _skein_v1_IpamConfig__Output>
      IpamOptions: MessageTypeDefinition<_skein_v1_IpamOptions, _skein_v1_IpamOptions__Output>
      IssuedCertificate: MessageTypeDefinition<_skein_v1_IssuedCertificate, _skein_v1_IssuedCertificate__Output>
      Issuers: MessageTypeDefinition<_skein_v1_Issuers, _skein_v1_Issuers__Output>
      JobRun: MessageTypeDefinition<_skein_v1_JobRun, _skein_v1_JobRun__Output>
      JoinTokens: MessageTypeDefinition<_skein_v1_JoinTokens, _skein_v1_JoinTokens__Output>
      LastUse: MessageTypeDefinition<_skein_v1_LastUse, _skein_v1_LastUse__Output>
      LeftData: MessageTypeDefinition<_skein_v1_LeftData, _skein_v1_LeftData__Output>
      ListConfigsResponse: MessageTypeDefinition<_skein_v1_ListConfigsResponse, _skein_v1_ListConfigsResponse__Output>
      ListDataRequest: MessageTypeDefinition<_skein_v1_ListDataRequest, _skein_v1_ListDataRequest__Output>
      ListNetworksResponse: MessageTypeDefinition<_skein_v1_ListNetworksResponse, _skein_v1_ListNetworksResponse__Output>
      ListNodesResponse: MessageTypeDefinition<_skein_v1_ListNodesResponse, _skein_v1_ListNodesResponse__Output>
      ListRequest: MessageTypeDefinition<_skein_v1_ListRequest, _skein_v1_ListRequest__Output>
      ListSecretsResponse: MessageTypeDefinition<_skein_v1_ListSecretsResponse, _skein_v1_ListSecretsResponse__Output>
      ListServicesRequest: MessageTypeDefinition<_skein_v1_ListServicesRequest, _skein_v1_ListServicesRequest__Output>
      ListServicesResponse: MessageTypeDefinition<_skein_v1_ListServicesResponse, _skein_v1_ListServicesResponse__Output>
      ListTasksRequest: MessageTypeDefinition<_skein_v1_ListTasksRequest, _skein_v1_ListTasksRequest__Output>
      ListTasksResponse: MessageTypeDefinition<_skein_v1_ListTasksResponse, _skein_v1_ListTasksResponse__Output>
      ListedAsideDisk: MessageTypeDefinition<_skein_v1_ListedAsideDisk, _skein_v1_ListedAsideDisk__Output>
      ListedMirror: MessageTypeDefinition<_skein_v1_ListedMirror, _skein_v1_ListedMirror__Output>
      ListedMove: MessageTypeDefinition<_skein_v1_ListedMove, _skein_v1_ListedMove__Output>
      ListedService: MessageTypeDefinition<_skein_v1_ListedService, _skein_v1_ListedService__Output>
      ListedTask: MessageTypeDefinition<_skein_v1_ListedTask, _skein_v1_ListedTask__Output>
      LocalRoot: MessageTypeDefinition<_skein_v1_LocalRoot, _skein_v1_LocalRoot__Output>
      LogDriver: MessageTypeDefinition<_skein_v1_LogDriver, _skein_v1_LogDriver__Output>
      LostNode: MessageTypeDefinition<_skein_v1_LostNode, _skein_v1_LostNode__Output>
      MadeBackup: MessageTypeDefinition<_skein_v1_MadeBackup, _skein_v1_MadeBackup__Output>
      Manager: SubtypeConstructor<typeof grpc.Client, _skein_v1_ManagerClient> & { service: _skein_v1_ManagerDefinition }
      ManagerState: MessageTypeDefinition<_skein_v1_ManagerState, _skein_v1_ManagerState__Output>
      ManagerStatus: MessageTypeDefinition<_skein_v1_ManagerStatus, _skein_v1_ManagerStatus__Output>
      Meta: MessageTypeDefinition<_skein_v1_Meta, _skein_v1_Meta__Output>
      Mirror: MessageTypeDefinition<_skein_v1_Mirror, _skein_v1_Mirror__Output>
      MirrorAnswer: MessageTypeDefinition<_skein_v1_MirrorAnswer, _skein_v1_MirrorAnswer__Output>
      MirrorFacts: MessageTypeDefinition<_skein_v1_MirrorFacts, _skein_v1_MirrorFacts__Output>
      MirrorList: MessageTypeDefinition<_skein_v1_MirrorList, _skein_v1_MirrorList__Output>
      MirrorNode: MessageTypeDefinition<_skein_v1_MirrorNode, _skein_v1_MirrorNode__Output>
      MirrorPhase: EnumTypeDefinition
      MirrorRisk: MessageTypeDefinition<_skein_v1_MirrorRisk, _skein_v1_MirrorRisk__Output>
      MirrorState: EnumTypeDefinition
      MirrorWork: MessageTypeDefinition<_skein_v1_MirrorWork, _skein_v1_MirrorWork__Output>
      Mount: MessageTypeDefinition<_skein_v1_Mount, _skein_v1_Mount__Output>
      MountPropagation: EnumTypeDefinition
      MountType: EnumTypeDefinition
      Move: MessageTypeDefinition<_skein_v1_Move, _skein_v1_Move__Output>
      MoveDataRequest: MessageTypeDefinition<_skein_v1_MoveDataRequest, _skein_v1_MoveDataRequest__Output>
      MovePhase: EnumTypeDefinition
      MoveProgress: MessageTypeDefinition<_skein_v1_MoveProgress, _skein_v1_MoveProgress__Output>
      MoveWork: MessageTypeDefinition<_skein_v1_MoveWork, _skein_v1_MoveWork__Output>
      Network: MessageTypeDefinition<_skein_v1_Network, _skein_v1_Network__Output>
      NetworkAttachment: MessageTypeDefinition<_skein_v1_NetworkAttachment, _skein_v1_NetworkAttachment__Output>
      NetworkAttachmentConfig: MessageTypeDefinition<_skein_v1_NetworkAttachmentConfig, _skein_v1_NetworkAttachmentConfig__Output>
      NetworkKey: MessageTypeDefinition<_skein_v1_NetworkKey, _skein_v1_NetworkKey__Output>
      NetworkKeyring: MessageTypeDefinition<_skein_v1_NetworkKeyring, _skein_v1_NetworkKeyring__Output>
      NetworkSpec: MessageTypeDefinition<_skein_v1_NetworkSpec, _skein_v1_NetworkSpec__Output>
      NetworkView: MessageTypeDefinition<_skein_v1_NetworkView, _skein_v1_NetworkView__Output>
      NewRelease: MessageTypeDefinition<_skein_v1_NewRelease, _skein_v1_NewRelease__Output>
      Node: MessageTypeDefinition<_skein_v1_Node, _skein_v1_Node__Output>
      NodeAvailability: EnumTypeDefinition
      NodeCertificate: MessageTypeDefinition<_skein_v1_NodeCertificate, _skein_v1_NodeCertificate__Output>
      NodeCounts: MessageTypeDefinition<_skein_v1_NodeCounts, _skein_v1_NodeCounts__Output>
      NodeDescription: MessageTypeDefinition<_skein_v1_NodeDescription, _skein_v1_NodeDescription__Output>
      NodeEncryption: MessageTypeDefinition<_skein_v1_NodeEncryption, _skein_v1_NodeEncryption__Output>
      NodeForecast: MessageTypeDefinition<_skein_v1_NodeForecast, _skein_v1_NodeForecast__Output>
      NodeMembership: EnumTypeDefinition
      NodeProxy: MessageTypeDefinition<_skein_v1_NodeProxy, _skein_v1_NodeProxy__Output>
      NodeRole: EnumTypeDefinition
      NodeSpec: MessageTypeDefinition<_skein_v1_NodeSpec, _skein_v1_NodeSpec__Output>
      NodeState: EnumTypeDefinition
      NodeStatus: MessageTypeDefinition<_skein_v1_NodeStatus, _skein_v1_NodeStatus__Output>
      NodeTwins: MessageTypeDefinition<_skein_v1_NodeTwins, _skein_v1_NodeTwins__Output>
      NodeVerdict: MessageTypeDefinition<_skein_v1_NodeVerdict, _skein_v1_NodeVerdict__Output>
      ObstacleKind: EnumTypeDefinition
      OpenOrder: MessageTypeDefinition<_skein_v1_OpenOrder, _skein_v1_OpenOrder__Output>
      Operation: MessageTypeDefinition<_skein_v1_Operation, _skein_v1_Operation__Output>
      OperationKind: EnumTypeDefinition
      OperationList: MessageTypeDefinition<_skein_v1_OperationList, _skein_v1_OperationList__Output>
      OperationState: EnumTypeDefinition
      OperationView: MessageTypeDefinition<_skein_v1_OperationView, _skein_v1_OperationView__Output>
      OrchestrationConfig: MessageTypeDefinition<_skein_v1_OrchestrationConfig, _skein_v1_OrchestrationConfig__Output>
      Page: MessageTypeDefinition<_skein_v1_Page, _skein_v1_Page__Output>
      PartProgress: MessageTypeDefinition<_skein_v1_PartProgress, _skein_v1_PartProgress__Output>
      PartState: EnumTypeDefinition
      Placement: MessageTypeDefinition<_skein_v1_Placement, _skein_v1_Placement__Output>
      PlacementPreference: MessageTypeDefinition<_skein_v1_PlacementPreference, _skein_v1_PlacementPreference__Output>
      PlannedAction: EnumTypeDefinition
      PlannedData: MessageTypeDefinition<_skein_v1_PlannedData, _skein_v1_PlannedData__Output>
      PlannedService: MessageTypeDefinition<_skein_v1_PlannedService, _skein_v1_PlannedService__Output>
      Platform: MessageTypeDefinition<_skein_v1_Platform, _skein_v1_Platform__Output>
      PortConfig: MessageTypeDefinition<_skein_v1_PortConfig, _skein_v1_PortConfig__Output>
      PortProtocol: EnumTypeDefinition
      Privileges: MessageTypeDefinition<_skein_v1_Privileges, _skein_v1_Privileges__Output>
      PromoteMirrorRequest: MessageTypeDefinition<_skein_v1_PromoteMirrorRequest, _skein_v1_PromoteMirrorRequest__Output>
      PublishMode: EnumTypeDefinition
      RaftConfig: MessageTypeDefinition<_skein_v1_RaftConfig, _skein_v1_RaftConfig__Output>
      RaftReachability: EnumTypeDefinition
      Rebalance: MessageTypeDefinition<_skein_v1_Rebalance, _skein_v1_Rebalance__Output>
      RebalanceServiceRequest: MessageTypeDefinition<_skein_v1_RebalanceServiceRequest, _skein_v1_RebalanceServiceRequest__Output>
      Reference: MessageTypeDefinition<_skein_v1_Reference, _skein_v1_Reference__Output>
      Release: MessageTypeDefinition<_skein_v1_Release, _skein_v1_Release__Output>
      ReleaseDataRequest: MessageTypeDefinition<_skein_v1_ReleaseDataRequest, _skein_v1_ReleaseDataRequest__Output>
      ReleaseOrigin: MessageTypeDefinition<_skein_v1_ReleaseOrigin, _skein_v1_ReleaseOrigin__Output>
      ReleaseState: EnumTypeDefinition
      RemoveNodeRequest: MessageTypeDefinition<_skein_v1_RemoveNodeRequest, _skein_v1_RemoveNodeRequest__Output>
      RemoveStackRequest: MessageTypeDefinition<_skein_v1_RemoveStackRequest, _skein_v1_RemoveStackRequest__Output>
      ReplicatedJobMode: MessageTypeDefinition<_skein_v1_ReplicatedJobMode, _skein_v1_ReplicatedJobMode__Output>
      ReplicatedMode: MessageTypeDefinition<_skein_v1_ReplicatedMode, _skein_v1_ReplicatedMode__Output>
      RepositoryCheck: MessageTypeDefinition<_skein_v1_RepositoryCheck, _skein_v1_RepositoryCheck__Output>
      ResourceLimits: MessageTypeDefinition<_skein_v1_ResourceLimits, _skein_v1_ResourceLimits__Output>
      ResourceRequirements: MessageTypeDefinition<_skein_v1_ResourceRequirements, _skein_v1_ResourceRequirements__Output>
      ResourceSet: MessageTypeDefinition<_skein_v1_ResourceSet, _skein_v1_ResourceSet__Output>
      RestartCondition: EnumTypeDefinition
      RestartPolicy: MessageTypeDefinition<_skein_v1_RestartPolicy, _skein_v1_RestartPolicy__Output>
      RestoreDetails: MessageTypeDefinition<_skein_v1_RestoreDetails, _skein_v1_RestoreDetails__Output>
      RevokedNode: MessageTypeDefinition<_skein_v1_RevokedNode, _skein_v1_RevokedNode__Output>
      Rollout: MessageTypeDefinition<_skein_v1_Rollout, _skein_v1_Rollout__Output>
      RolloutFault: MessageTypeDefinition<_skein_v1_RolloutFault, _skein_v1_RolloutFault__Output>
      RolloutFaultKind: EnumTypeDefinition
      RolloutPhase: EnumTypeDefinition
      RolloutPlan: MessageTypeDefinition<_skein_v1_RolloutPlan, _skein_v1_RolloutPlan__Output>
      RolloutWish: MessageTypeDefinition<_skein_v1_RolloutWish, _skein_v1_RolloutWish__Output>
      RootCa: MessageTypeDefinition<_skein_v1_RootCa, _skein_v1_RootCa__Output>
      RootRotation: MessageTypeDefinition<_skein_v1_RootRotation, _skein_v1_RootRotation__Output>
      RunCause: EnumTypeDefinition
      RunState: EnumTypeDefinition
      SavedForm: EnumTypeDefinition
      SavedJob: MessageTypeDefinition<_skein_v1_SavedJob, _skein_v1_SavedJob__Output>
      SavedName: MessageTypeDefinition<_skein_v1_SavedName, _skein_v1_SavedName__Output>
      ScheduleStatus: MessageTypeDefinition<_skein_v1_ScheduleStatus, _skein_v1_ScheduleStatus__Output>
      SeccompMode: EnumTypeDefinition
      SeccompOptions: MessageTypeDefinition<_skein_v1_SeccompOptions, _skein_v1_SeccompOptions__Output>
      Secret: MessageTypeDefinition<_skein_v1_Secret, _skein_v1_Secret__Output>
      SecretReference: MessageTypeDefinition<_skein_v1_SecretReference, _skein_v1_SecretReference__Output>
      SecretSpec: MessageTypeDefinition<_skein_v1_SecretSpec, _skein_v1_SecretSpec__Output>
      Service: MessageTypeDefinition<_skein_v1_Service, _skein_v1_Service__Output>
      ServiceMode: MessageTypeDefinition<_skein_v1_ServiceMode, _skein_v1_ServiceMode__Output>
      ServiceResponse: MessageTypeDefinition<_skein_v1_ServiceResponse, _skein_v1_ServiceResponse__Output>
      ServiceRollback: EnumTypeDefinition
      ServiceSpec: MessageTypeDefinition<_skein_v1_ServiceSpec, _skein_v1_ServiceSpec__Output>
      ServiceStatusCounts: MessageTypeDefinition<_skein_v1_ServiceStatusCounts, _skein_v1_ServiceStatusCounts__Output>
      ServiceVersion: MessageTypeDefinition<_skein_v1_ServiceVersion, _skein_v1_ServiceVersion__Output>
      SiblingTask: MessageTypeDefinition<_skein_v1_SiblingTask, _skein_v1_SiblingTask__Output>
      SigningCa: MessageTypeDefinition<_skein_v1_SigningCa, _skein_v1_SigningCa__Output>
      Stack: MessageTypeDefinition<_skein_v1_Stack, _skein_v1_Stack__Output>
      StackList: MessageTypeDefinition<_skein_v1_StackList, _skein_v1_StackList__Output>
      StackView: MessageTypeDefinition<_skein_v1_StackView, _skein_v1_StackView__Output>
      Storage: EnumTypeDefinition
      StoreObject: MessageTypeDefinition<_skein_v1_StoreObject, _skein_v1_StoreObject__Output>
      StreamTasksRequest: MessageTypeDefinition<_skein_v1_StreamTasksRequest, _skein_v1_StreamTasksRequest__Output>
      SubmitRolloutRequest: MessageTypeDefinition<_skein_v1_SubmitRolloutRequest, _skein_v1_SubmitRolloutRequest__Output>
      SubmittedRollout: MessageTypeDefinition<_skein_v1_SubmittedRollout, _skein_v1_SubmittedRollout__Output>
      Subnet: MessageTypeDefinition<_skein_v1_Subnet, _skein_v1_Subnet__Output>
      Task: MessageTypeDefinition<_skein_v1_Task, _skein_v1_Task__Output>
      TaskDefaults: MessageTypeDefinition<_skein_v1_TaskDefaults, _skein_v1_TaskDefaults__Output>
      TaskExplanation: MessageTypeDefinition<_skein_v1_TaskExplanation, _skein_v1_TaskExplanation__Output>
      TaskSlice: MessageTypeDefinition<_skein_v1_TaskSlice, _skein_v1_TaskSlice__Output>
      TaskSpec: MessageTypeDefinition<_skein_v1_TaskSpec, _skein_v1_TaskSpec__Output>
      TaskState: EnumTypeDefinition
      TaskStatus: MessageTypeDefinition<_skein_v1_TaskStatus, _skein_v1_TaskStatus__Output>
      Templating: MessageTypeDefinition<_skein_v1_Templating, _skein_v1_Templating__Output>
      TmpfsOptions: MessageTypeDefinition<_skein_v1_TmpfsOptions, _skein_v1_TmpfsOptions__Output>
      Ulimit: MessageTypeDefinition<_skein_v1_Ulimit, _skein_v1_Ulimit__Output>
      UnlockKey: MessageTypeDefinition<_skein_v1_UnlockKey, _skein_v1_UnlockKey__Output>
      UpdateClusterRequest: MessageTypeDefinition<_skein_v1_UpdateClusterRequest, _skein_v1_UpdateClusterRequest__Output>
      UpdateConfig: MessageTypeDefinition<_skein_v1_UpdateConfig, _skein_v1_UpdateConfig__Output>
      UpdateConfigRequest: MessageTypeDefinition<_skein_v1_UpdateConfigRequest, _skein_v1_UpdateConfigRequest__Output>
      UpdateFailureAction: EnumTypeDefinition
      UpdateNodeRequest: MessageTypeDefinition<_skein_v1_UpdateNodeRequest, _skein_v1_UpdateNodeRequest__Output>
      UpdateOrder: EnumTypeDefinition
      UpdateSecretRequest: MessageTypeDefinition<_skein_v1_UpdateSecretRequest, _skein_v1_UpdateSecretRequest__Output>
      UpdateServiceRequest: MessageTypeDefinition<_skein_v1_UpdateServiceRequest, _skein_v1_UpdateServiceRequest__Output>
      UpdateState: EnumTypeDefinition
      UpdateStatus: MessageTypeDefinition<_skein_v1_UpdateStatus, _skein_v1_UpdateStatus__Output>
      Verdict: EnumTypeDefinition
      ViewEncryption: MessageTypeDefinition<_skein_v1_ViewEncryption, _skein_v1_ViewEncryption__Output>
      ViewEndpoint: MessageTypeDefinition<_skein_v1_ViewEndpoint, _skein_v1_ViewEndpoint__Output>
      ViewNode: MessageTypeDefinition<_skein_v1_ViewNode, _skein_v1_ViewNode__Output>
      ViewService: MessageTypeDefinition<_skein_v1_ViewService, _skein_v1_ViewService__Output>
      VirtualIp: MessageTypeDefinition<_skein_v1_VirtualIp, _skein_v1_VirtualIp__Output>
      Volume: MessageTypeDefinition<_skein_v1_Volume, _skein_v1_Volume__Output>
      VolumeCopy: MessageTypeDefinition<_skein_v1_VolumeCopy, _skein_v1_VolumeCopy__Output>
      VolumeDriver: MessageTypeDefinition<_skein_v1_VolumeDriver, _skein_v1_VolumeDriver__Output>
      VolumeOptions: MessageTypeDefinition<_skein_v1_VolumeOptions, _skein_v1_VolumeOptions__Output>
      VolumeSpec: MessageTypeDefinition<_skein_v1_VolumeSpec, _skein_v1_VolumeSpec__Output>
      VolumeWriter: MessageTypeDefinition<_skein_v1_VolumeWriter, _skein_v1_VolumeWriter__Output>
      WatchedService: MessageTypeDefinition<_skein_v1_WatchedService, _skein_v1_WatchedService__Output>
      Way: MessageTypeDefinition<_skein_v1_Way, _skein_v1_Way__Output>
      WayKind: EnumTypeDefinition
    }
  }
}


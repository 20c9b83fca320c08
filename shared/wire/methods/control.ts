// Calls of operators: for the local daemon, and for managers that forward a call to the leader.
import type { ControlService } from '../../protocol/control.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { dryRun, taskExplanation } from '../calls/advice.ts';
import {
  createConfigRequest,
  createNetworkRequest,
  createSecretRequest,
  createServiceRequest,
  drainNodeRequest,
  getServiceRequest,
  listRequest,
  listServicesRequest,
  listTasksRequest,
  rebalanceServiceRequest,
  reference,
  removeNodeRequest,
  streamTasksRequest,
  updateClusterRequest,
  updateConfigRequest,
  updateNodeRequest,
  updateSecretRequest,
  updateServiceRequest,
} from '../calls/control_requests.ts';
import {
  clusterEvent,
  configList,
  localRootResponse,
  networkList,
  nodeCountsResponse,
  nodeList,
  rebalanceResponse,
  secretList,
  serviceList,
  serviceResponse,
  unlockKeyResponse,
} from '../calls/control_responses.ts';
import {
  dataList,
  dataMoves,
  dataRelease,
  listDataRequest,
  moveDataRequest,
  releaseDataRequest,
} from '../calls/data.ts';
import { emptyResponse } from '../calls/empty.ts';
import { changeMirrorRequest, mirrorAnswer, mirrorList, promoteMirrorRequest } from '../calls/mirrors.ts';
import {
  cancelOperationRequest,
  getOperationRequest,
  operationList,
  operationView,
} from '../calls/operations.ts';
import {
  getStackRequest,
  removeStackRequest,
  rollout,
  stackList,
  stackView,
  submitRolloutRequest,
  submittedRollout,
} from '../calls/stacks.ts';
import { objectBytes } from '../objects/objects.ts';
import { streamMethods, unaryMethods } from './build.ts';
import { taskList } from '../objects/task_bytes.ts';
import { taskSlice } from '../calls/task_slice.ts';

/** Long enough for an election and a commit on a slow disk, shorter than a person's patience. */
const CONTROL_TIMEOUT_MS = 20_000;

const control = unaryMethods('Control', ['manager', 'local'], CONTROL_TIMEOUT_MS);
const streams = streamMethods('Control', ['manager', 'local']);

const cluster = objectBytes('cluster');
const node = objectBytes('node');
const service = objectBytes('service');
const task = objectBytes('task');
const network = objectBytes('network');
const secret = objectBytes('secret');
const config = objectBytes('config');

export const controlMethods: MethodTable<ControlService> = {
  getCluster: control.readWithoutRequest('GetCluster', cluster),
  updateCluster: control.unary('UpdateCluster', updateClusterRequest, cluster),
  getUnlockKey: control.readWithoutRequest('GetUnlockKey', unlockKeyResponse),
  getLocalRoot: control.readWithoutRequest('GetLocalRoot', localRootResponse),
  renewCertificate: control.unary('RenewCertificate', reference, emptyResponse),

  listNodes: control.read('ListNodes', listRequest, nodeList),
  countNodes: control.readWithoutRequest('CountNodes', nodeCountsResponse),
  getNode: control.read('GetNode', reference, node),
  updateNode: control.unary('UpdateNode', updateNodeRequest, node),
  drainNode: control.unary('DrainNode', drainNodeRequest, node),
  removeNode: control.unary('RemoveNode', removeNodeRequest, emptyResponse),

  listServices: control.read('ListServices', listServicesRequest, serviceList),
  getService: control.read('GetService', getServiceRequest, service),
  createService: control.unary('CreateService', createServiceRequest, serviceResponse),
  updateService: control.unary('UpdateService', updateServiceRequest, serviceResponse),
  rebalanceService: control.unary('RebalanceService', rebalanceServiceRequest, rebalanceResponse),
  promoteService: control.unary('PromoteService', reference, emptyResponse),
  cancelRebalance: control.unary('CancelRebalance', reference, emptyResponse),
  removeService: control.unary('RemoveService', reference, emptyResponse),

  listData: control.read('ListData', listDataRequest, dataList),
  releaseData: control.unary('ReleaseData', releaseDataRequest, dataRelease),
  useData: control.unary('UseData', releaseDataRequest, dataRelease),
  moveData: control.unary('MoveData', moveDataRequest, dataMoves),
  listDataMoves: control.readWithoutRequest('ListDataMoves', dataMoves),
  cancelDataMove: control.unary('CancelDataMove', cancelOperationRequest, emptyResponse),

  listMirrors: control.readWithoutRequest('ListMirrors', mirrorList),
  changeMirror: control.unary('ChangeMirror', changeMirrorRequest, mirrorAnswer),
  promoteMirror: control.unary('PromoteMirror', promoteMirrorRequest, mirrorAnswer),

  listOperations: control.readWithoutRequest('ListOperations', operationList),
  getOperation: control.read('GetOperation', getOperationRequest, operationView),
  cancelOperation: control.unary('CancelOperation', cancelOperationRequest, emptyResponse),

  listStacks: control.readWithoutRequest('ListStacks', stackList),
  getStack: control.read('GetStack', getStackRequest, stackView),
  submitRollout: control.unary('SubmitRollout', submitRolloutRequest, submittedRollout),
  getRollout: control.read('GetRollout', reference, rollout),
  removeStack: control.unary('RemoveStack', removeStackRequest, emptyResponse),

  tryCreateService: control.read('TryCreateService', createServiceRequest, dryRun),
  tryUpdateService: control.read('TryUpdateService', updateServiceRequest, dryRun),

  listTasks: control.read('ListTasks', listTasksRequest, taskList),
  streamTasks: streams.serverStream('StreamTasks', streamTasksRequest, taskSlice),
  getTask: control.read('GetTask', reference, task),
  explainTask: control.read('ExplainTask', reference, taskExplanation),

  listNetworks: control.read('ListNetworks', listRequest, networkList),
  getNetwork: control.read('GetNetwork', reference, network),
  createNetwork: control.unary('CreateNetwork', createNetworkRequest, network),
  removeNetwork: control.unary('RemoveNetwork', reference, emptyResponse),
  rotateNetworkKeys: control.unaryWithoutRequest('RotateNetworkKeys', emptyResponse),

  listSecrets: control.read('ListSecrets', listRequest, secretList),
  getSecret: control.read('GetSecret', reference, secret),
  createSecret: control.unary('CreateSecret', createSecretRequest, secret),
  updateSecret: control.unary('UpdateSecret', updateSecretRequest, secret),
  removeSecret: control.unary('RemoveSecret', reference, emptyResponse),

  listConfigs: control.read('ListConfigs', listRequest, configList),
  getConfig: control.read('GetConfig', reference, config),
  createConfig: control.unary('CreateConfig', createConfigRequest, config),
  updateConfig: control.unary('UpdateConfig', updateConfigRequest, config),
  removeConfig: control.unary('RemoveConfig', reference, emptyResponse),

  watchEvents: streams.serverStreamWithoutRequest('WatchEvents', clusterEvent),
};

// The control API of a manager: the operators' calls, in one group for each noun. The RPC server has checked the caller's
// role and forwarded the call to the leader before.
import { makeUnlockKey } from '../../shared/identity/unlock_key.ts';
import type { ControlService } from '../../shared/protocol/control.ts';
import type { DataCatalogService } from '../../shared/protocol/data.ts';
import type { CallContext } from '../../shared/protocol/peer.ts';
import { getLocalRoot, renewCertificate } from './calls/certificates.ts';
import { ClusterCalls } from './calls/cluster.ts';
import { CallRunner, type ControlDependencies } from './call_runner.ts';
import { CONFIGS, DataCalls, SECRETS } from './calls/data_objects.ts';
import { watchEvents } from './calls/events.ts';
import { DataMoveCalls } from './calls/data_moves.ts';
import { HomeCalls } from './calls/homes.ts';
import { MirrorCalls } from './calls/mirrors.ts';
import { MoveCalls } from './calls/moves.ts';
import { NetworkCalls } from './calls/networks.ts';
import { NodeCalls } from './calls/nodes.ts';
import { OperationCalls } from './calls/operations.ts';
import { ServiceCalls } from './calls/services.ts';
import { StackCalls } from './calls/stacks.ts';
import { TaskCalls } from './calls/tasks.ts';
import { useData } from './calls/use_data.ts';
import { promote } from './calls/rollouts.ts';

type Call<Name extends keyof ControlService> = ControlService[Name];

export class ControlApi implements ControlService, DataCatalogService {
  readonly getCluster: Call<'getCluster'>;
  readonly updateCluster: Call<'updateCluster'>;
  readonly getUnlockKey: Call<'getUnlockKey'>;
  readonly getLocalRoot: Call<'getLocalRoot'>;
  readonly renewCertificate: Call<'renewCertificate'>;
  readonly listNodes: Call<'listNodes'>;
  readonly countNodes: Call<'countNodes'>;
  readonly getNode: Call<'getNode'>;
  readonly updateNode: Call<'updateNode'>;
  readonly removeNode: Call<'removeNode'>;
  readonly listServices: Call<'listServices'>;
  readonly getService: Call<'getService'>;
  readonly createService: Call<'createService'>;
  readonly updateService: Call<'updateService'>;
  readonly promoteService: Call<'promoteService'>;
  readonly drainNode: Call<'drainNode'>;
  readonly rebalanceService: Call<'rebalanceService'>;
  readonly cancelRebalance: Call<'cancelRebalance'>;
  readonly removeService: Call<'removeService'>;
  readonly listData: Call<'listData'>;
  readonly releaseData: Call<'releaseData'>;
  readonly useData: Call<'useData'>;
  readonly moveData: Call<'moveData'>;
  readonly locateData: DataCatalogService['locateData'];
  readonly listDataMoves: Call<'listDataMoves'>;
  readonly cancelDataMove: Call<'cancelDataMove'>;
  readonly listMirrors: Call<'listMirrors'>;
  readonly changeMirror: Call<'changeMirror'>;
  readonly promoteMirror: Call<'promoteMirror'>;
  readonly listOperations: Call<'listOperations'>;
  readonly getOperation: Call<'getOperation'>;
  readonly cancelOperation: Call<'cancelOperation'>;
  readonly listStacks: Call<'listStacks'>;
  readonly getStack: Call<'getStack'>;
  readonly submitRollout: Call<'submitRollout'>;
  readonly getRollout: Call<'getRollout'>;
  readonly removeStack: Call<'removeStack'>;
  readonly streamTasks: Call<'streamTasks'>;
  readonly tryCreateService: Call<'tryCreateService'>;
  readonly tryUpdateService: Call<'tryUpdateService'>;
  readonly listTasks: Call<'listTasks'>;
  readonly getTask: Call<'getTask'>;
  readonly explainTask: Call<'explainTask'>;
  readonly listNetworks: Call<'listNetworks'>;
  readonly getNetwork: Call<'getNetwork'>;
  readonly createNetwork: Call<'createNetwork'>;
  readonly removeNetwork: Call<'removeNetwork'>;
  readonly rotateNetworkKeys: Call<'rotateNetworkKeys'>;
  readonly listSecrets: Call<'listSecrets'>;
  readonly getSecret: Call<'getSecret'>;
  readonly createSecret: Call<'createSecret'>;
  readonly updateSecret: Call<'updateSecret'>;
  readonly removeSecret: Call<'removeSecret'>;
  readonly listConfigs: Call<'listConfigs'>;
  readonly getConfig: Call<'getConfig'>;
  readonly createConfig: Call<'createConfig'>;
  readonly updateConfig: Call<'updateConfig'>;
  readonly removeConfig: Call<'removeConfig'>;
  readonly watchEvents: Call<'watchEvents'>;

  constructor(dependencies: ControlDependencies) {
    const runner = new CallRunner(dependencies);
    const { random } = dependencies;
    const cluster = new ClusterCalls(runner, {
      token: dependencies.makeToken,
      root: dependencies.prepareRoot,
      unlockKey: () => makeUnlockKey(random),
    });
    this.getCluster = (context) => cluster.get(context);
    this.getUnlockKey = (context) => cluster.getUnlockKey(context);
    this.getLocalRoot = (context) => getLocalRoot(runner, context);
    this.renewCertificate = (request, context) => renewCertificate(runner, request, context);
    this.updateCluster = async (request, context) => cluster.update(request, context);

    const nodes = new NodeCalls(runner, dependencies.volumes);
    this.listNodes = async (request, context) => nodes.list(request, context);
    this.countNodes = (context) => nodes.count(context);
    this.getNode = (request, context) => nodes.get(request, context);
    this.updateNode = (request, context) => nodes.update(request, context);
    this.removeNode = (request, context) => nodes.remove(request, context);

    const { advisor, store } = dependencies;
    const advised = <R>({ signal }: CallContext, call: () => Promise<R>) =>
      advisor.ready(store.view, signal).then(call);

    const services = new ServiceCalls(runner, dependencies.forecast, dependencies.volumes);
    this.listServices = async (request, context) => services.list(request, context);
    this.getService = (request, context) => services.get(request, context);
    this.createService = (request, context) => services.create(request, context);
    this.updateService = (request, context) => services.update(request, context);
    this.tryCreateService = (request, context) =>
      advised(context, () => services.tryCreate(request, context));
    this.tryUpdateService = (request, context) =>
      advised(context, () => services.tryUpdate(request, context));
    this.promoteService = ({ ref }, context) => runner.write(context, (tx) => promote(tx, ref));
    this.removeService = (request, context) => services.remove(request, context);

    const moves = new MoveCalls(runner, advisor);
    this.drainNode = (request, context) => moves.drain(request, context);
    this.rebalanceService = (request, context) => advised(context, () => moves.rebalance(request, context));
    this.cancelRebalance = (request, context) => moves.cancelRebalance(request, context);

    const homes = new HomeCalls(runner, dependencies.volumes);
    this.listData = (request, context) => homes.list(request, context);
    this.releaseData = (request, context) => homes.release(request, context);
    this.useData = (request, context) => useData(runner, dependencies.volumes, request, context);

    const dataMoves = new DataMoveCalls(runner, dependencies);
    this.moveData = (request, context) => dataMoves.move(request, context);
    this.locateData = (request, context) => homes.locate(request, context);
    this.listDataMoves = (context) => dataMoves.list(context);
    this.cancelDataMove = (request, context) => dataMoves.cancel(request, context);

    const mirrors = new MirrorCalls(runner, dependencies.volumes);
    this.listMirrors = (context) => mirrors.list(context);
    this.changeMirror = async (request, context) => mirrors.change(request, context);
    this.promoteMirror = (request, context) => mirrors.promote(request, context);

    const operations = new OperationCalls(runner, dependencies.progress);
    this.listOperations = (context) => operations.list(context);
    this.getOperation = (request, context) => operations.get(request, context);
    this.cancelOperation = (request, context) => operations.cancel(request, context);

    const stacks = new StackCalls(runner, dependencies.progress);
    this.listStacks = (context) => stacks.list(context);
    this.getStack = (request, context) => stacks.get(request, context);
    this.submitRollout = (request, context) => stacks.submit(request, context);
    this.getRollout = (request, context) => stacks.getRollout(request, context);
    this.removeStack = (request, context) => stacks.remove(request, context);

    const tasks = new TaskCalls(runner, dependencies.volumes, advisor);
    this.streamTasks = (request, context) => tasks.stream(request, context);
    this.listTasks = (request, context) => tasks.list(request, context);
    this.getTask = (request, context) => tasks.get(request, context);
    this.explainTask = (request, context) => advised(context, () => tasks.explain(request, context));

    const networks = new NetworkCalls(runner);
    this.listNetworks = async (request, context) => networks.list(request, context);
    this.getNetwork = (request, context) => networks.get(request, context);
    this.createNetwork = (request, context) => networks.create(request, context);
    this.removeNetwork = (request, context) => networks.remove(request, context);
    this.rotateNetworkKeys = (context) => cluster.rotateNetworkKeys(context);

    const secrets = new DataCalls(runner, SECRETS);
    this.listSecrets = async (request, context) => secrets.list(request, context);
    this.getSecret = (request, context) => secrets.get(request, context);
    this.createSecret = (request, context) => secrets.create(request, context);
    this.updateSecret = (request, context) => secrets.update(request, context);
    this.removeSecret = (request, context) => secrets.remove(request, context);

    const configs = new DataCalls(runner, CONFIGS, (view, config) => stacks.guardConfig(view, config));
    this.listConfigs = async (request, context) => configs.list(request, context);
    this.getConfig = (request, context) => configs.get(request, context);
    this.createConfig = (request, context) => configs.create(request, context);
    this.updateConfig = (request, context) => configs.update(request, context);
    this.removeConfig = (request, context) => configs.remove(request, context);

    this.watchEvents = (context) => watchEvents(dependencies.store, context.signal);
  }
}

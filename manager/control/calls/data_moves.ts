// The calls that begin, list and cancel moves of volumes. `manager/data/moves` carries them out.
import { SkeinError } from '../../../shared/errors.ts';
import { newId } from '../../../shared/ids.ts';
import { managerUpgradeProblem } from '../../../shared/model/features.ts';
import { hasEnded, isSettled } from '../../../shared/model/operation.ts';
import { isTerminal } from '../../../shared/model/task.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type { DataMoves, ListedMove, MoveDataRequest } from '../../../shared/protocol/data.ts';
import type { CancelOperationRequest } from '../../../shared/protocol/operations.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import {
  type Cargo,
  cargoOf,
  isHome,
  mirrorOfMove,
  mirrorProblem,
  sourceProblem,
  stopProblem,
  targetProblem,
} from '../../data/move_plan/move_plan.ts';
import { activeMoveOf, activeMoves, isMove } from '../../operations/move_records.ts';
import { asDataMove, type Move } from '../../operations/move_rows.ts';
import { operationsIn, predecessorOf } from '../../operations/records.ts';
import { beginMove, cancelMove } from '../../data/move_plan/move_steps.ts';
import { bindingCopies } from '../../data/homes/records.ts';
import { recordsOn } from '../../data/homes/release.ts';
import { replicaName } from '../../data/advice/waiters.ts';
import { hostsText, listed } from '../../data/words/waits.ts';
import { type Site, siteOf } from '../../data/homes/whereabouts.ts';
import type { ReadView, WriteTransaction } from '../../store/api.ts';
import type { CallRunner, ControlDependencies } from '../call_runner.ts';
import { invalid, notSupported, precondition } from '../errors.ts';
import { resolve } from '../reference.ts';
import { beginDrain } from './moves.ts';

/** A drain begins all its moves in one transaction. */
const MAX_ACTIVE_MOVES = 150;
/** `skein operation ls` has the older ones. */
const LISTED_MS = 3_600_000;

type Dependencies = Pick<ControlDependencies, 'advisor' | 'volumes'>;

export class DataMoveCalls {
  private readonly calls: CallRunner;
  private readonly dependencies: Dependencies;

  constructor(calls: CallRunner, dependencies: Dependencies) {
    this.calls = calls;
    this.dependencies = dependencies;
  }

  async move(request: MoveDataRequest, context: CallContext): Promise<DataMoves> {
    await this.dependencies.advisor.ready(this.calls.store.view, context.signal);
    return this.calls.write(context, (tx) => {
      const problem = managerUpgradeProblem(tx.managers(), 'data-moves', 'moving a volume');
      if (problem !== undefined) {
        throw notSupported(problem);
      }
      return request.drainMs === undefined
        ? { moves: [this.listed(tx, this.moveOne(tx, request))], notes: [] }
        : this.moveAll(tx, siteOf(tx, beginDrain(tx, request.from, request.drainMs)), request.author);
    });
  }

  list(context: CallContext): Promise<DataMoves> {
    return this.calls.read(context, (view) => ({
      moves: operationsIn(view)
        .filter(isMove)
        .filter((record) => !isSettled(record) || this.calls.store.now() < record.meta.updatedAt + LISTED_MS)
        .toSorted((a, b) => a.meta.createdAt - b.meta.createdAt)
        .map((record) => this.listed(view, record)),
      notes: [],
    }));
  }

  cancel({ ref, author }: CancelOperationRequest, context: CallContext): Promise<void> {
    return this.calls.write(context, (tx) => {
      const record = activeMoveOf(tx, ref);
      if (record === undefined) {
        throw precondition(`${dataText(ref)} is not being moved`);
      }
      cancelMove(tx, record, author);
    });
  }

  /** The same request again finds the move that runs. */
  private moveOne(tx: WriteTransaction, { name, from, to, author }: MoveDataRequest): Move {
    const plugin =
      bindingCopies(tx, name).length === 0 ? this.dependencies.volumes.pluginOf(name) : undefined;
    if (plugin !== undefined) {
      throw precondition(
        `skein does not move volume ${name}, because the plugin ${plugin} has its data. Its services may run on any node with that plugin: choose one by a constraint`,
      );
    }
    const source = homeOf(tx, name, from);
    const target = to === '' ? undefined : siteOf(tx, resolve(tx, 'node', to).id);
    const running = activeMoveOf(tx, name);
    if (running?.move.from.nodeId === source.nodeId && running.move.to.nodeId === target?.nodeId) {
      return running;
    }
    if (source.nodeId === target?.nodeId) {
      throw precondition(`${source.hostname} is the home of ${dataText(name)} already`);
    }
    const begun = this.begin(tx, cargoOf(tx, [name], source.nodeId), source, target, author);
    if (typeof begun === 'string') {
      throw precondition(`${dataText(name)} cannot move, because ${begun}`);
    }
    return begun;
  }

  private moveAll(tx: WriteTransaction, from: Site, author: string | undefined): DataMoves {
    const leaving = () => activeMoves(tx).filter(({ move }) => move.from.nodeId === from.nodeId);
    const seen = new Set(leaving().flatMap(({ move }) => move.names));
    const notes: string[] = [];
    for (const { spec } of recordsOn(tx, from.nodeId)) {
      if (seen.has(spec.name) || !isHome(tx, spec.name, from.nodeId)) {
        continue;
      }
      const cargo = cargoOf(tx, [spec.name], from.nodeId);
      for (const name of cargo.names) {
        seen.add(name);
      }
      const begun = this.begin(tx, cargo, from, undefined, author);
      if (typeof begun === 'string') {
        notes.push(`${listed(cargo.names.map(dataText))} cannot leave ${from.hostname}, because ${begun}`);
      }
    }
    return { moves: leaving().map((record) => this.listed(tx, record)), notes };
  }

  /** @returns the new move, or why there is none */
  private begin(
    tx: WriteTransaction,
    cargo: Cargo,
    from: Site,
    target: Site | undefined,
    author: string | undefined,
  ): Move | string {
    const { names } = cargo;
    if (activeMoves(tx).length >= MAX_ACTIVE_MOVES) {
      throw precondition(`a cluster takes ${MAX_ACTIVE_MOVES} moves at a time: move fewer volumes`);
    }
    const moving = names.find((name) => activeMoveOf(tx, name) !== undefined);
    if (moving !== undefined) {
      return `another move has it: wait, or run \`skein volume move --cancel ${moving}\``;
    }
    const problem =
      sourceProblem(tx, cargo, from) ?? downProblem(tx, from) ?? stopProblem(tx, names, from.nodeId);
    if (problem !== undefined) {
      return problem;
    }
    let first: string | undefined;
    const only = target ?? mirrorOfMove(tx, { names, from })?.mirror;
    for (const to of only === undefined ? candidates(tx, from) : [only]) {
      const obstacle =
        mirrorProblem(tx, { names, from, to }) ??
        targetProblem(tx, cargo, to) ??
        downProblem(tx, to) ??
        this.roomProblem(tx, cargo, to);
      if (obstacle === undefined) {
        return beginMove(tx, newId(this.calls.random), { names, from, to }, author);
      }
      first ??= obstacle;
    }
    return first ?? 'no other node takes tasks';
  }

  /** The groups that are on their way to the node count too. */
  private roomProblem(view: ReadView, { tasks }: Cargo, to: Site): string | undefined {
    const coming = movesTo(view, to).flatMap(({ move }) => cargoOf(view, move.names, move.from.nodeId).tasks);
    const obstacle = this.dependencies.advisor.obstacle([...coming, ...tasks], to.nodeId, view);
    return obstacle && `${to.hostname} cannot run ${obstacle}`;
  }

  private listed(view: ReadView, record: Move): ListedMove {
    const { id, state, move } = record;
    const progress = hasEnded(record) ? undefined : this.dependencies.volumes.progress.get(id);
    const starting = (state === 'done' ? cargoOf(view, move.names, move.to.nodeId).tasks : [])
      .flatMap(({ serviceId, slot }) => view.tasksBySlot(serviceId, slot))
      .filter(
        ({ desiredState, status, jobIteration }) =>
          jobIteration === undefined && !isTerminal(desiredState) && status.state !== 'running',
      )
      .map((task) => `${replicaName(task)} (${task.status.state})`);
    const waitsFor = predecessorOf(view, record) ?? '';
    return { id, move: asDataMove(record), starting, waitsFor, ...(progress && { progress }) };
  }
}

export function homeOf(view: ReadView, name: string, node: string): Site {
  const nodeId = node === '' ? undefined : resolve(view, 'node', node).id;
  const homes = bindingCopies(view, name).filter(
    (copy) => copy.state === 'home' && (node === '' || copy.nodeId === nodeId),
  );
  const [home, other] = homes;
  if (home === undefined) {
    const message = `${dataText(name)} has no home${node && ` on ${node}`}: see \`skein volume ls --cluster\``;
    throw new SkeinError('not-found', 'volume-not-found', message);
  }
  if (other !== undefined) {
    throw invalid(`${dataText(name)} is on ${hostsText(homes)}: choose one with --from`);
  }
  return { nodeId: home.nodeId, hostname: home.hostname };
}

function downProblem(view: ReadView, { nodeId, hostname }: Site): string | undefined {
  return view.get('node', nodeId)?.status.state === 'down' ? `${hostname} is down` : undefined;
}

function movesTo(view: ReadView, { nodeId }: Site): readonly Move[] {
  return activeMoves(view).filter(({ move }) => move.to.nodeId === nodeId);
}

/** The nodes with the fewest homes come first. */
function candidates(view: ReadView, from: Site): readonly Site[] {
  const coming = activeMoves(view).map(({ move }) => move.to.nodeId);
  return [...view.all('node')]
    .filter(
      ({ id, spec, status }) =>
        id !== from.nodeId && spec.availability === 'active' && status.state === 'ready',
    )
    .map(({ id }) => ({
      id,
      homes:
        recordsOn(view, id).filter(({ copy }) => copy.state === 'home').length +
        coming.filter((one) => one === id).length,
    }))
    .sort((a, b) => a.homes - b.homes)
    .map(({ id }) => siteOf(view, id));
}

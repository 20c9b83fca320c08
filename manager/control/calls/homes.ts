// The calls that list the cluster's data and give up a home. They change records and never a file.
import { inSlices } from '../../../shared/async/slices.ts';
import { SkeinError } from '../../../shared/errors.ts';
import type { Task } from '../../../shared/model/task.ts';
import { type Copy, dataText, isFolder } from '../../../shared/model/volumes/volume.ts';
import { MIRROR_LABEL } from '../../../shared/model/volumes/mirror.ts';
import { cleanTarget } from '../../../shared/mount_target.ts';
import {
  type DataHome,
  type DataHomes,
  type DataList,
  type DataNames,
  type DataRelease,
  isAway,
  type ListDataRequest,
  MAX_LOCATED,
  type ReleaseDataRequest,
} from '../../../shared/protocol/data.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { shellWord } from '../../../shared/text.ts';
import { keepingWays, removalWay, waysText } from '../../data/advice/advice.ts';
import type { AdviceSources } from '../../data/advice/advice_case.ts';
import { withAdvice } from '../../data/advice/advised_copies.ts';
import { absenceOf, inventory, replicasOf } from '../../data/advice/inventory.ts';
import { activeMoveOf } from '../../operations/move_records.ts';
import { outlook } from '../../data/advice/outlook.ts';
import { changeHome, noRecord } from '../../data/homes/change_home.ts';
import { bindingCopies, copiesOf, homesProblem } from '../../data/homes/records.ts';
import { departuresFrom, usersOf, withoutDepartures } from '../../data/homes/held_data.ts';
import { isNodeAway } from '../../data/homes/absent_nodes.ts';
import { isOnMirror } from '../../data/homes/mirror_records.ts';
import { releaseHome } from '../../data/homes/release.ts';
import { mirrorOn } from '../../data/homes/spares.ts';
import { awaitedHomes, replicaName } from '../../data/advice/waiters.ts';
import { hostsText, listed } from '../../data/words/waits.ts';
import { isPinnedTo, siteOf } from '../../data/homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import type { CallRunner } from '../call_runner.ts';
import { invalid, notSupported, precondition } from '../errors.ts';
import { isMounted } from './plugin_volumes.ts';
import { resolve, tryResolve } from '../reference.ts';

/** All names go in one transaction, so that a task never has half of its data released. */
const MAX_RELEASED = 100;
/** The answer speaks of so many replicas for each name. */
const MAX_OUTLOOKS = 20;

interface Chosen {
  readonly name: string;
  readonly copy: Copy;
  readonly tasks: readonly Task[];
  /** Services that have left a home which is still mounted. The release accepts that, and the home stays. */
  readonly leavers: readonly string[];
}

export class HomeCalls {
  private readonly calls: CallRunner;
  private readonly places: VolumePlaces;

  constructor(calls: CallRunner, places: VolumePlaces) {
    this.calls = calls;
    this.places = places;
  }

  async list({ node }: ListDataRequest, context: CallContext): Promise<DataList> {
    const work = await this.calls.read(context, (view) =>
      inventory({ view, places: this.places }, node === '' ? undefined : resolve(view, 'node', node).id),
    );
    const { clock, store } = this.calls;
    const found = await inSlices(clock, work, context.signal);
    const sources = { view: store.view, places: this.places, now: store.timeOfDay() };
    return inSlices(clock, withAdvice(sources, found), context.signal);
  }

  async locate({ names, asksForUse }: DataNames, context: CallContext): Promise<DataHomes> {
    if (names.length > MAX_LOCATED) {
      throw invalid(`name at most ${MAX_LOCATED} volumes or folders`);
    }
    const homesOf = (view: ReadView, name: string): readonly DataHome[] => {
      const homes = bindingCopies(view, name).map(({ nodeId, hostname }) => ({ name, nodeId, hostname }));
      const place = homes.length === 0 ? this.places.pluginPlace(name) : undefined;
      return place === undefined ? homes : [{ name, ...siteOf(view, place.nodeId), plugin: place.plugin }];
    };
    return this.calls.read(context, (view) => ({
      homes: names.flatMap((name) => homesOf(view, name)),
      ...(asksForUse && { isMounted: isMounted(view, names) }),
    }));
  }

  release(request: ReleaseDataRequest, context: CallContext): Promise<DataRelease> {
    if (request.dryRun) {
      return this.calls.read(context, (view) => {
        this.calls.wardenOf(context, view)?.requireVolumes(request.names);
        const sources = { view, places: this.places, now: this.calls.store.timeOfDay() };
        return { notes: choose(view, request).map((one) => questionText(sources, one)) };
      });
    }
    return this.calls.write(context, (tx) => {
      const chosen = choose(tx, request);
      for (const { name, copy, leavers } of chosen) {
        if (leavers.length > 0) {
          changeHome(tx, 'given-up', name, withoutDepartures(tx, name, copy));
        } else if (copy.state === 'left') {
          changeHome(tx, 'given-up', name, noRecord(copy.nodeId));
        } else {
          releaseHome(tx, name, copy);
        }
      }
      const next = chosen.flatMap(({ tasks, copy }) =>
        tasks.slice(0, MAX_OUTLOOKS).map((task) => outlook({ view: tx, places: this.places }, task, copy)),
      );
      return { notes: [...chosen.map(resultText), ...new Set(next)] };
    });
  }
}

function choose(view: ReadView, { names, node }: ReleaseDataRequest): readonly Chosen[] {
  if (names.length === 0 || names.length > MAX_RELEASED) {
    throw invalid(`name 1 to ${MAX_RELEASED} volumes or folders`);
  }
  const problem = homesProblem(view);
  if (problem !== undefined) {
    throw notSupported(problem);
  }
  return [...new Set(names.map((name) => (isFolder(name) ? cleanTarget(name) : name)))].map((name) => {
    if (activeMoveOf(view, name) !== undefined) {
      throw precondition(
        `volume ${name} is being moved: wait, or run \`skein volume move --cancel ${name}\``,
      );
    }
    const copy = chooseCopy(view, name, node);
    const departures = usersOf(view, name, copy).length > 0 ? departuresFrom(view, name, copy) : [];
    if (departures.length > 0) {
      return { name, copy, tasks: [], leavers: departures.map(({ service }) => service) };
    }
    if (copy.state === 'home' && isOnMirror(view, name, copy.nodeId) && !isNodeAway(view, copy.nodeId)) {
      throw precondition(
        `volume ${name} has a mirror: first deploy without its label ${MIRROR_LABEL}, or run \`skein volume mirror --off ${name}\``,
      );
    }
    return { name, copy, tasks: dependants(view, name, copy), leavers: [] };
  });
}

function chooseCopy(view: ReadView, name: string, node: string): Copy {
  const nodeId = node === '' ? undefined : tryResolve(view, 'node', node)?.id;
  const isMeant = (copy: Copy) => copy.nodeId === (nodeId ?? node) || copy.hostname === node;
  const homes = bindingCopies(view, name).filter((copy) => node === '' || isMeant(copy));
  const left = copiesOf(view, name).filter((copy) => copy.state === 'left' && isMeant(copy));
  const found = homes.length > 0 ? homes : left;
  const [copy, other] = found;
  if (copy === undefined) {
    const message = `${dataText(name)} has no home${node && ` on ${node}`}: see \`skein volume ls --cluster\``;
    throw new SkeinError('not-found', 'volume-not-found', message);
  }
  if (other !== undefined) {
    const where = node === '' ? hostsText(found) : listed(found.map((one) => one.nodeId));
    throw invalid(`${dataText(name)} is on ${where}: choose one with --node`);
  }
  if (copy.state === 'left' && mirrorOn(view, name, copy.nodeId) !== undefined) {
    throw precondition(
      `${copy.hostname} keeps the mirror of ${dataText(name)}: choose another node with \`skein volume mirror --node NODE ${shellWord(name)}\``,
    );
  }
  if (copy.state === 'left' && !isFolder(name) && !isAway({ absence: absenceOf(view, copy.nodeId) })) {
    throw precondition(
      `${dataText(name)} on ${copy.hostname} is released already: ${removalWay(view, name, copy).text}`,
    );
  }
  return copy;
}

function dependants(view: ReadView, name: string, { nodeId, writers }: Copy): readonly Task[] {
  const services = [
    ...view.servicesByData(name),
    ...writers.flatMap(({ service }) => view.byName('service', service)),
  ];
  return [...new Map(services.map((service) => [service.id, service])).values()]
    .flatMap((service) => replicasOf(view, service))
    .filter((task) => task.nodeId === '' || task.nodeId === nodeId)
    .filter((task) => awaitedHomes(view, task).some((home) => home.name === name && home.nodeId === nodeId));
}

function questionText(sources: AdviceSources, { name, copy, tasks, leavers }: Chosen): string {
  const data = `${dataText(name)} on ${copy.hostname}`;
  if (leavers.length > 0) {
    return `This accepts that ${listed(leavers)} may run without the earlier files of ${data}. It is still mounted, so it keeps its home. No task stops, and no file is deleted.`;
  }
  if (copy.state === 'left') {
    return `This forgets the old ${data}. If its files still exist, a task may use them again.`;
  }
  const stopped = tasks.length === 0 ? '' : ` It stops ${listed(tasks.map(replicaName))}.`;
  const better = keepingWays(sources, copy, [name]);
  const instead = better.length === 0 ? '' : ` To keep the data, answer no and ${waysText(better)}.`;
  const next =
    copy.trouble !== 'missing' && tasks.some((task) => isPinnedTo(task, copy))
      ? `A constraint names ${copy.hostname}, so new tasks start with the files that it has.`
      : 'New tasks start without the data.';
  return `This gives up ${data}.${stopped} ${next} No file is deleted.${instead}`;
}

/** It advises no removal, because a task may return to the copy at any time. */
function resultText({ name, copy, leavers }: Chosen): string {
  if (leavers.length > 0) {
    return `Accepted the change of ${listed(leavers)}. The ${dataText(name)} is still mounted, and keeps its home on ${copy.hostname}.`;
  }
  if (copy.state === 'left') {
    return `Forgot ${dataText(name)} on ${copy.hostname}.`;
  }
  return copy.trouble === 'missing'
    ? `Released ${dataText(name)}, which is missing on ${copy.hostname}.`
    : `Released ${dataText(name)}. The copy stays on ${copy.hostname}.`;
}

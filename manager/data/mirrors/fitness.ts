// Says why a cluster or a node cannot have a mirror, each time with the remedy, and chooses the node for one. Pure.
import { binarySize } from '../../../shared/formats/units.ts';
import { managerUpgradeProblem, upgradeProblem } from '../../../shared/model/features.ts';
import type { Node } from '../../../shared/model/node.ts';
import { MIB, MIRROR_PLUGIN, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import { type Cargo, targetProblem } from '../move_plan/move_plan.ts';
import { allows, type HomeSources, type Site, siteOf } from '../homes/whereabouts.ts';
import type { ReadView } from '../../store/api.ts';
import type { MirrorReports } from '../../store/mirror_reports.ts';
import { endsOf } from '../homes/mirror_records.ts';

/** With fewer, the death of a host can take the majority with it. Nobody could then decide who goes on. */
const LEAST_MANAGERS = 3;
/** DRBD's own file, and what the node's other work needs. */
const RESERVE_BYTES = 192 * MIB;

/** Ubuntu's virtual kernel lacks DRBD. This package brings the further modules, also with each later kernel. */
const GET_KERNEL = 'apt-get install linux-image-generic';

export function clusterProblem(view: ReadView): string | undefined {
  const managers = view.managers().filter(({ role }) => role === 'manager');
  return managers.length < LEAST_MANAGERS
    ? `a mirror needs three managers, and the cluster has ${managers.length}: add more with \`skein node promote NODE\``
    : managerUpgradeProblem(managers, 'mirrors', 'a mirror');
}

export function drbdProblem(node: Node): string | undefined {
  const { hostname = node.id, engine } = node.description ?? {};
  const has = (name: string) =>
    engine?.plugins.some((one) => one.type === MIRROR_PLUGIN.type && one.name === name);
  const tooOld = upgradeProblem([node], 'mirrors', 'a mirror', 'node that takes part');
  if (tooOld !== undefined) {
    return tooOld;
  }
  if (!has(MIRROR_PLUGIN.kernel)) {
    return `the kernel of ${hostname} has no DRBD 8.4, or is older than Linux 6: boot the kernel of Debian 12 or later, or on Ubuntu run \`${GET_KERNEL}\` there and reboot`;
  }
  return has(MIRROR_PLUGIN.programs)
    ? undefined
    : `${hostname} lacks the programs of a mirror: run \`apt-get install --no-install-recommends drbd-utils e2fsprogs\` there`;
}

/**
 * Why no two nodes that the constraints allow can have a disk.
 * @param lackOfRoom why the disk does not fit on this node
 */
export function nodesProblem(
  view: ReadView,
  constraints: readonly string[],
  lackOfRoom: (site: Site) => string | undefined,
  reports: MirrorReports | undefined,
): string | undefined {
  const allowed = [...view.all('node')].filter(({ id }) => allows(view, constraints, siteOf(view, id)));
  const problems = allowed.map(
    (node) =>
      drbdProblem(node) ?? (reports && banProblem(reports, node)) ?? lackOfRoom(siteOf(view, node.id)),
  );
  if (allowed.length < 2) {
    return 'the constraints of its service allow no second node: widen them';
  }
  return problems.filter((one) => one === undefined).length >= 2 ? undefined : problems.find(Boolean);
}

/** @param bytes that the node must find room for */
export function diskProblem({ view, places }: HomeSources, site: Site, bytes: number): string | undefined {
  const node = view.get('node', site.nodeId);
  if (node === undefined) {
    return `${site.hostname} is not in the cluster: choose another node`;
  }
  if (node.status.state === 'down') {
    return `${site.hostname} is down: bring it back, or choose another node`;
  }
  return drbdProblem(node) ?? banProblem(places.mirrors, node) ?? roomProblem(places.mirrors, site, bytes);
}

/** It counts also while the module is still loaded, because the next boot ends that. */
export function banProblem(reports: MirrorReports, node: Node): string | undefined {
  const unused = (node.vtepAddress ?? node.status.address).includes(':') ? 'esp4' : 'esp6';
  const ban = reports.host(node.id)?.bans.find(({ module }) => module !== unused);
  return (
    ban &&
    `${ban.file} on ${node.description?.hostname ?? node.id} forbids the module ${ban.module}, which a mirror needs: remove that line. If it guards against a flaw of the kernel, update the kernel first`
  );
}

export function nextKernelProblem(reports: MirrorReports, { nodeId, hostname }: Site): string | undefined {
  const release = reports.host(nodeId)?.kernelWithoutDrbd;
  return release
    ? `the newest kernel of ${hostname}, ${release}, has no DRBD, so it cannot open the disk after a reboot. On Ubuntu, run \`${GET_KERNEL}\` there first`
    : undefined;
}

/** A node that has not told its room yet counts as roomy. */
export function roomProblem(reports: MirrorReports, site: Site, bytes: number): string | undefined {
  const free = reports.freeBytes(site.nodeId) ?? Number.POSITIVE_INFINITY;
  return bytes > 0 && free < bytes + RESERVE_BYTES
    ? `${site.hostname} has ${binarySize(free)} free, and the mirror needs ${binarySize(bytes + RESERVE_BYTES)}: make room, or choose a smaller size`
    : undefined;
}

type Planned = Pick<Mirror, 'home' | 'sizeBytes' | 'former'> & Partial<Pick<Mirror, 'mirror'>>;

/** Why this node cannot become the mirror. */
export function mirrorNodeProblem(
  sources: HomeSources,
  record: Planned,
  cargo: Cargo,
  site: Site,
): string | undefined {
  if (site.nodeId === record.home.nodeId) {
    return `${site.hostname} is the home: name another node`;
  }
  if (record.former.some(({ nodeId }) => nodeId === site.nodeId)) {
    return `${site.hostname} has yet to give up its earlier copy: try again in a minute`;
  }
  return diskProblem(sources, site, record.sizeBytes) ?? targetProblem(sources.view, cargo, site);
}

/** @returns the suitable node with the fewest disks, other than the present mirror, or why there is none */
export function chooseMirrorNode(sources: HomeSources, record: Planned, cargo: Cargo): Site | string {
  const { view } = sources;
  const taken = [...view.all('mirror')].flatMap(endsOf);
  // The first reason is told, and that of a node with DRBD is the easier one to mend.
  const others = [...view.all('node')]
    .filter(({ id }) => id !== record.home.nodeId && id !== record.mirror?.nodeId)
    .map((node) => ({
      site: siteOf(view, node.id),
      lacks: drbdProblem(node) === undefined ? 0 : 1,
      disks: taken.filter(({ nodeId }) => nodeId === node.id).length,
    }))
    .sort((a, b) => a.lacks - b.lacks || a.disks - b.disks);
  let first: string | undefined;
  for (const { site } of others) {
    const problem = mirrorNodeProblem(sources, record, cargo, site);
    if (problem === undefined) {
      return site;
    }
    first ??= problem;
  }
  return first ?? 'the cluster has no other node: let one join';
}

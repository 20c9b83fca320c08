// Compares the kernel with the desired state, part by part, and turns the findings into reports for operators.
import { errorMessage } from '../../shared/errors.ts';
import type { Logger } from '../../shared/log.ts';
import type { Id } from '../../shared/model/meta.ts';
import type { NetworkView } from '../../shared/model/networks/view.ts';
import type { NetworkReport, PeerReport, SilentTunnel } from './api.ts';

/** Stands for the host's own namespace among network ids. */
export const HOST_PART = 'host';

/** A part of the node's networking with a desired state of its own. */
export interface ComparedPart {
  /** Repairs what differs and returns it, one line each. */
  check(): readonly string[] | Promise<readonly string[]>;
}

export interface Finding {
  readonly networkId: Id;
  readonly differences: readonly string[];
  /** What keeps the network from working, one line each. */
  readonly problems: readonly string[];
  readonly silentTunnels?: readonly SilentTunnel[];
  readonly notes?: readonly string[];
  readonly isCutOff?: boolean;
}

/**
 * Compares one part after the other. A change that the kernel refuses becomes a problem, and the other parts are still
 * repaired.
 */
export async function compareParts(
  log: Logger,
  parts: Iterable<readonly [networkId: Id, part: ComparedPart]>,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [networkId, part] of parts) {
    try {
      findings.push({ networkId, differences: await part.check(), problems: [] });
    } catch (error) {
      const reason = errorMessage(error);
      log.error({ networkId, reason }, 'the kernel refused a change of the network');
      findings.push({ networkId, differences: [], problems: [reason] });
    }
  }
  return findings;
}

/**
 * @param peers how encrypted networks reach their other nodes
 * @param around CIDRs that the host's own routes lead to
 */
export function reportOf(
  findings: readonly Finding[],
  networks: readonly {
    readonly networkId: Id;
    readonly view: NetworkView | undefined;
    problems(around: readonly string[]): readonly string[];
  }[],
  peers: ReadonlyMap<Id, readonly PeerReport[]>,
  around: readonly string[],
): readonly NetworkReport[] {
  const found = (networkId: Id): Omit<Finding, 'networkId'> => {
    const own = findings.filter((finding) => finding.networkId === networkId);
    const silentTunnels = own.flatMap((finding) => finding.silentTunnels ?? []);
    const notes = own.flatMap((finding) => finding.notes ?? []);
    return {
      differences: own.flatMap(({ differences }) => differences),
      problems: own.flatMap(({ problems }) => problems),
      ...(silentTunnels.length > 0 && { silentTunnels }),
      ...(notes.length > 0 && { notes }),
      ...(own.some(({ isCutOff }) => isCutOff) && { isCutOff: true }),
    };
  };
  return [
    { networkId: HOST_PART, name: HOST_PART, version: 0, ...found(HOST_PART) },
    ...networks.map((network) => {
      const { networkId, view } = network;
      const reached = peers.get(networkId);
      const { problems, ...rest } = found(networkId);
      return {
        networkId,
        name: view?.name ?? '',
        version: view?.version ?? 0,
        ...rest,
        problems: [...problems, ...network.problems(around)],
        ...(reached === undefined ? {} : { peers: reached }),
      };
    }),
  ];
}

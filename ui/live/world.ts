// What every page reads: the cluster, its figures, its findings and the session.
import { createContext } from 'preact';
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ClusterFigures, NodeUse, TaskUse } from '../../shared/api/figures.ts';
import type { FindingsReading } from '../../shared/api/findings_reading.ts';
import type { OverviewLine } from '../../shared/api/overview.ts';
import { applyLine, type Cluster, groupBy, NO_CLUSTER } from '../model/cluster.ts';
import { NO_RIGHTS } from '../model/rights.ts';
import type { Health } from '../model/states.ts';
import { leadOf } from './clock.ts';
import { call, follow } from './server.ts';

export interface Figures {
  readonly nodes: ReadonlyMap<string, NodeUse>;
  readonly tasks: ReadonlyMap<string, TaskUse>;
  readonly services: ReadonlyMap<string, readonly TaskUse[]>;
}

const NO_FIGURES: Figures = { nodes: new Map(), tasks: new Map(), services: new Map() };

export const NOT_YET_READ: FindingsReading = { Findings: [], Unknown: 'The leader has not answered yet.' };

export const World = createContext({
  cluster: NO_CLUSTER,
  figures: NO_FIGURES,
  reading: NOT_YET_READ,
  /** The worst fault of each node and service that has one, by id. */
  faults: new Map() as ReadonlyMap<string, Health>,
  rights: NO_RIGHTS,
  command: 'skein',
});

export const useWorld = () => useContext(World);

/** While the stream is broken, the last picture stays and `trouble` says why. */
export function useLiveCluster(onBreak: () => void) {
  const [cluster, setCluster] = useState<Cluster>();
  const [trouble, setTrouble] = useState('');
  const clockLead = useRef(0);
  useLayoutEffect(() => {
    let built = NO_CLUSTER;
    let isWhole = false;
    return follow<OverviewLine>('overview', {
      onMessage(line, isFirst) {
        clockLead.current = leadOf(line.Time);
        built = applyLine(isFirst ? { ...NO_CLUSTER, names: built.names } : built, line);
        isWhole = !line.More || (isWhole && !isFirst);
        if (isWhole) {
          setCluster(built);
          setTrouble('');
        }
      },
      onTrouble(text) {
        setTrouble(text);
        onBreak();
      },
    });
  }, [onBreak]);
  return { cluster, trouble, clockLead };
}

export function useHidden(): boolean {
  const [isHidden, setHidden] = useState(document.hidden);
  useWindowEvent('visibilitychange', () => setHidden(document.hidden));
  return isHidden;
}

/** A hidden tab reads no figures, so the nodes stop sending them. */
export function useLiveFigures(): Figures {
  const [figures, setFigures] = useState(NO_FIGURES);
  const isHidden = useHidden();
  useEffect(() => {
    if (isHidden) {
      return undefined;
    }
    return follow<ClusterFigures>('figures', {
      onMessage: ({ Nodes, Tasks }) =>
        setFigures({
          nodes: new Map(Nodes.map((use) => [use.ID, use])),
          tasks: new Map(Tasks.map((use) => [use.ID, use])),
          services: groupBy(Tasks, (use) => use.ServiceID),
        }),
      onTrouble: () => setFigures(NO_FIGURES),
    });
  }, [isHidden]);
  return figures;
}

/** Asks once, and again when one of the causes changes. Asks nothing without a path. */
export function useAnswer<T>(path: string | undefined, causes: readonly unknown[]) {
  const [result, setResult] = useState<{ readonly answer?: T; readonly trouble?: string }>({});
  useEffect(() => {
    if (path === undefined) {
      return undefined;
    }
    let isCurrent = true;
    call<T>('GET', path).then(
      (answer) => isCurrent && setResult({ answer }),
      (error: Error) => isCurrent && setResult({ trouble: error.message }),
    );
    return () => {
      isCurrent = false;
    };
  }, [path, ...causes]);
  return result;
}

export function useWindowEvent(name: string, listener: (event: Event) => void): void {
  useLayoutEffect(() => {
    addEventListener(name, listener);
    return () => removeEventListener(name, listener);
  }, [name, listener]);
}

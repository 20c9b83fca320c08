// The frame of a signed-in page: navigation, the state of the connection, and the page that the address names.
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import type { OwnAccessJson } from '../shared/api/access.ts';
import type { FindingsReading } from '../shared/api/findings_reading.ts';
import { ClockLead } from './live/clock.ts';
import { useFindings } from './live/findings.ts';
import { href, useRoute } from './live/route.ts';
import { call } from './live/server.ts';
import { NOT_YET_READ, useLiveCluster, useLiveFigures, World } from './live/world.ts';
import { byName, type Cluster, NO_CLUSTER } from './model/cluster.ts';
import { faultsById } from './model/findings.ts';
import { rightsOf } from './model/rights.ts';
import { DomainsPage } from './pages/domains.tsx';
import { LogsPage } from './pages/logs.tsx';
import { MapPage } from './pages/map.tsx';
import { NetworksPage } from './pages/networks.tsx';
import { NodePage } from './pages/node.tsx';
import { ServicePage } from './pages/service.tsx';
import { ServicesPage, StacksPage } from './pages/services.tsx';
import { StackHistoryPage } from './pages/stack_history.tsx';
import { TimelinePage } from './pages/timeline.tsx';
import { Empty, Heading } from './parts/layout.tsx';
import { Status } from './parts/marks.tsx';
import { ThemeButton } from './parts/theme.tsx';

/** Each tab leads to its first page, and is marked on the others too. */
const TABS: Readonly<Record<string, readonly [string, ...string[]]>> = {
  Map: ['', 'node'],
  Services: ['services', 'service', 'service-logs'],
  Stacks: ['stacks', 'stack-logs', 'stack-history'],
  Domains: ['domains'],
  Networks: ['networks'],
  Timeline: ['timeline'],
};

interface AppProps {
  readonly isReadOnly: boolean;
  readonly command: string;
  readonly access: OwnAccessJson;
  readonly checkSession: () => void;
}

export function App({ isReadOnly, command, access, checkSession }: AppProps) {
  const route = useRoute();
  const { cluster, trouble, clockLead } = useLiveCluster(checkSession);
  const figures = useLiveFigures();
  const answer = useFindings();
  const reading = answer ?? NOT_YET_READ;
  const faults = useFaults(reading, cluster ?? NO_CLUSTER);
  return (
    <>
      <header class="top">
        <a class="brand" href={href()}>
          <img src="icon.svg" alt="" width={24} height={24} />
          skein
        </a>
        <nav>
          {Object.entries(TABS).map(([title, pages]) => (
            <a key={title} href={href(pages[0])} aria-current={pages.includes(route[0] ?? '') && 'page'}>
              {title}
            </a>
          ))}
        </nav>
        <div class="tools">
          {access.Name !== '' && (
            <span class="tag" title={`Stacks: ${access.Stacks.join(', ')}`}>
              {access.Name}: {access.Role}
            </span>
          )}
          {isReadOnly && <span class="tag">read-only</span>}
          <Status
            health={
              trouble || !cluster ? { tone: 'busy', word: 'connecting' } : { tone: 'good', word: 'live' }
            }
          />
          <ThemeButton />
          <button
            type="button"
            class="quiet"
            onClick={() => call('DELETE', 'session').then(checkSession, checkSession)}
          >
            Sign out
          </button>
        </div>
      </header>
      <Main key={route.join('/')}>
        {trouble && (
          <p role="alert" class="notice busy">
            <b>This picture is not live.</b> {trouble}
          </p>
        )}
        {!trouble && cluster?.hasLeader === false && (
          <p role="alert" class="notice bad">
            <b>This manager has no leader.</b> Tasks keep running, but this picture may be old. Changes need a
            majority of the managers.
          </p>
        )}
        {!trouble && answer?.Unknown && (
          <p role="alert" class="notice warn">
            <b>Faults are not known.</b> {answer.Unknown}
          </p>
        )}
        {cluster && (
          <World.Provider
            value={{ cluster, figures, reading, faults, rights: rightsOf(access, isReadOnly), command }}
          >
            <ClockLead.Provider value={clockLead}>{pageOf(route, cluster) ?? <Missing />}</ClockLead.Provider>
          </World.Provider>
        )}
      </Main>
    </>
  );
}

/** Keeps its identity while the same nodes and services have the same severity, because the map draws its boxes anew with it. */
function useFaults(reading: FindingsReading, { nodes, services, domains }: Cluster) {
  const faults = useMemo(
    () => faultsById(reading, { nodes, services, domains }),
    [reading, nodes, services, domains],
  );
  return useMemo(() => faults, [JSON.stringify([...faults])]);
}

/** A new page takes the focus, so that screen readers and the keyboard begin at its top. */
function Main({ children }: { readonly children: ComponentChildren }) {
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, []);
  return (
    <main ref={main} tabIndex={-1}>
      {children}
    </main>
  );
}

function pageOf([page = '', name = '', taskId = '']: readonly string[], { nodes, services }: Cluster) {
  const node = nodes.get(name) ?? [...nodes.values()].find(({ Name }) => Name === name);
  const service = [...services.values()].find(({ Name }) => Name === name);
  switch (page) {
    case '':
      return <MapPage />;
    case 'services':
      return <ServicesPage />;
    case 'stacks':
      return <StacksPage />;
    case 'domains':
      return <DomainsPage />;
    case 'networks':
      return <NetworksPage />;
    case 'timeline':
      return <TimelinePage />;
    case 'node':
      return node && <NodePage node={node} />;
    case 'service':
      return service ? (
        <ServicePage service={service} taskId={taskId} />
      ) : (
        <Missing logs={href('service-logs', name)} />
      );
    case 'service-logs':
      return <LogsPage of="service" name={name} services={service ? [service] : []} taskId={taskId} />;
    case 'stack-history':
      return [...services.values()].some(({ Stack }) => Stack === name) ? (
        <StackHistoryPage name={name} />
      ) : undefined;
    case 'stack-logs': {
      const members = byName(services.values()).filter(({ Stack }) => Stack === name);
      return <LogsPage of="stack" name={name} services={members} taskId={taskId} />;
    }
    default:
      return undefined;
  }
}

/** @param logs the address of the logs that the nodes may have kept */
function Missing({ logs }: { readonly logs?: string }) {
  return (
    <>
      <Heading title="Not found" />
      <Empty>
        The cluster has nothing at this address. It may have been removed.{' '}
        {logs && (
          <a class="button" href={logs}>
            Look for its logs
          </a>
        )}
      </Empty>
    </>
  );
}

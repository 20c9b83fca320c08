// One service: wanted and running, its update, where each replica is, how tasks ended, and its ports.
import { useState } from 'preact/hooks';
import { capital } from '../../shared/formats/units.ts';
import type { ServiceSummary, TaskSummary } from '../../shared/api/overview.ts';
import { type Span, usePast } from '../live/past.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { folded, taskName } from '../model/cluster.ts';
import { findingsOfService } from '../model/findings.ts';
import {
  isJob,
  lastEnds,
  present,
  serviceHealth,
  serving,
  taskHealth,
  unreplaced,
  updateHealth,
} from '../model/states.ts';
import { ActionButton } from '../parts/action_button.tsx';
import { CommandLine } from '../parts/command_line.tsx';
import { DomainSection } from '../parts/domains.tsx';
import { Findings } from '../parts/findings.tsx';
import { LastWords } from '../parts/last_words.tsx';
import { Facts, Heading, Section, Table, Tile } from '../parts/layout.tsx';
import { Age, NodeLink, PartsBar, Status } from '../parts/marks.tsx';
import { Events, PastCurves, SpanChoice } from '../parts/past.tsx';
import { PortTable } from '../parts/port_table.tsx';
import { TaskTable } from '../parts/task_table.tsx';
import { cpuOf, memoryOf } from '../parts/usage.tsx';
import { BackupTable } from '../parts/backups.tsx';
import { MirrorTable } from '../parts/mirrors.tsx';

const ENDS_AT_FIRST = 5;

interface OfService {
  readonly service: ServiceSummary;
}

export function ServicePage({ service, taskId }: OfService & { readonly taskId: string }) {
  const { cluster, figures, reading, faults, rights } = useWorld();
  const { ID, Name, Running, Wanted } = service;
  const [span, setSpan] = useState<Span>();
  const past = usePast(span, `service=${ID}`);
  const tasks = cluster.tasksByService.get(ID) ?? [];
  const domains = cluster.domains.Domains.filter(({ ServiceID }) => ServiceID === ID);
  const failed = unreplaced(cluster, service);
  const isFailing = faults.has(ID) || failed.length > 0;
  const showsLog = isFailing && rights.readsLogs(service.Stack);
  return (
    <>
      <Heading
        title={Name}
        above={<a href={href('services')}>Services</a>}
        beside={
          <span role="status">
            <Status health={serviceHealth(cluster, service, faults.get(ID))} />
          </span>
        }
      >
        {rights.readsLogs(service.Stack) && (
          <a class="button" href={href('service-logs', Name)}>
            Logs
          </a>
        )}
        <Actions service={service} />
      </Heading>
      <Findings findings={findingsOfService(reading, cluster, service)} />
      {showsLog && <LastWords service={service} />}
      <div class="card tiles">
        <Tile
          title="Replicas"
          value={Running}
          beside={isJob(service) ? `running, ${service.Completed} done` : `of ${Wanted} running`}
        />
        <Tile
          title="Spread over"
          value={new Set(serving(cluster, ID).map(({ NodeID }) => NodeID)).size}
          beside={`of ${cluster.nodes.size} nodes`}
        />
        <Tile
          title="CPU"
          value={cpuOf(figures.services.get(ID))}
          beside={figures.services.has(ID) && 'of a core'}
        />
        <Tile title="Memory" value={memoryOf(figures.services.get(ID))} />
      </div>
      <UpdateProgress service={service} />
      <SpanChoice present="Now" span={span} onChange={setSpan} />
      {past && <PastCurves past={past} />}
      <div class="split">
        <div>
          <Section title="Tasks">
            <TaskTable of="service" tasks={[...present(tasks), ...failed]} chosenId={taskId} />
          </Section>
          {domains.length > 0 && <DomainSection title="Domains" domains={domains} />}
          {service.Ports.length > 0 && (
            <Section title="Ports">
              <PortTable services={[service]} />
            </Section>
          )}
          <Ends ends={lastEnds(tasks)} />
        </div>
        <div>
          <BackupTable service={service} />
          <MirrorTable service={service} />
          <Settings service={service} />
          <Events of={ID} past={past} />
        </div>
      </div>
      <CommandLine words={`service ps --explain ${Name}`} />
    </>
  );
}

function Actions({ service }: OfService) {
  const { ID: id, Name: name, Wanted, PreviousImage } = service;
  const [typed, setTyped] = useState('');
  const replicas = Number(typed || Wanted);
  return (
    <>
      {service.Mode === 'replicated' && (
        <ActionButton
          stack={service.Stack}
          verb="Scale"
          name={name}
          action={{ kind: 'scale', id, replicas }}
          words={`service scale ${name}=${replicas}`}
          onOpen={() => setTyped(String(Wanted))}
        >
          <label>
            Replicas
            <input
              type="number"
              min={0}
              required
              value={typed}
              onInput={(event) => setTyped(event.currentTarget.value)}
            />
          </label>
          <p class="muted">
            {replicas === 0
              ? 'With no replica, the service stops answering.'
              : `The service is set to ${Wanted} now.`}
            {service.Autoscale && replicas > 0 && ' The autoscaler may change the number again.'}
          </p>
        </ActionButton>
      )}
      <ActionButton
        stack={service.Stack}
        verb={isJob(service) ? 'Rerun' : 'Restart'}
        name={name}
        action={{ kind: 'restart', id }}
        words={`service update --force ${name}`}
      >
        <p>
          {isJob(service)
            ? 'The job runs once more.'
            : 'Every task is replaced, at the pace of the service’s update settings.'}
        </p>
      </ActionButton>
      {PreviousImage !== undefined && (
        <ActionButton
          stack={service.Stack}
          verb="Roll back"
          name={name}
          action={{ kind: 'rollback', id }}
          words={`service rollback ${name}`}
        >
          <p>
            This undoes the last change of the service, also if that was scaling. The image will be{' '}
            <b>{PreviousImage}</b>.
          </p>
        </ActionButton>
      )}
    </>
  );
}

function UpdateProgress({ service }: OfService) {
  const { cluster } = useWorld();
  const health = updateHealth(service);
  if (health === undefined) {
    return null;
  }
  const tasks = serving(cluster, service.ID);
  const old = tasks.filter(({ Outdated }) => Outdated).length;
  const fresh = tasks.length - old;
  const waiting = Math.max(0, service.Wanted - tasks.length);
  return (
    <section class={`card progress ${health.tone}`} aria-label="Update">
      <div class="row">
        <h2>{capital(health.word)}</h2>
        <Status health={{ tone: 'good', word: `${fresh} new` }} />
        <Status health={{ tone: 'busy', word: `${waiting} waiting` }} />
        <Status health={{ tone: 'idle', word: `${old} old` }} />
      </div>
      <PartsBar parts={{ good: fresh, busy: waiting, idle: old }} total={tasks.length + waiting} />
      {health.reason && <p>{capital(health.reason)}</p>}
    </section>
  );
}

/** Tasks that ended in the same way share the row of the newest. */
function Ends({ ends }: { readonly ends: readonly TaskSummary[] }) {
  const { names } = useWorld().cluster;
  return (
    <Section title="Last ends">
      <Table
        rows={folded(ends, ({ State, ExitCode, Error: error }) => `${State} ${ExitCode || error}`)}
        atFirst={ENDS_AT_FIRST}
        empty="No task has ended."
        columns={[
          ['Task', (task) => taskName(names, task), 'prose'],
          ['Node', (task) => <NodeLink id={task.NodeID} />, 'extra'],
          ['Exit code', (task) => task.ExitCode ?? '–'],
          [
            'End',
            (task) => (
              <>
                <Status health={taskHealth(task, undefined)} /> <span class="muted">{task.Error}</span>{' '}
                {task.Count > 1 && <span class="tag">{task.Count} times</span>}
              </>
            ),
            'prose',
          ],
          ['Ago', (task) => <Age since={task.Since} />, 'figure'],
        ]}
      />
    </Section>
  );
}

function Settings({ service }: OfService) {
  const { networks } = useWorld().cluster;
  const { Image, Mode, Stack, Update, Autoscale, NextRun } = service;
  const Networks = service.Networks.map(
    ({ ID, VirtualIP }) => `${networks.get(ID)?.Name ?? ID}${VirtualIP && ` (${VirtualIP})`}`,
  ).join('\n');
  const lastUpdate = updateHealth(service) === undefined && Update?.Message;
  return (
    <Section title="Settings">
      <Facts
        facts={{
          Image,
          Mode,
          Autoscaling: Autoscale && `${Autoscale.Min} to ${Autoscale.Max} replicas\n${Autoscale.Note}`,
          'Next run': NextRun && new Date(NextRun).toLocaleString(),
          Stack,
          Networks,
          Constraints: service.Constraints.join('\n'),
          'Last update': lastUpdate,
        }}
      />
    </Section>
  );
}

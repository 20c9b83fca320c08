// One node: its use over an hour or up to 14 days, its disk, its tasks, and a drain with its progress.
import { useEffect, useRef, useState } from 'preact/hooks';
import type { MachineUse, NodeHistory } from '../../shared/api/figures.ts';
import { isAboutNode } from '../../shared/api/findings_reading.ts';
import { isMark } from '../../shared/api/history.ts';
import type { NodeSummary, TaskSummary } from '../../shared/api/overview.ts';
import { type Span, usePast } from '../live/past.ts';
import { href } from '../live/route.ts';
import { useAnswer, useWorld } from '../live/world.ts';
import { isLost, nodeHealth, present, unreplacedByNode } from '../model/states.ts';
import { bytes, count, reference, share } from '../model/words.ts';
import { ActionButton } from '../parts/action_button.tsx';
import { CommandLine } from '../parts/command_line.tsx';
import { Curve } from '../parts/curve.tsx';
import { Findings } from '../parts/findings.tsx';
import { Facts, Heading, Section } from '../parts/layout.tsx';
import { PartsBar, Status } from '../parts/marks.tsx';
import { LostSince } from '../parts/node_column.tsx';
import { Events, PastCurves, SpanChoice } from '../parts/past.tsx';
import { TaskTable } from '../parts/task_table.tsx';
import { RESOURCES, UsageTile, usageOf } from '../parts/usage.tsx';

/** An hour, at one sample in ten seconds. */
const MAX_SAMPLES = 360;
/** Samples that are further apart have a gap between them. */
const GAP_MS = 45_000;

export function NodePage({ node }: { readonly node: NodeSummary }) {
  const { cluster, figures, reading, faults } = useWorld();
  const { ID, Name, Role, Availability, Address, Platform, Version } = node;
  const tasks = present(cluster.tasksByNode.get(ID));
  const [span, setSpan] = useState<Span>();
  const past = usePast(span, `node=${ID}`);
  const ref = reference(node, cluster.nodes.values());
  const Labels = Object.entries(node.Labels)
    .map((pair) => pair.join('='))
    .join('\n');
  return (
    <>
      <Heading
        title={Name}
        above={<a href={href()}>Map</a>}
        beside={
          <span role="status">
            <Status health={nodeHealth(node, faults.get(ID))} />
          </span>
        }
      >
        {Availability !== 'active' && (
          <ActionButton
            verb="Activate"
            name={Name}
            action={{ kind: 'activate', id: ID }}
            words={`node update --availability active ${ref}`}
          >
            <p>The node takes new tasks again. Tasks that run elsewhere stay there.</p>
          </ActionButton>
        )}
        {Availability !== 'drain' && (
          <ActionButton
            verb="Drain"
            name={Name}
            action={{ kind: 'drain', id: ID }}
            words={`node update --availability drain ${ref}`}
          >
            <p>
              The node stops its {count(tasks.length, 'task')} and takes no new ones. Replicas start on other
              nodes. A replica whose data is here waits until the node is active again.
            </p>
          </ActionButton>
        )}
      </Heading>
      <Findings findings={reading.Findings.filter((finding) => isAboutNode(finding, node))} />
      {node.LostSince === undefined ? (
        <Use node={node} tasks={tasks} hasCurves={past === undefined} />
      ) : (
        <p class="notice idle">
          <LostSince time={node.LostSince} />
        </p>
      )}
      {Availability === 'drain' && !isLost(node) && <DrainProgress left={tasks.length} />}
      <SpanChoice present="Hour" span={span} onChange={setSpan} />
      {past && <PastCurves past={past} />}
      <div class="split">
        <div>
          <Section title="Tasks">
            <TaskTable of="node" tasks={[...tasks, ...(unreplacedByNode(cluster).get(ID) ?? [])]} />
          </Section>
        </div>
        <div>
          <Section title="Machine">
            <Facts
              facts={{
                Role,
                Address,
                Platform,
                Version,
                Load: figures.nodes.get(ID)?.Load.toFixed(2),
                Labels,
                ID,
              }}
            />
          </Section>
          <Events of={ID} past={past} />
        </div>
      </div>
      <CommandLine words={`node ps ${ref}`} />
    </>
  );
}

interface UseProps {
  readonly node: NodeSummary;
  readonly tasks: readonly TaskSummary[];
  readonly hasCurves: boolean;
}

function Use({ node, tasks, hasCurves }: UseProps) {
  const { cluster, figures } = useWorld();
  const uses = figures.nodes;
  const latest = uses.get(node.ID);
  const samples = useSamples(node.ID, latest);
  const curve = (title: string, resource: 'NanoCPUs' | 'MemoryBytes' | 'DiskBytes') => {
    const points = samples.map((sample) => ({
      time: Date.parse(sample.Read),
      value: sample[resource] / (sample[`Total${resource}`] || 1),
    }));
    const axis = { since: points[0]?.time ?? 0, until: points.at(-1)?.time ?? 0, gapMs: GAP_MS };
    const marks = cluster.moments.filter(isMark).reverse();
    return (
      hasCurves &&
      axis.since < axis.until && (
        <Curve
          title={title}
          points={points}
          axis={axis}
          top={1}
          unit={(part) => share(part, 1)}
          marks={marks}
        />
      )
    );
  };
  return (
    <div class="card tiles three">
      {RESOURCES.map(([title, resource]) => (
        <UsageTile key={title} title={title} usage={usageOf(resource, [node], uses, tasks)}>
          {curve(title, resource)}
        </UsageTile>
      ))}
      <UsageTile
        title="Disk"
        usage={{ used: latest?.DiskBytes, reserved: 0, total: latest?.TotalDiskBytes ?? 0, unit: bytes }}
      >
        {curve('Disk', 'DiskBytes')}
      </UsageTile>
    </div>
  );
}

/** The node's history, continued by the stream of figures. A hidden tab misses figures, so it asks again when it is shown. */
function useSamples(nodeId: string, latest: MachineUse | undefined): readonly MachineUse[] {
  const history = useAnswer<NodeHistory>(`history?node=${nodeId}`, [document.hidden]).answer?.Samples ?? [];
  const [streamed, setStreamed] = useState<readonly MachineUse[]>([]);
  useEffect(() => latest && setStreamed((kept) => [...kept, latest].slice(-MAX_SAMPLES)), [latest]);
  const end = Date.parse(history.at(-1)?.Read ?? '') || 0;
  return [...history, ...streamed.filter(({ Read }) => Date.parse(Read) > end)].slice(-MAX_SAMPLES);
}

function DrainProgress({ left }: { readonly left: number }) {
  const most = useRef(1);
  most.current = Math.max(most.current, left);
  const waiting = present(useWorld().cluster.tasksByNode.get('')).length;
  return (
    <section class="card progress" aria-label="Drain">
      <h2>{left === 0 ? 'Drained' : 'Draining'}</h2>
      <PartsBar parts={{ good: most.current - left }} total={most.current} />
      <p role="status">
        {left === 0 ? 'No task is left on this node.' : `${count(left, 'task')} still to stop.`}
        {waiting > 0 && ` The cluster has ${count(waiting, 'task')} without a node.`}
      </p>
    </section>
  );
}

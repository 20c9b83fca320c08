// One node: its use over the last hour, its disk, its tasks, and a drain with its progress.
import { useEffect, useRef, useState } from 'preact/hooks';
import type { MachineUse, NodeHistory } from '../../shared/api/figures.ts';
import type { NodeSummary, TaskSummary } from '../../shared/api/overview.ts';
import { href } from '../live/route.ts';
import { useAnswer, useWorld } from '../live/world.ts';
import { isLost, nodeHealth, present, unreplacedByNode } from '../model/health.ts';
import { bytes, count, reference } from '../model/words.ts';
import { ActionButton } from '../parts/action_button.tsx';
import { CommandLine } from '../parts/command_line.tsx';
import { Curve } from '../parts/curve.tsx';
import { Facts, Heading, Section } from '../parts/layout.tsx';
import { PartsBar, Status } from '../parts/marks.tsx';
import { LastHour } from '../parts/moments.tsx';
import { LostSince } from '../parts/node_column.tsx';
import { TaskTable } from '../parts/task_table.tsx';
import { RESOURCES, UsageTile, usageOf } from '../parts/usage.tsx';

/** An hour, at one sample in ten seconds. */
const MAX_SAMPLES = 360;

export function NodePage({ node }: { readonly node: NodeSummary }) {
  const { cluster, figures } = useWorld();
  const { ID, Name, Role, Availability, Address, Platform, Version } = node;
  const tasks = present(cluster.tasksByNode.get(ID));
  const ref = reference(node, cluster.nodes.values());
  const networkProblem = figures.nodes.get(ID)?.NetworkProblem;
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
            <Status health={nodeHealth(node)} />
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
      {networkProblem && <p class="notice bad">Network: {networkProblem}</p>}
      {node.LostSince === undefined ? (
        <Use node={node} tasks={tasks} />
      ) : (
        <p class="notice bad">
          <LostSince time={node.LostSince} />
        </p>
      )}
      {Availability === 'drain' && !isLost(node) && <DrainProgress left={tasks.length} />}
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
          <LastHour of={ID} />
        </div>
      </div>
      <CommandLine words={`node ps ${ref}`} />
    </>
  );
}

function Use({ node, tasks }: { readonly node: NodeSummary; readonly tasks: readonly TaskSummary[] }) {
  const uses = useWorld().figures.nodes;
  const latest = uses.get(node.ID);
  const samples = useSamples(node.ID, latest);
  const points = (resource: 'NanoCPUs' | 'MemoryBytes' | 'DiskBytes') =>
    samples.map((sample) => ({
      time: Date.parse(sample.Read),
      value: sample[resource] / (sample[`Total${resource}`] || 1),
    }));
  return (
    <div class="card tiles three">
      {RESOURCES.map(([title, resource]) => (
        <UsageTile key={title} title={title} usage={usageOf(resource, [node], uses, tasks)}>
          <Curve title={title} points={points(resource)} />
        </UsageTile>
      ))}
      <UsageTile
        title="Disk"
        usage={{ used: latest?.DiskBytes, reserved: 0, total: latest?.TotalDiskBytes ?? 0, unit: bytes }}
      >
        <Curve title="Disk" points={points('DiskBytes')} />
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

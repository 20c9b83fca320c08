// Codecs of figures: the leader's request and a node's report.
import type { MachineFigures, NodeFigures, TaskFigures } from '../../model/figures.ts';
import type { FigureRequest } from '../../protocol/figures.ts';
import { decodeTime, encodeTime, malformed, required } from '../fields.ts';
import type { MachineFigures__Output } from '../generated/skein/v1/MachineFigures.ts';
import type { TaskFigures__Output } from '../generated/skein/v1/TaskFigures.ts';
import { messages } from '../messages.ts';
import { bytesCodec } from '../schema.ts';

function amount(value: number, field: string): number {
  if (!Number.isFinite(value) || value < 0) {
    throw malformed(field, `is out of range (${value})`);
  }
  return value;
}

function decodeMachine(wire: MachineFigures__Output): MachineFigures {
  return {
    at: decodeTime(wire.atUs, 'MachineFigures.at_us'),
    nanoCpus: wire.nanoCpus,
    totalNanoCpus: wire.totalNanoCpus,
    memoryBytes: wire.memoryBytes,
    totalMemoryBytes: wire.totalMemoryBytes,
    diskBytes: wire.diskBytes,
    totalDiskBytes: wire.totalDiskBytes,
    load: amount(wire.load, 'MachineFigures.load'),
  };
}

function decodeTask(wire: TaskFigures__Output): TaskFigures {
  const { taskId, serviceId, nanoCpus, memoryBytes, problem } = wire;
  const readings = wire.readings.map(({ query, value }) => ({
    query,
    value: amount(value, 'MetricReading.value'),
  }));
  return { taskId, serviceId, nanoCpus, memoryBytes, readings, problem };
}

export const nodeFigures = bytesCodec(
  messages.message('NodeFigures'),
  ({ nodeId, machine, tasks, networkProblem = '' }: NodeFigures) => ({
    nodeId,
    machine: { ...machine, atUs: encodeTime(machine.at) },
    tasks,
    networkProblem,
  }),
  (wire): NodeFigures => ({
    nodeId: wire.nodeId,
    machine: decodeMachine(required(wire.machine, 'NodeFigures.machine')),
    tasks: wire.tasks.map(decodeTask),
    ...(wire.networkProblem !== '' && { networkProblem: wire.networkProblem }),
  }),
);

export const figureRequest = bytesCodec(
  messages.message('FigureRequest'),
  ({ probes }: FigureRequest) => ({ probes }),
  ({ probes }): FigureRequest => ({
    probes: probes.map(({ taskId, port, path, queries }) => ({ taskId, port, path, queries })),
  }),
);

export const metricsText = bytesCodec(
  messages.message('MetricsText'),
  (text: string) => ({ text }),
  ({ text }) => text,
);

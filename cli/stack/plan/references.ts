// Finds the secrets, configs and networks that the services of a deploy name, but cannot have. Pure.
import type { ServiceSpec } from '../../client/types.ts';
import {
  type ClusterState,
  DATA_KINDS,
  dataNames,
  type Labels,
  networkNames,
  STACK_LABEL,
  type WantedStack,
} from '../model.ts';
import { localNetworkProblems, overlayCommand } from './networks.ts';

/** The labels of each, by its kind and name. */
export function dataByName({ data }: ClusterState): ReadonlyMap<string, Labels> {
  return new Map(
    DATA_KINDS.flatMap((kind) =>
      data[kind].map(({ Spec }) => [`${kind} ${Spec.Name}`, Spec.Labels ?? {}] as const),
    ),
  );
}

export function referenceProblems(
  services: readonly ServiceSpec[],
  wanted: WantedStack,
  cluster: ClusterState,
): readonly string[] {
  const data = dataByName(cluster);
  const payloads = wanted.payloads.map(({ kind, name }) => `${kind} ${name}`);
  const networks = new Set([...wanted.networks, ...cluster.networks].map(({ Name }) => Name));
  return [
    ...DATA_KINDS.flatMap((kind) =>
      [...new Set(services.flatMap((spec) => dataNames(spec, kind)))]
        .filter((name) => !data.has(`${kind} ${name}`) && !payloads.includes(`${kind} ${name}`))
        .map((name) => `${kind} ${name} does not exist: make it with \`skein ${kind} create ${name} FILE\``),
    ),
    ...[...new Set(services.flatMap(networkNames))]
      .filter((name) => !networks.has(name))
      .map((name) => `network ${name} does not exist: make it with \`${overlayCommand(name)}\``),
    ...localNetworkProblems(services, wanted.networks, cluster),
    ...payloads
      .filter((one) => data.has(one) && data.get(one)?.[STACK_LABEL] !== cluster.stack)
      .map((one) => `${one} exists outside this stack: mark it as external, or give it another name`),
  ];
}

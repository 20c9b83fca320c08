// The ports that a container exposes: those of its image, and those of `--expose`. Pure.
import type { PortProtocol } from '../../shared/model/networks/endpoint.ts';
import type { ImageConfig } from '../image/api.ts';
import type { ContainerConfig } from './api.ts';

export interface ExposedPort {
  readonly target: number;
  readonly protocol: PortProtocol;
}

const PORT_MAX = 65_535;

/** Reads `80` or `80/tcp`; undefined when it is no port. */
export function parsePort(text: string): ExposedPort | undefined {
  const [, digits = '', name = 'tcp'] = /^(\d{1,5})(?:\/([a-z]+))?$/.exec(text.toLowerCase()) ?? [];
  const target = Number(digits);
  const protocol = (['tcp', 'udp', 'sctp'] as const).find((one) => one === name);
  return target < 1 || target > PORT_MAX || protocol === undefined ? undefined : { target, protocol };
}

/** Each port once. */
export function exposedPorts(
  config: Pick<ContainerConfig, 'exposedPorts'>,
  image: Pick<ImageConfig, 'exposedPorts'> | undefined,
): readonly ExposedPort[] {
  const found = new Map<string, ExposedPort>();
  for (const text of [...(image?.exposedPorts ?? []), ...(config.exposedPorts ?? [])]) {
    const port = parsePort(text);
    if (port !== undefined) {
      found.set(portKey(port), port);
    }
  }
  return [...found.values()];
}

/** Docker's name of a port: `80/tcp`. */
export function portKey({ target, protocol }: ExposedPort): string {
  return `${target}/${protocol}`;
}

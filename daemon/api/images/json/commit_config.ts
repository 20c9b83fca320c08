// The run-time defaults of an image that is made from a container: those of the container, changed by the request.
import type { ImageConfig } from '../../../../worker/image/api.ts';
import type { ContainerView } from '../../../../worker/plain_container/api.ts';
import { writeConfig } from '../../containers/json/container_view.ts';
import type { Fields } from '../../fields.ts';

interface Section {
  readonly [name: string]: unknown;
}

/** Docker's names of what an image can hold. */
const LISTS = ['Cmd', 'Entrypoint', 'Shell', 'OnBuild'] as const;
const TEXTS = ['User', 'WorkingDir', 'StopSignal'] as const;
const MAPS = ['ExposedPorts', 'Volumes', 'Labels'] as const;

/** @param body Docker's ContainerConfig. Empty for the docker command */
export function commitConfig(view: ContainerView, image: ImageConfig | undefined, body: Fields): Section {
  const own = writeConfig(view, image);
  const asked = {
    ...Object.fromEntries(TEXTS.map((name) => [name, body.string(name)])),
    ...Object.fromEntries(LISTS.map((name) => [name, body.stringOrStrings(name)])),
  };
  const replaced = Object.entries(asked).filter(([, value]) => value.length > 0);
  const merged = MAPS.map((name) => [name, { ...section(own[name]), ...section(body.anything(name)) }]);
  const healthcheck = body.anything('Healthcheck') ?? own['Healthcheck'];
  return {
    ...Object.fromEntries([...TEXTS, ...LISTS].flatMap((name) => (name in own ? [[name, own[name]]] : []))),
    ...Object.fromEntries(replaced),
    ...Object.fromEntries(merged),
    ...(healthcheck !== undefined && healthcheck !== null && { Healthcheck: healthcheck }),
    Env: mergeEnvironment(own['Env'], body.strings('Env')),
  };
}

/** The request's variables come first, as in dockerd. Bare names are left out, because they take a variable away. */
function mergeEnvironment(own: unknown, asked: readonly string[]): readonly string[] {
  const lines = Array.isArray(own) ? own.filter((line) => typeof line === 'string') : [];
  const names = new Set(asked.map((line) => line.replace(/=.*/s, '')));
  return [
    ...asked.filter((line) => line.includes('=')),
    ...lines.filter((line) => line.includes('=') && !names.has(line.replace(/=.*/s, ''))),
  ];
}

function section(value: unknown): Section {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}

// Asks the daemon for names that complete an argument. Without a quick answer there are none, because the user waits at the
// prompt.
import type { Client } from '../client/client.ts';
import { STACK_LABEL } from '../stack/model.ts';
import type { NameKind } from './complete.ts';

/** After this time most people type the name themselves. */
const PATIENCE_MS = 1_000;

interface Listed {
  readonly Name?: string;
  readonly Names?: readonly string[];
  readonly RepoTags?: readonly string[] | null;
  readonly Spec?: { readonly Name?: string; readonly Labels?: Readonly<Record<string, string>> };
  readonly Description?: { readonly Hostname?: string };
}

const PATHS: Readonly<Record<NameKind, string>> = {
  stack: '/services',
  service: '/services',
  node: '/nodes',
  network: '/networks',
  secret: '/secrets',
  config: '/configs',
  image: '/images/json',
  container: '/containers/json',
  volume: '/volumes',
};

export async function namesOf(api: Client, kind: NameKind): Promise<readonly string[]> {
  const query = kind === 'container' ? { all: true } : {};
  try {
    const answer = await api.get<readonly Listed[] | { readonly Volumes?: readonly Listed[] | null }>(
      PATHS[kind],
      {
        query,
        signal: AbortSignal.timeout(PATIENCE_MS),
      },
    );
    const objects = 'Volumes' in answer ? (answer.Volumes ?? []) : Array.isArray(answer) ? answer : [];
    return [...new Set(objects.flatMap(kind === 'stack' ? stackOf : namesIn))].sort();
  } catch {
    return [];
  }
}

function stackOf({ Spec }: Listed): readonly string[] {
  return [Spec?.Labels?.[STACK_LABEL] ?? []].flat();
}

function namesIn(object: Listed): readonly string[] {
  const { Name, Names, RepoTags, Spec, Description } = object;
  if (Names !== undefined) {
    return Names.map((name) => name.replace(/^\//, ''));
  }
  return RepoTags ?? [Description?.Hostname ?? Spec?.Name ?? Name ?? ''].filter((name) => name !== '');
}

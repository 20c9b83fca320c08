// Makes the changes that the page's buttons ask for. Specs are read and written here, so that their secrets stay out of the browser.
import type { Client } from '../client/client.ts';
import { untilInSequence } from '../client/out_of_sequence.ts';
import type { Service, ServiceSpec } from '../client/types.ts';
import { changeNode } from '../node/change.ts';
import type { Action } from '../../shared/api/ui_messages.ts';
import { checkedId, Refusal } from './refusal.ts';

/** @throws Refusal */
export function readAction({ kind, id, replicas }: Readonly<Record<string, unknown>>): Action {
  switch (kind) {
    case 'scale':
      if (typeof replicas !== 'number' || !Number.isSafeInteger(replicas) || replicas < 0) {
        throw new Refusal(400, 'replicas must be a whole number, 0 or more');
      }
      return { kind, id: checkedId(id), replicas };
    case 'restart':
    case 'rollback':
    case 'drain':
    case 'activate':
      return { kind, id: checkedId(id) };
    default:
      throw new Refusal(400, 'the page has no such action');
  }
}

/** @returns the daemon's warnings */
export async function perform(api: Client, action: Action): Promise<readonly string[]> {
  const { kind, id } = action;
  if (kind === 'drain' || kind === 'activate') {
    await changeNode(api, id, (spec) => ({ ...spec, Availability: kind === 'drain' ? 'drain' : 'active' }));
    return [];
  }
  return kind === 'rollback' ? changeService(api, action) : untilInSequence(() => changeService(api, action));
}

async function changeService(api: Client, action: Action): Promise<readonly string[]> {
  const path = `/services/${action.id}`;
  const { Spec, Version } = await api.get<Service>(path);
  const answer = await api.post<{ readonly Warnings?: readonly string[] | null } | undefined>(
    `${path}/update`,
    {
      query: { version: Version.Index, rollback: action.kind === 'rollback' && 'previous' },
      body: changedSpec(Spec, action),
    },
  );
  return answer?.Warnings ?? [];
}

function changedSpec(spec: ServiceSpec, action: Action): ServiceSpec {
  if (action.kind === 'scale') {
    if (spec.Mode?.Replicated === undefined) {
      throw new Refusal(400, 'only a replicated service can be scaled');
    }
    return { ...spec, Mode: { Replicated: { ...spec.Mode.Replicated, Replicas: action.replicas } } };
  }
  const ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1;
  return action.kind === 'restart' ? { ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate } } : spec;
}

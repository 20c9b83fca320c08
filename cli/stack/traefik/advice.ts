// The part of a plan that shows how domains could replace Traefik. It changes nothing. Pure.
import { shortName } from '../../../shared/api/stack_names.ts';
import { printable, wrapped } from '../../format/cells.ts';
import { hasDomains } from '../plan/domains.ts';
import type { Plan } from '../plan/plan.ts';
import { TraefikLabels } from './traefik_labels.ts';
import { translateTraefik } from './translate.ts';

export interface TraefikAdvice {
  readonly Service: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly NoCounterpart: readonly string[];
  readonly Notes: readonly string[];
}

/** A deploy tells of a service only when its Traefik labels are new, because some people keep Traefik. A dry run always does. */
export function traefikAdvice({ stack, steps, release }: Plan, isDryRun: boolean): readonly TraefikAdvice[] {
  const advice: TraefikAdvice[] = [];
  for (const { spec, stored } of steps) {
    const isKnown =
      stored !== undefined && new TraefikLabels(stored.Spec).text === new TraefikLabels(spec).text;
    const secret = `${shortName(stack, spec.Name)}_users`;
    const found =
      hasDomains(spec) || (isKnown && !isDryRun)
        ? undefined
        : translateTraefik(spec, release.services, secret);
    if (found !== undefined) {
      advice.push({
        Service: spec.Name,
        Labels: found.labels,
        NoCounterpart: found.lacking,
        Notes: found.notes,
      });
    }
  }
  return advice;
}

/** Labels are YAML for a compose file. They are not wrapped, so that they can be copied. */
export function traefikLines(
  stack: string,
  advice: readonly TraefikAdvice[],
  width: number,
): readonly string[] {
  const lines = advice.flatMap(({ Service, Labels, NoCounterpart, Notes }) => [
    ...wrapped(`${shortName(stack, Service)}:`, width, '  '),
    ...Object.entries(Labels).map(([key, value]) => `    ${printable(`${key}: ${yamlText(value)}`)}`),
    ...Notes.flatMap((note) => wrapped(note, width, '    * ')),
    ...NoCounterpart.flatMap((label) => wrapped(`no counterpart: ${label}`, width, '    ! ')),
  ]);
  const title = 'Without Traefik, these labels would do the same. Nothing is changed:';
  return lines.length === 0 ? [] : [...wrapped(title, width), ...lines];
}

/** A compose file reads one dollar as a variable. */
function yamlText(value: string): string {
  return JSON.stringify(value).replaceAll('$', '$$$$');
}

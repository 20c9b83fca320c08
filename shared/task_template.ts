// Fills a task's values into the placeholders of its spec (`{{.Task.Slot}}`). Pure.
import { SkeinError } from './errors.ts';
import type { ContainerSpec } from './model/container.ts';
import type { ContainerTask, Task } from './model/task.ts';
import { expandTemplates, SPEC_FUNCTIONS, specTemplateMistake } from './spec_template.ts';
import { evaluate } from './formats/template/evaluate.ts';
import { type Part, parseTemplate } from './formats/template/parser.ts';
import { TemplateError } from './formats/template/template_error.ts';

export interface TemplateNode {
  readonly id: string;
  readonly hostname: string;
  readonly os: string;
  readonly architecture: string;
}

/**
 * The spec with every placeholder replaced. On the host's network, the hostname is the host's by default.
 * @throws SkeinError `bad-template`
 */
export function expandSpec(task: ContainerTask, node: TemplateNode): ContainerSpec {
  const spec = expandTemplates(task.spec.container, (text, place) => expandText(text, task, node, place));
  return !spec.hostname && isOnHostNetwork(task) ? { ...spec, hostname: node.hostname } : spec;
}

export function isOnHostNetwork({ networks, spec }: Task): boolean {
  return (
    networks.some(({ networkId }) => networkId === 'host') ||
    spec.networks.some(({ target }) => target === 'host')
  );
}

/** @param place where the text stands, for the error */
export function expandText(text: string, task: Task, node: TemplateNode, place: string): string {
  if (!text.includes('{{')) {
    return text;
  }
  const data = templateData(task, node);
  const whole = parsed(text);
  return whole === undefined
    ? text.replace(/\{\{[^{}]*\}\}/g, (part) => fill(part, parsed(part), data, place))
    : fill(text, whole, data, place);
}

/**
 * Undefined when the whole text is not a valid template. Managers refuse such a text, but one of a release before 1.0.0 may
 * have stored it. Then each placeholder is filled by itself, and the rest stays as it is.
 */
function parsed(text: string): readonly Part[] | undefined {
  try {
    return parseTemplate(text);
  } catch (error) {
    if (error instanceof TemplateError) {
      return undefined;
    }
    throw error;
  }
}

function fill(text: string, parts: readonly Part[] | undefined, data: unknown, place: string): string {
  const mistake = specTemplateMistake(text);
  if (parts === undefined || mistake !== undefined) {
    throw badTemplate(place, mistake ?? 'it cannot be read');
  }
  try {
    // A label that the service lacks is empty.
    return evaluate(parts, data, SPEC_FUNCTIONS, '');
  } catch (error) {
    throw error instanceof TemplateError ? badTemplate(place, error.message) : error;
  }
}

function badTemplate(place: string, mistake: string): SkeinError {
  return new SkeinError('invalid', 'bad-template', `invalid template in ${place}: ${mistake}`);
}

/** The fields that placeholders may name. */
export function templateData(task: Task, node: TemplateNode): unknown {
  return {
    Service: { ID: task.serviceId, Name: task.serviceName, Labels: task.labels },
    Node: {
      ID: node.id,
      Hostname: node.hostname,
      Platform: { Architecture: node.architecture, OS: node.os },
    },
    // A global service's tasks have no slot: Swarm puts the node there.
    Task: { ID: task.id, Name: task.name, Slot: task.slot === 0 ? node.id : String(task.slot) },
  };
}

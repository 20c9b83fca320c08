// A plan for people and for programs. Neither form has a value of a secret or of the environment. Pure.
import { rulesSummary, shownRules } from '../../../shared/api/domain_rule_text.ts';
import { shortName } from '../../../shared/api/stack_names.ts';
import { counted } from '../../../shared/formats/amount_text.ts';
import type { ServiceSpec } from '../../client/types.ts';
import { wrapped } from '../../format/cells.ts';
import { rulesOf } from '../../service/spec/domain_rules.ts';
import { addressesOfDomains } from '../../service/spec/domains.ts';
import { isJob, type Remarks } from '../model.ts';
import type { DataPlace } from './data.ts';
import { imageText, portText } from './difference.ts';
import { asideTexts, changeText } from './files.ts';
import { gapsOf } from './gaps.ts';
import { changesNothing, type Plan } from './plan.ts';

const SIGNS = { create: '+', update: '~', replace: '~', retry: '~', resume: '~', remove: '-', keep: '=' };

interface Entry {
  readonly Action: keyof typeof SIGNS;
  readonly Kind: string;
  readonly Name: string;
  readonly Details: readonly string[];
}

function entriesOf(plan: Plan): readonly Entry[] {
  const entry = (Action: Entry['Action'], Kind: string, Name: string, Details: Entry['Details'] = []) => ({
    Action,
    Kind,
    Name,
    Details,
  });
  return [
    ...plan.displacedNetworks.map(({ Name }) => entry('remove', 'network', Name)),
    ...plan.networks.map(({ Name }) => entry('create', 'network', Name)),
    ...plan.payloads.map(({ kind, title }) => entry('create', title.startsWith('.') ? 'files' : kind, title)),
    ...plan.archives.map(({ title }) => entry('create', 'files', title)),
    ...plan.steps.map(({ action, spec, changes }) =>
      entry(
        action,
        isJob(spec) ? 'job' : 'service',
        spec.Name,
        action === 'create' ? outline(spec) : changes,
      ),
    ),
    ...[...plan.removedFirst, ...plan.removedLast].map(({ Spec }) => entry('remove', 'service', Spec.Name)),
    ...plan.prunedNetworks.map(({ Name }) => entry('remove', 'network', Name)),
  ];
}

function outline(spec: ServiceSpec): readonly string[] {
  const rules = rulesSummary(shownRules(rulesOf(spec).rules));
  const replicas = spec.Mode?.Replicated?.Replicas ?? 1;
  return [
    imageText(spec),
    ...(replicas === 1 ? [] : [counted(replicas, 'replica')]),
    ...(spec.EndpointSpec?.Ports ?? []).map(portText),
    ...addressesOfDomains(spec),
    ...(rules === '' ? [] : [`rules: ${rules}`]),
  ];
}

export function planJson(plan: Plan): object {
  return {
    Stack: plan.stack,
    Objects: entriesOf(plan),
    Data: plan.data.map(({ name, path, users, nodes, mirror }) => ({
      Name: name,
      Path: path,
      Services: users,
      Nodes: nodes,
      Mirror: mirror,
    })),
    Files: plan.files.map(({ path, hostname, removed, replaced }) => ({
      Path: path,
      Node: hostname,
      Removed: removed.length,
      Replaced: replaced,
    })),
    Addresses: plan.steps.flatMap(({ spec }) =>
      addressesOfDomains(spec).map((URL) => ({ URL, Service: spec.Name })),
    ),
    Gaps: gapsOf(plan),
    LeftData: plan.leftData,
    Warnings: [...plan.leftData, ...plan.warnings],
    Problems: plan.problems,
  };
}

export function planLines(plan: Plan, width: number): readonly string[] {
  const entries = entriesOf(plan);
  const kept = entries
    .filter(({ Action }) => Action === 'keep')
    .map(({ Name }) => shortName(plan.stack, Name));
  const lines = entries
    .filter(({ Action }) => Action !== 'keep')
    .flatMap(({ Action, Kind, Name, Details }) => {
      const [head, title] = [`  ${SIGNS[Action]} `, `${Action} ${Kind} ${Name}`];
      return Action === 'create' && Details.length > 0
        ? wrapped(`${title}: ${Details.join(', ')}`, width, head)
        : [...wrapped(title, width, head), ...Details.flatMap((detail) => wrapped(detail, width, '      '))];
    });
  return [
    changesNothing(plan) ? `Stack ${plan.stack}: nothing to change.` : `Plan for stack ${plan.stack}:`,
    ...lines,
    ...(kept.length === 0 ? [] : wrapped(`unchanged: ${kept.join(', ')}`, width, `  ${SIGNS.keep} `)),
    ...dataLines(plan.stack, plan.data, width),
    ...section(
      'Mirrors:',
      plan.data.flatMap(({ name, mirror }) => (mirror ? `${name}: ${mirror}` : [])),
      '*',
      width,
    ),
    ...section('Writable folders:', [...plan.files.map(changeText), ...asideTexts(plan.files)], '*', width),
    ...section('Gaps:', gapsOf(plan), '*', width),
  ];
}

export function dataLines(stack: string, places: readonly DataPlace[], width: number): readonly string[] {
  const texts = places.map(
    ({ name, path, users, where }) =>
      `${path === undefined ? name : `${path} (volume ${name})`} of ${users.map((one) => shortName(stack, one)).join(', ')}: ${where}`,
  );
  return section('Data:', texts, '*', width);
}

export function leftDataLines({ leftData }: Plan, width: number): readonly string[] {
  return section('Data that is left behind:', leftData, '!', width);
}

export function remarkLines({ warnings, problems }: Remarks, width: number): readonly string[] {
  return [...section('Warnings:', warnings, '!', width), ...section('Cannot work:', problems, 'x', width)];
}

function section(title: string, texts: readonly string[], sign: string, width: number): readonly string[] {
  return texts.length === 0
    ? []
    : [title, ...[...new Set(texts)].flatMap((text) => wrapped(text, width, `  ${sign} `))];
}

/** For the history: `create db; update web (Image, Env)`. */
export function planSummary(plan: Plan): string {
  const changed = entriesOf(plan).filter(
    ({ Action, Kind }) => Action !== 'keep' && (Kind === 'job' || Kind === 'service'),
  );
  const text = ({ Action, Name, Details }: Entry) => {
    const fields = new Set(Details.map((detail) => detail.split(/[.:]/, 1)[0]));
    return shortName(plan.stack, Name) + (Action === 'update' ? ` (${[...fields].join(', ')})` : '');
  };
  return [...Map.groupBy(changed, ({ Action }) => Action)]
    .map(([action, all]) => `${action} ${all.map(text).join(', ')}`)
    .join('; ');
}

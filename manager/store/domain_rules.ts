// Joins the rules of a service's domains with the newest versions of the secret and the config that they name. Whatever is
// wrong with a login or an allow list, nobody gets in. Pure.
import { createHash } from 'node:crypto';
import { type DataReading, readPage, readUsers } from '../../shared/api/domain_rule_data.ts';
import { memo, memoWith } from '../../shared/memo.ts';
import type { DomainRules } from '../../shared/model/networks/domain_rules.ts';
import { rulesOf } from '../../shared/model/networks/domains.ts';
import type { ConfigSpec, DataKind } from '../../shared/model/secret.ts';
import type { Service } from '../../shared/model/service.ts';
import type { ReadView } from './api.ts';
import { newestOf } from './data_versions.ts';

const TEMPLATE = { problem: 'it is a template, which only a task can fill in' };

const usersIn = memo((spec: ConfigSpec) => (spec.templating ? TEMPLATE : readUsers(spec.data)));
const pageIn = memo((spec: ConfigSpec) => (spec.templating ? TEMPLATE : readPage(spec.data)));

/** Each change of a replica asks again. */
const digestsOf = memoWith((users: readonly string[], serviceId: string) =>
  users.map((line) => createHash('sha256').update(`${serviceId}:${line}`).digest('hex').toUpperCase()),
);

/** Undefined for a service without rules. */
export function enforcedRules(view: ReadView, { id, spec }: Service): DomainRules | undefined {
  const { rules, labels, problems } = rulesOf(spec);
  if (Object.keys(labels).length === 0) {
    return undefined;
  }
  const { redirectFrom: _, login, allowed, page, ...plain } = rules;
  const users = contentOf(view, 'secret', login, usersIn);
  return {
    ...plain,
    ...(login !== '' && { logins: users ? digestsOf(users, id) : [] }),
    ...(allowed.length > 0 && { allowed }),
    ...(problems.some(({ closes }) => closes) && { allowed: [] }),
    page: contentOf(view, 'config', page, pageIn) ?? '',
  };
}

/** Why a secret cannot serve a login, or a config cannot be a page. */
export function contentProblem(kind: DataKind, spec: ConfigSpec): string | undefined {
  const { problem } = kind === 'secret' ? usersIn(spec) : pageIn(spec);
  return (
    problem && `${kind} ${spec.name} cannot serve as a ${kind === 'secret' ? 'login' : 'page'}: ${problem}`
  );
}

/** Of the newest version. */
export function namedData(view: ReadView, kind: DataKind, name: string): ConfigSpec | undefined {
  const [original] = view.byName(kind, name);
  return original && newestOf(view, kind, original).spec;
}

function contentOf<Content>(
  view: ReadView,
  kind: DataKind,
  name: string,
  read: (spec: ConfigSpec) => DataReading<Content>,
): Content | undefined {
  const spec = name === '' ? undefined : namedData(view, kind, name);
  return spec && read(spec).content;
}

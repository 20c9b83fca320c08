// Joins the rules of a service's domains with the newest versions of the secret and the config that they name. Whatever is
// wrong with a login or an allow list, nobody gets in. Pure.
import { createHash } from 'node:crypto';
import { readPage, readUsers } from '../../shared/api/domain_rule_data.ts';
import { memo, memoWith } from '../../shared/memo.ts';
import { cidrHasCidr, parseCidr } from '../../shared/model/networks/cidr.ts';
import type { DomainRules } from '../../shared/model/networks/domain_rules.ts';
import { ruleDataNames, rulesOf } from '../../shared/model/networks/domains.ts';
import type { ConfigSpec, DataKind } from '../../shared/model/secret.ts';
import type { ServiceSpec } from '../../shared/model/service.ts';
import type { ReadView } from './api.ts';
import { newestOf } from './data_versions.ts';

const TEMPLATE = { content: undefined, problem: 'it is a template, which only a task can fill in' };

const usersIn = memo((spec: ConfigSpec) => (spec.templating ? TEMPLATE : readUsers(spec.data)));
const pageIn = memo((spec: ConfigSpec) => (spec.templating ? TEMPLATE : readPage(spec.data)));

/** Each change of a replica asks again. */
const digestsOf = memoWith((users: readonly string[], salt: string) =>
  users.map((line) => createHash('sha256').update(`${salt}:${line}`).digest('hex').toUpperCase()),
);

/** Undefined for a service without rules. @param id by which the proxies know the service */
export function enforcedRules(view: ReadView, id: string, spec: ServiceSpec): DomainRules | undefined {
  const { rules, labels, problems } = rulesOf(spec);
  if (Object.keys(labels).length === 0) {
    return undefined;
  }
  const { redirectFrom: _, login, allowed, ...plain } = rules;
  const secret = ruleData(view, spec, 'secret');
  const config = ruleData(view, spec, 'config');
  const users = secret && usersIn(secret).content;
  return {
    ...plain,
    ...(login !== '' && { logins: users ? digestsOf(users, id) : [] }),
    ...(allowed.length > 0 && { allowed }),
    ...(problems.some(({ closes }) => closes) && { allowed: [] }),
    page: (config && pageIn(config).content) ?? '',
  };
}

/** Admits only those whom both admit. The replicas get requests in the form of `own`. */
export function stricterOf(own: DomainRules, other: DomainRules): DomainRules {
  const admitted = new Set(other.logins ?? own.logins);
  const logins = (own.logins ?? other.logins)?.filter((digest) => admitted.has(digest));
  const allowed =
    own.allowed && other.allowed
      ? [...new Set([...within(own.allowed, other.allowed), ...within(other.allowed, own.allowed)])]
      : (own.allowed ?? other.allowed);
  return {
    ...own,
    ...(logins && { logins }),
    ...(allowed && { allowed }),
    servesHttp: own.servesHttp && other.servesHttp,
  };
}

function within(ranges: readonly string[], others: readonly string[]): readonly string[] {
  const outer = others.flatMap((range) => parseCidr(range) ?? []);
  return ranges.filter((range) => {
    const inner = parseCidr(range);
    return inner !== undefined && outer.some((one) => cidrHasCidr(one, inner));
  });
}

/** The newest version of the login's secret, or of the page's config. */
export function ruleData(view: ReadView, spec: ServiceSpec, kind: DataKind): ConfigSpec | undefined {
  const [original] = ruleDataNames(spec, kind).flatMap((name) => view.byName(kind, name));
  return original && newestOf(view, kind, original).spec;
}

/** Why a secret cannot serve as a login, or a config as a page. */
export function contentProblem(kind: DataKind, spec: ConfigSpec): string | undefined {
  const { problem } = kind === 'secret' ? usersIn(spec) : pageIn(spec);
  const use = kind === 'secret' ? 'login' : 'page';
  return problem && `${kind} ${spec.name} cannot serve as a ${use}: ${problem}`;
}

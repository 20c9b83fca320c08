// The calls on secrets and configs. They differ in name and size, and a secret's data is never returned. Changed data
// becomes a new version.
import { CERTIFICATE_LABEL, isCertificateSecret } from '../../../shared/api/https_labels.ts';
import { newId } from '../../../shared/ids.ts';
import { dataTemplateMistake, TEMPLATE_DRIVER } from '../../../shared/data_template.ts';
import { type Feature, upgradeProblem } from '../../../shared/model/features.ts';
import type { Id } from '../../../shared/model/meta.ts';
import { type ConfigSpec, versionNumber } from '../../../shared/model/secret.ts';
import type { Service } from '../../../shared/model/service.ts';
import type { ListRequest, Page, Reference } from '../../../shared/protocol/control.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { checkCertificateSecret } from '../../certificates/checks.ts';
import { forgetRelease } from '../../stacks/records.ts';
import type { ReadView, Tables, WriteTransaction } from '../../store/api.ts';
import { newestOf, versionsOf } from '../../store/data_versions.ts';
import type { CallRunner } from '../call_runner.ts';
import { checkCertificateRelease, checkNotServed } from './certificates.ts';
import { pruneVersions, requireOriginal, shownData } from './data_versions.ts';
import { inUse, invalid, nameTaken, notSupported, outOfSequence } from '../errors.ts';
import { compileFilters, type FilterRules, idRule, labelRule } from '../filters.ts';
import { checkRuleContent, ruleUsers } from '../checks/domain_rules.ts';
import { checkDataName, checkLabels } from '../checks/names.ts';
import { resolve } from '../reference.ts';

type DataTable = 'secret' | 'config';

export interface DataNoun<T extends DataTable> {
  readonly table: T;
  /** Data must be smaller than this. */
  readonly maxBytes: number;
  readonly usedBy: (view: ReadView, id: Id) => readonly Service[];
  /** The object without what callers may not see. */
  readonly visible: (object: DataObject) => DataObject;
}

const KIB = 1024;
const NO_META = { version: 0, createdAt: 0, updatedAt: 0 };

/** Swarm's limit: 500 KiB; the data is never returned. */
export const SECRETS: DataNoun<'secret'> = {
  table: 'secret',
  maxBytes: 500 * KIB,
  usedBy: (view, id) => view.servicesBySecret(id),
  visible: (secret) => ({ ...secret, spec: { ...secret.spec, data: new Uint8Array(0) } }),
};

/** Swarm's limit: 1000 KiB. */
export const CONFIGS: DataNoun<'config'> = {
  table: 'config',
  maxBytes: 1000 * KIB,
  usedBy: (view, id) => view.servicesByConfig(id),
  visible: (config) => config,
};

/** Secrets and configs have the same shape, so one class serves both. */
type DataObject = Tables[DataTable];
type UpdateRequest = Reference & { readonly version: number; readonly spec: ConfigSpec };
/** May refuse an update of the object. */
type Guard = (view: ReadView, object: DataObject) => void;

const FILTERS: FilterRules<DataObject> = {
  id: idRule,
  name: { test: (object, value) => object.spec.name.startsWith(value) },
  names: { test: (object, value) => object.spec.name === value },
  label: labelRule((object) => object.spec.labels),
};

export class DataCalls<T extends DataTable> {
  private readonly calls: CallRunner;
  private readonly noun: DataNoun<T>;
  private readonly guard: Guard | undefined;

  constructor(calls: CallRunner, noun: DataNoun<T>, guard?: Guard) {
    this.guard = guard;
    this.calls = calls;
    this.noun = noun;
  }

  /** With the filter `versions-of`, it lists the versions of one object instead. */
  list(request: ListRequest & Page, context: CallContext): Promise<readonly DataObject[]> {
    const { table, visible } = this.noun;
    const { 'versions-of': [ref] = [], ...filters } = request.filters;
    const matches = compileFilters(filters, FILTERS);
    return this.calls.read(context, (view) => {
      const objects =
        ref === undefined
          ? this.page(view, request, matches)
          : versionsOf(view, table, resolve(view, table, ref)).filter(matches);
      return objects.map(visible);
    });
  }

  private page(view: ReadView, page: Page, matches: (object: DataObject) => boolean): readonly DataObject[] {
    const { table } = this.noun;
    const found: DataObject[] = [];
    for (const object of this.calls.store.scan(table, page)) {
      const shown = object.versionOf === undefined ? shownData(view, table, object) : undefined;
      if (shown !== undefined && matches(shown)) {
        found.push(shown);
      }
      if (found.length === page.limit) {
        break;
      }
    }
    return found;
  }

  get(request: Reference, context: CallContext): Promise<DataObject> {
    return this.calls.read(context, (view) =>
      this.noun.visible(shownData(view, this.noun.table, resolve(view, this.noun.table, request.ref))),
    );
  }

  async create(request: { readonly spec: ConfigSpec }, context: CallContext): Promise<DataObject> {
    const id = newId(this.calls.random);
    const created = await this.calls.writeObject(context, this.noun.table, (tx) => {
      createData(tx, this.noun, request.spec, id);
      return id;
    });
    return this.noun.visible(created);
  }

  async update(request: UpdateRequest, context: CallContext): Promise<DataObject> {
    const { table } = this.noun;
    checkLabels(request.spec);
    const updated = await this.calls.writeObject(context, table, (tx) => {
      const object = resolve(tx, table, request.ref);
      // The guard makes a rollout give way, and an equal spec tells something about a secret's data.
      this.calls.wardenOf(context, tx)?.data(table, object.id, undefined);
      this.guard?.(tx, object);
      return updateData(tx, this.noun, request, newId(this.calls.random));
    });
    return this.noun.visible(shownData(this.calls.store.view, table, updated));
  }

  async remove(request: Reference, context: CallContext): Promise<void> {
    await this.calls.write(context, (tx) => removeData(tx, this.noun, request.ref));
  }
}

export function createData(tx: WriteTransaction, noun: DataNoun<DataTable>, spec: ConfigSpec, id: Id): void {
  const { table } = noun;
  validate(noun, spec);
  const [other] = tx.byFoldedName(table, spec.name);
  if (other !== undefined) {
    throw nameTaken(`${table} ${other.spec.name} already exists`);
  }
  checkTemplateRelease(tx, table, spec);
  checkCertificate(tx, table, spec);
  checkRuleContent(tx, table, spec);
  tx.create(table, { id, meta: NO_META, spec });
}

/** @param versionId for changed data @returns the id of the original */
export function updateData(
  tx: WriteTransaction,
  noun: DataNoun<DataTable>,
  request: UpdateRequest,
  versionId: Id,
): Id {
  const { table } = noun;
  const original = requireOriginal(table, resolve(tx, table, request.ref));
  const newest = newestOf(tx, table, original);
  const { spec } = request;
  if (newest.meta.version !== request.version) {
    throw outOfSequence(table, original.id);
  }
  if (spec.name !== newest.spec.name) {
    throw invalid(`a ${table} cannot be renamed: only updates to Labels and Data are allowed`);
  }
  if (hasSameContent(newest.spec, spec)) {
    if (spec.labels[CERTIFICATE_LABEL] !== newest.spec.labels[CERTIFICATE_LABEL]) {
      checkCertificate(tx, table, { ...newest.spec, labels: spec.labels });
    }
    tx.update<DataTable>(table, { ...newest, spec: { ...newest.spec, labels: spec.labels } });
  } else {
    validate(noun, spec);
    checkCertificate(tx, table, spec);
    checkRuleContent(tx, table, spec);
    requireFeature(tx, 'data-versions', `changing the data of a ${table}`);
    tx.create<DataTable>(table, {
      id: versionId,
      meta: NO_META,
      spec,
      versionOf: { id: original.id, number: versionNumber(newest) + 1 },
    });
    pruneVersions(tx, table, original);
  }
  return original.id;
}

export function removeData(tx: WriteTransaction, { table, usedBy }: DataNoun<DataTable>, ref: string): void {
  const object = requireOriginal(table, resolve(tx, table, ref));
  const using = [...usedBy(tx, object.id), ...ruleUsers(tx, table, object.spec.name)];
  const users = [...new Set(using.map((service) => service.spec.name))];
  if (users.length > 0) {
    const services = users.length === 1 ? 'service' : 'services';
    throw inUse(`${table} '${object.spec.name}' is in use by the following ${services}: ${users.join(', ')}`);
  }
  checkNotServed(tx, shownData(tx, table, object));
  for (const { id } of new Set([object, ...versionsOf(tx, table, object)])) {
    tx.remove(table, id);
  }
  if (table === 'config') {
    forgetRelease(tx, object);
  }
}

function checkCertificate(tx: WriteTransaction, table: DataTable, spec: ConfigSpec): void {
  if (table === 'config' && isCertificateSecret(spec.labels)) {
    throw invalid(`the label ${CERTIFICATE_LABEL} belongs on a secret, because a config would show the key`);
  }
  checkCertificateSecret(spec, tx.timeOfDay);
  checkCertificateRelease(tx, spec);
}

function validate({ table, maxBytes }: DataNoun<DataTable>, spec: ConfigSpec): void {
  checkDataName(spec.name);
  checkLabels(spec);
  if (spec.data.length === 0 || spec.data.length >= maxBytes) {
    throw invalid(`${table} data must be larger than 0 and less than ${maxBytes} bytes`);
  }
  if (spec.templating !== undefined) {
    checkTemplate(table, spec);
  }
}

function checkTemplate(table: DataTable, { name, data, templating }: ConfigSpec): void {
  if (templating?.name !== TEMPLATE_DRIVER) {
    throw invalid(`unsupported template driver '${templating?.name}': use ${TEMPLATE_DRIVER}`);
  }
  const mistake = dataTemplateMistake(table, data);
  if (mistake !== undefined) {
    throw invalid(`invalid template in ${table} ${name}: ${mistake}`);
  }
}

function requireFeature(view: ReadView, feature: Feature, part: string): void {
  const problem = upgradeProblem(view.all('node'), feature, part);
  if (problem !== undefined) {
    throw notSupported(problem);
  }
}

/** Clients send the spec with or without its data. */
function hasSameContent(stored: ConfigSpec, sent: ConfigSpec): boolean {
  return (
    sent.data.length === 0 ||
    (Buffer.compare(stored.data, sent.data) === 0 && stored.templating?.name === sent.templating?.name)
  );
}

export function checkTemplateRelease(
  view: ReadView,
  table: DataTable,
  spec: Tables[DataTable]['spec'],
): void {
  if (spec.templating !== undefined) {
    requireFeature(view, 'data-templates', `a template in a ${table}`);
  }
}

// Ends a deploy: waits until the domains of its services serve, and prints their addresses and faults.
// It never fails, because the deploy has succeeded, and a script must not take it for undone.
import { certificateText, type DomainList, partOf } from '../../shared/api/domain_list.ts';
import type { Context, Output } from '../context.ts';
import { CliError } from '../errors.ts';
import { widthOf, wrapped } from '../format/cells.ts';
import { fetchDomains } from './read.ts';
import { faultLines } from './text.ts';

/** A CA usually needs a few seconds. */
const WAIT_MS = 60_000;
const POLL_MS = 250;
/** A proxy that runs does not report that it has loaded one more route or certificate, so it gets this time. It also finds closed ports in it. */
const LOAD_MS = 1_500;
/** A shorter wait needs no word. */
const SILENT_MS = 2_000;

export interface AddressOptions {
  /** Names or ids. */
  readonly services: ReadonlySet<string>;
  readonly waits: boolean;
  /** Waits for replicas that do not listen yet, also if it waits for nothing else. */
  readonly awaitsReplicas?: boolean;
  /** For the addresses. Faults go to standard error. */
  readonly out: Output | undefined;
}

export async function tellAddresses(context: Context, options: AddressOptions): Promise<void> {
  const { stderr } = context;
  const { out, waits } = options;
  try {
    const wait = { begunAt: context.now(), said: new Set<string>() };
    let list = await awaitDomains(context, options, wait);
    if (waits) {
      await context.sleep(LOAD_MS, context.interrupt.signal());
      list = await awaitDomains(context, options, wait);
    }
    for (const domain of list.Domains) {
      const note = waits ? ` (certificate: ${certificateText(domain)})` : '';
      out?.write(`${wrapped(domain.URL + note, widthOf(out)).join('\n')}\n`);
    }
    if (list.Domains.length === 0) {
      stderr.write('No domain is served. Domains need skein 1.1.0 on every manager.\n');
    }
    const late =
      awaited(list, options) !== undefined ? ['Not all of it serves yet: see `skein domain ls`.'] : [];
    stderr.write([...faultLines(list, widthOf(stderr)), ...late].map((line) => `${line}\n`).join(''));
  } catch (error) {
    if (!(error instanceof CliError)) {
      throw error;
    }
    stderr.write(`Cannot tell the addresses: ${error.message}\n`);
  }
}

async function awaitDomains(
  context: Context,
  options: AddressOptions,
  { begunAt, said }: { readonly begunAt: number; readonly said: Set<string> },
): Promise<DomainList> {
  const { services, out } = options;
  const signal = context.interrupt.signal();
  for (;;) {
    const all = await fetchDomains(context.api);
    const list = partOf(
      all,
      all.Domains.filter(({ Service, ServiceID }) => services.has(Service) || services.has(ServiceID)),
    );
    const waitedMs = context.now() - begunAt;
    const what = awaited(list, options);
    if (what === undefined || signal.aborted || waitedMs >= WAIT_MS) {
      return list;
    }
    if (!said.has(what) && waitedMs >= SILENT_MS) {
      said.add(what);
      out?.write(`Waiting for ${what}\n`);
    }
    await context.sleep(POLL_MS + all.Domains.length, signal);
  }
}

/** Undefined if nothing is. */
function awaited(list: DomainList, { waits, awaitsReplicas = waits }: AddressOptions): string | undefined {
  if (waits && isComing(list)) {
    return 'the entry nodes and the certificates';
  }
  const starting = list.Domains.find(({ StartingReplicas }) => awaitsReplicas && StartingReplicas);
  return starting && `${starting.Service} to listen on port ${starting.Port}`;
}

/** What has failed needs a person, so it is not waited for. */
function isComing({ Domains, Nodes }: DomainList): boolean {
  const hasNode = (state: string) => Nodes.some(({ State }) => State === state);
  const isOrdering = Domains.some(({ Certificate, Order }) =>
    Order === null ? Certificate === null : Order.Error === '' && Certificate?.Source !== 'acme',
  );
  return hasNode('starting') || (isOrdering && hasNode('serving'));
}

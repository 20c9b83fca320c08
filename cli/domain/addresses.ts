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
/** A proxy that runs does not report that it has loaded one more route or certificate, so it gets this time. */
const LOAD_MS = 1_000;
/** A shorter wait needs no word. */
const SILENT_MS = 2_000;

export interface AddressOptions {
  /** Names or ids. */
  readonly services: ReadonlySet<string>;
  readonly waits: boolean;
  /** For the addresses. Faults go to standard error. */
  readonly out: Output | undefined;
}

export async function tellAddresses(context: Context, options: AddressOptions): Promise<void> {
  const { stderr } = context;
  const { out, waits } = options;
  try {
    const list = await awaitDomains(context, options);
    await context.sleep(waits ? LOAD_MS : 0, context.interrupt.signal());
    for (const domain of list.Domains) {
      const note = waits ? ` (certificate: ${certificateText(domain)})` : '';
      out?.write(`${wrapped(domain.URL + note, widthOf(out)).join('\n')}\n`);
    }
    if (list.Domains.length === 0) {
      stderr.write('No domain is served. Domains need skein 1.1.0 on every manager.\n');
    }
    const late = waits && isComing(list) ? ['Not all of it serves yet: see `skein domain ls`.'] : [];
    stderr.write([...faultLines(list, widthOf(stderr)), ...late].map((line) => `${line}\n`).join(''));
  } catch (error) {
    if (!(error instanceof CliError)) {
      throw error;
    }
    stderr.write(`Cannot tell the addresses: ${error.message}\n`);
  }
}

async function awaitDomains(context: Context, { services, waits, out }: AddressOptions): Promise<DomainList> {
  const signal = context.interrupt.signal();
  const begunAt = context.now();
  let hasSpoken = false;
  for (;;) {
    const all = await fetchDomains(context.api);
    const list = partOf(
      all,
      all.Domains.filter(({ Service, ServiceID }) => services.has(Service) || services.has(ServiceID)),
    );
    const waitedMs = context.now() - begunAt;
    if (!waits || !isComing(list) || signal.aborted || waitedMs >= WAIT_MS) {
      return list;
    }
    if (!hasSpoken && waitedMs >= SILENT_MS) {
      hasSpoken = true;
      out?.write('Waiting for the entry nodes and the certificates\n');
    }
    await context.sleep(POLL_MS + all.Domains.length, signal);
  }
}

/** What has failed needs a person, so it is not waited for. */
function isComing({ Domains, Nodes }: DomainList): boolean {
  const hasNode = (state: string) => Nodes.some(({ State }) => State === state);
  const isOrdering = Domains.some(({ Certificate, Order }) =>
    Order === null ? Certificate === null : Order.Error === '' && Certificate?.Source !== 'acme',
  );
  return hasNode('starting') || (isOrdering && hasNode('serving'));
}

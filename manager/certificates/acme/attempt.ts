// One attempt to get the certificate of a host. It asks the CA for the state of the order before each step, so it can
// begin wherever an earlier attempt or leader has stopped.
import { createHash } from 'node:crypto';
import { errorMessage } from '../../../shared/errors.ts';
import { createKey } from '../../../shared/identity/keys.ts';
import type {
  AcmeAccount,
  Certificate,
  IssuedCertificate,
  OpenOrder,
} from '../../../shared/model/certificate.ts';
import { hasFeature } from '../../../shared/model/features.ts';
import { isUp, type Node } from '../../../shared/model/node.ts';
import { entryNodes } from '../../store/routes.ts';
import { readBundle } from '../bundle.ts';
import type { ChallengeRecords } from '../dns/records.ts';
import { OrderError } from '../errors.ts';
import {
  afterOrder,
  nextFailure,
  recordCacheMs,
  recordSpreadMs,
  renewalTime,
  standing,
  usesAllowance,
} from '../policy.ts';
import { managersKnowChallenges } from '../served.ts';
import { requestFor } from '../signing.ts';
import type { Challenge, OrderState } from './api.ts';
import type { AcmeDependencies, AcmeSession } from './session.ts';

/** Longer than the leader needs to find a node down. */
const ENTRY_WAIT = { everyMs: 250, times: 120 };
/** The pauses between looks at an order double. Together they take a minute and a half. */
const POLL = { firstMs: 250, longestMs: 8_000, times: 16 };

type Unproven = Extract<OrderState, { readonly kind: 'unproven' }>;

export class Attempt {
  private readonly dependencies: AcmeDependencies;
  private readonly session: AcmeSession;
  private readonly records: ChallengeRecords;
  private readonly stored: Certificate;

  constructor(
    dependencies: AcmeDependencies,
    session: AcmeSession,
    records: ChallengeRecords,
    stored: Certificate,
  ) {
    this.dependencies = dependencies;
    this.session = session;
    this.records = records;
    this.stored = stored;
  }

  /** Stores the certificate or the failure. Rejects only if it can store neither. */
  async run(): Promise<void> {
    const { store, log } = this.dependencies;
    const { session, stored } = this;
    const account = await session.account();
    if (account === undefined) {
      return;
    }
    try {
      const order =
        stored.order?.thumbprint === account.thumbprint ? stored.order : await this.place(account);
      if (order !== undefined) {
        await this.keep(await this.follow(account, order));
      }
    } catch (error) {
      const { order } = store.view.get('certificate', stored.id) ?? stored;
      const failure = nextFailure({ ...stored, order }, error, session.settings, store.timeOfDay());
      const isOver = error instanceof OrderError && error.setback === 'refused';
      await session.changeCertificate(stored.id, { failure, ...(isOver && { order: undefined }) });
      await session.forgetIfClosed(account, error);
      log.warn({ host: stored.id, error: failure.reason }, 'the order of a certificate failed');
    }
  }

  /** Undefined if other hosts have used up the account's allowance. */
  private async place(account: AcmeAccount): Promise<OpenOrder | undefined> {
    const { session, stored } = this;
    const failure = standing(stored.failure, session.settings);
    const dnsProblem = failure?.isDnsRefused && !stored.id.startsWith('*.') ? failure.reason : undefined;
    if (session.settings.dns === undefined) {
      await this.awaitEntryNodes(account);
    }
    if (usesAllowance(stored, session.settings) && !(await this.takeAllowance())) {
      return undefined;
    }
    const keyPem = await createKey();
    const replacedPem = stored.issued?.directory === account.directory ? stored.issued.pem : undefined;
    const url = await session.ask((ca) => ca.placeOrder(account, stored.id, replacedPem));
    const order = { thumbprint: account.thumbprint, url, keyPem, ...(dnsProblem && { dnsProblem }) };
    await session.changeCertificate(stored.id, { order });
    return order;
  }

  private takeAllowance(): Promise<boolean> {
    return this.session.changeIssuers((issuers) => {
      const account = issuers.account && afterOrder(issuers.account, this.dependencies.store.timeOfDay());
      return account && { account };
    });
  }

  private async follow(account: AcmeAccount, order: OpenOrder): Promise<IssuedCertificate> {
    const { url, keyPem } = order;
    const { session } = this;
    // Some CAs show a challenge as pending while they check it.
    let isCheckAsked = false;
    for (let look = 0; look < POLL.times; look += 1) {
      const state = await session.ask((ca) => ca.readOrder(account, url));
      if (state.kind === 'issued') {
        return this.checked(`${state.chainPem}\n${keyPem}`);
      }
      if (state.kind === 'unproven' && !isCheckAsked) {
        const { askForCheck } = await this.prepare(account, order, state);
        await session.ask(askForCheck).catch(async (error: unknown) => {
          // The check that an earlier leader asked for may have ended just now.
          if ((await session.ask((ca) => ca.readOrder(account, url))).kind === 'unproven') {
            throw error;
          }
        });
        isCheckAsked = true;
      } else if (state.kind === 'proven') {
        const request = await requestFor(this.stored.id, keyPem);
        await session.ask(() => state.finalize(request));
      }
      await this.dependencies.clock.sleep(Math.min(POLL.firstMs * 2 ** look, POLL.longestMs), session.signal);
    }
    throw new OrderError('unavailable', 'the CA has not finished the order yet');
  }

  /** Makes one challenge ready for the CA's check: that of the DNS if it can be, or else that of HTTP. */
  private async prepare(account: AcmeAccount, order: OpenOrder, { http, dns }: Unproven): Promise<Challenge> {
    const { store, log } = this.dependencies;
    const { session, records } = this;
    const { settings, signal } = session;
    const host = this.stored.id;
    let { dnsProblem } = order;
    if (settings.dns !== undefined && dns !== undefined && (dnsProblem === undefined || http === undefined)) {
      try {
        const value = createHash('sha256').update(`${dns.token}.${account.thumbprint}`).digest('base64url');
        const waits = {
          cacheMs: recordCacheMs(settings),
          spreadMs: recordSpreadMs(this.stored.failure, settings),
        };
        await records.publish(host, value, settings.dns, waits, signal);
        return dns;
      } catch (error) {
        if (http === undefined || signal.aborted) {
          throw error;
        }
        dnsProblem = errorMessage(error);
        log.warn({ host, error: dnsProblem }, 'the DNS challenge failed, so HTTP is tried');
      }
    }
    if (http === undefined) {
      throw new OrderError(
        'refused',
        'the CA offers no check over HTTP: give --acme-dns, or bring the certificate as a secret',
      );
    }
    const token = managersKnowChallenges(store.view) ? http.token : undefined;
    if (token !== undefined) {
      await session.changeCertificate(host, {
        order: { ...order, token, ...(dnsProblem && { dnsProblem }) },
      });
    }
    await this.awaitEntryNodes(account, token);
    return http;
  }

  private checked(pem: string): IssuedCertificate {
    let problem = 'it is for another name';
    try {
      const { names, ...certificate } = readBundle(pem);
      if (names.includes(this.stored.id)) {
        return { ...certificate, directory: this.session.settings.directory };
      }
    } catch (error) {
      problem = errorMessage(error);
    }
    throw new OrderError('refused', `the certificate that the CA sent cannot be served: ${problem}`);
  }

  private async keep(issued: IssuedCertificate): Promise<void> {
    const { store, log } = this.dependencies;
    const { session, stored } = this;
    // Without a back-off, such certificates would be ordered without a pause.
    const tooOld = new OrderError(
      'refused',
      "the CA's new certificate is due for renewal already: check the clocks",
    );
    const failure =
      renewalTime(issued) > store.timeOfDay()
        ? undefined
        : nextFailure(stored, tooOld, session.settings, store.timeOfDay());
    await session.changeCertificate(stored.id, { issued, failure, order: undefined, isRenewalAsked: false });
    log.info({ host: stored.id, issuer: issued.issuer }, 'a certificate was issued');
  }

  private async awaitEntryNodes({ thumbprint }: AcmeAccount, token?: string): Promise<void> {
    const { clock } = this.dependencies;
    for (let look = 0; ; look += 1) {
      const problem = entryProblem(this.dependencies, thumbprint, token);
      if (problem === undefined) {
        return;
      }
      if (look === ENTRY_WAIT.times) {
        throw new OrderError('not-served', `${problem}: see \`skein doctor\``);
      }
      await clock.sleep(ENTRY_WAIT.everyMs, this.session.signal);
    }
  }
}

/** The CA may ask any entry node. One that is down or cannot run its proxy must not stop all renewals. */
function entryProblem(
  { store, tokensAt }: AcmeDependencies,
  thumbprint: string,
  token: string | undefined,
): string | undefined {
  const nodes = entryNodes(store.view).filter(isUp);
  // A node of 1.1.0 answers every token.
  const answers = (node: Node) =>
    node.proxy?.thumbprint === thumbprint &&
    (token === undefined || !hasFeature(node, 'domain-rules') || tokensAt(node.id).includes(token));
  if (!nodes.some(answers)) {
    return "no entry node can answer the CA's challenge";
  }
  const late = nodes.find((node) => !answers(node) && !node.proxy?.problem);
  return late && `entry node ${late.description?.hostname ?? late.id} cannot answer the CA's challenge yet`;
}

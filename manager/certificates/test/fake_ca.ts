// An ACME CA in memory. It signs real certificates.
import 'reflect-metadata';
import { createHash } from 'node:crypto';
import { Pkcs10CertificateRequest, X509CertificateGenerator } from '@peculiar/x509';
import type { Clock } from '../../../shared/clock.ts';
import { createKey, importKey, SIGNATURE_ALGORITHM } from '../../../shared/identity/keys.ts';
import type { AcmeCa, Login, OrderState } from '../acme/api.ts';
import { DnsRefusal, OrderError } from '../errors.ts';

export const DAY = 24 * 3_600_000;
export const STEPS = ['account', 'order', 'read', 'check', 'finalize', 'download'] as const;
type Step = (typeof STEPS)[number] | 'email' | 'advice';

interface Order {
  readonly account: string;
  readonly host: string;
  readonly replacedPem: string | undefined;
  provenBy?: 'http' | 'dns';
  refusal?: OrderError;
  chainPem?: string;
}

export class FakeCa implements AcmeCa {
  /** Those that took effect. */
  readonly steps: Step[] = [];
  /** May throw or wait. */
  hook: (step: Step, moment: 'before' | 'after') => unknown = () => undefined;
  lagMs = 0;
  /** What it says about every certificate. */
  advice: Awaited<ReturnType<AcmeCa['askAdvice']>>;
  /** The TXT records that it sees for a host. */
  recordsOf: (host: string) => readonly string[] = () => [];
  readonly orders: Order[] = [];
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  count(step: Step): number {
    return this.steps.filter((one) => one === step).length;
  }

  openAccount() {
    return this.step('account', () => {
      const url = `account-${this.count('account')}`;
      return { url, thumbprint: url };
    });
  }

  updateEmail() {
    return this.step('email', () => undefined);
  }

  placeOrder({ url }: Login, host: string, replacedPem?: string) {
    return this.step('order', () => String(this.orders.push({ account: url, host, replacedPem }) - 1));
  }

  askAdvice() {
    return this.step('advice', () => this.advice);
  }

  async readOrder(login: Login, url: string): Promise<OrderState> {
    const order = await this.step('read', () => this.orders[Number(url)]);
    if (order?.account !== login.url) {
      throw new OrderError('refused', 'no such order');
    }
    if (order.chainPem !== undefined) {
      return { kind: 'issued', chainPem: await this.step('download', () => order.chainPem ?? '') };
    }
    if (order.refusal !== undefined) {
      throw order.refusal;
    }
    if (order.provenBy !== undefined) {
      return { kind: 'proven', finalize: (pem) => this.step('finalize', () => this.sign(order, pem)) };
    }
    const token = `token-${url}`;
    const challenge = (type: 'http' | 'dns') => ({
      token,
      askForCheck: () => this.step('check', () => this.check(order, type, token)),
    });
    return {
      kind: 'unproven',
      http: order.host.startsWith('*.') ? undefined : challenge('http'),
      dns: challenge('dns'),
    };
  }

  private check(order: Order, type: 'http' | 'dns', token: string): void {
    const value = createHash('sha256').update(`${token}.${order.account}`).digest('base64url');
    if (type === 'http' || this.recordsOf(order.host).includes(value)) {
      order.provenBy = type;
    } else {
      order.refusal = new DnsRefusal('no TXT record');
    }
  }

  private async step<T>(step: Step, effect: () => T): Promise<Awaited<T>> {
    await this.hook(step, 'before');
    this.steps.push(step);
    const result = await effect();
    await this.hook(step, 'after');
    return result;
  }

  private async sign(order: Order, requestPem: string): Promise<void> {
    const { publicKey, extensions, subject } = new Pkcs10CertificateRequest(requestPem);
    const now = this.clock.now() - this.lagMs;
    const certificate = await X509CertificateGenerator.create({
      subject,
      issuer: 'CN=Fake CA',
      notBefore: new Date(now),
      notAfter: new Date(now + 45 * DAY),
      signingKey: (await importKey(await createKey())).privateKey,
      signingAlgorithm: SIGNATURE_ALGORITHM,
      publicKey,
      extensions,
    });
    order.chainPem = certificate.toString('pem');
  }
}

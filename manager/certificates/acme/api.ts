// What the leader needs of an ACME CA (RFC 8555). Each call is one short step, so that any leader can take the next.
import type { AcmeSettings } from '../../../shared/api/https_labels.ts';
import type { AcmeAccount } from '../../../shared/model/certificate.ts';
import type { RenewalWindow } from '../policy.ts';

export type Login = Pick<AcmeAccount, 'url' | 'keyPem'>;

export interface Challenge {
  readonly token: string;
  readonly askForCheck: () => Promise<unknown>;
}

export type OrderState =
  | { readonly kind: 'unproven'; readonly http: Challenge | undefined; readonly dns: Challenge | undefined }
  | { readonly kind: 'busy' }
  | { readonly kind: 'proven'; readonly finalize: (requestPem: string) => Promise<unknown> }
  | { readonly kind: 'issued'; readonly chainPem: string };

/** Calls reject with an OrderError if the CA says why. */
export interface AcmeCa {
  openAccount(keyPem: string): Promise<Pick<AcmeAccount, 'url' | 'thumbprint'>>;
  updateEmail(login: Login): Promise<void>;
  /**
   * @param replacedPem the certificate of this CA that the order renews
   * @returns the order's URL
   */
  placeOrder(login: Login, host: string, replacedPem?: string): Promise<string>;
  /** Undefined if the CA gives no advice. `retryAfterMs` is 0 if it names no time for the next question. */
  askAdvice(pem: string): Promise<(RenewalWindow & { readonly retryAfterMs: number }) | undefined>;
  readOrder(login: Login, url: string): Promise<OrderState>;
}

/** Sends nothing yet. The signal ends all calls, and must be aborted before the next connection is made. */
export type ConnectAcme = (settings: AcmeSettings, signal: AbortSignal) => Promise<AcmeCa>;

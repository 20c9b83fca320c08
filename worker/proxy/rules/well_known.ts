// The paths that the proxy answers by itself, for every host and before all rules: the health check and ACME challenges.
import type { ProxyPlan } from '../api.ts';
import { type Entries, MAP } from '../names.ts';

export const HEALTH_PATH = '/.well-known/skein/health';
const BASE64_URL = /^[\w-]{1,256}$/;
const EVERY_TOKEN = '*';
/** Stands for the tokens that no application knows. A node that is cut off from the leader has not heard of the newest ones. */
const UNCLAIMED = '!';

/** The account's thumbprint for each token that the proxy answers. */
export function challengeEntries({ thumbprint, tokens }: ProxyPlan): Entries {
  const answered = tokens?.filter((token) => BASE64_URL.test(token)) ?? [EVERY_TOKEN];
  return new Map(
    BASE64_URL.test(thumbprint) ? [...answered, UNCLAIMED].map((token) => [token, thumbprint]) : [],
  );
}

/** `challenge` holds for just what a CA sends, because such a request passes the login on its way to an application. */
export const WELL_KNOWN = String.raw`http-request return status 200 content-type text/plain string "ok\n" hdr cache-control no-store if { var(req.path) -m str ${HEALTH_PATH} }
  http-request set-var(req.token) path,field(4,/) if METH_GET { pathq -m reg ^/[.]well-known/acme-challenge/[-_A-Za-z0-9]+$ } !{ req.fhdr(upgrade) -m found } !{ req.fhdr(transfer-encoding) -m found } !{ req.hdr_val(content-length) gt 0 }
  acl challenge var(req.token) -m found
  acl answered var(req.thumbprint) -m found
  http-request set-var(req.thumbprint) var(req.token),map(${MAP.acme}) if challenge
  http-request set-var(req.thumbprint) str(${EVERY_TOKEN}),map(${MAP.acme}) if challenge !answered
  http-request return status 200 content-type text/plain lf-string %[var(req.token)].%[var(req.thumbprint)] if answered
  http-request set-var(txn.token) var(req.token) if challenge
  http-request set-var(txn.thumbprint) str(${UNCLAIMED}),map(${MAP.acme}) if challenge
  http-response return status 200 content-type text/plain lf-string %[var(txn.token)].%[var(txn.thumbprint)] if { var(txn.thumbprint) -m found } { status 404 }`;

// A one-off command, as `stack run` makes it: a job of one task that lives only as long as its client. The node prepares the
// container, and the client starts it once it is attached.

/**
 * Of the job: the name of the service that it is a copy of. Of a secret or config: the name of the job that it was made for.
 */
export const ONE_OFF_LABEL = 'skein.one-off';
/** The leader removes a job that no client has updated for so long. An election or a short network cut is over sooner. */
export const ONE_OFF_LEASE_MS = 20_000;
/** Of a job that needs no client once its program has started. */
export const DETACHED_LABEL = 'skein.one-off.detached';
/** After its end, such a job stays so long, so that people can read its logs and its exit code. */
export const DETACHED_KEPT_MS = 60 * 60_000;

/** Its client reads the output, which may be a dump of a database. */
export function isAttached(job: { readonly labels: Readonly<Record<string, string>> }): boolean {
  return isOneOff(job) && !(DETACHED_LABEL in job.labels);
}

export function isOneOff({ labels }: { readonly labels: Readonly<Record<string, string>> }): boolean {
  return ONE_OFF_LABEL in labels;
}

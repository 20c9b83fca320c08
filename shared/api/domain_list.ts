// The JSON of `GET /skein/domains`. The manager finds the faults, so the command, the doctor, `top` and the web page agree.
// It never holds a key. Times are epoch milliseconds.

export interface DomainCertificate {
  readonly Source: 'acme' | 'local' | 'secret';
  readonly Issuer: string;
  readonly NotAfter: number;
}

export interface ListedDomain {
  /** The host, and the path if there is one. */
  readonly Name: string;
  readonly URL: string;
  readonly ServiceID: string;
  readonly Service: string;
  /** Of the container. 0: unknown. */
  readonly Port: number;
  /** Replicas that get requests. */
  readonly Replicas: number;
  readonly WantedReplicas: number;
  readonly Certificate?: DomainCertificate;
  /** Present while the CA owes a certificate. `Error` is empty until a try has failed. */
  readonly Order?: { readonly Error: string; readonly RetryAt: number };
}

export interface EntryNode {
  readonly ID: string;
  readonly Name: string;
  readonly Address: string;
  readonly State: 'serving' | 'starting' | 'failed' | 'down';
}

export interface DomainFault {
  /** `critical`: clients fail now. */
  readonly Severity: 'critical' | 'warning';
  /** Names of the domains that have it. Empty: all. */
  readonly Domains: readonly string[];
  /** The entry node that has it, and on which to run the command. Else empty. */
  readonly NodeID: string;
  readonly Node: string;
  readonly Problem: string;
  /** For a shell. It never holds text that a node or a CA wrote. */
  readonly Command: string;
}

export interface DomainList {
  readonly Domains: readonly ListedDomain[];
  /** Empty while there is no domain. */
  readonly Nodes: readonly EntryNode[];
  readonly Faults: readonly DomainFault[];
}

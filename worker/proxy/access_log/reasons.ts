// Says in words why a request failed. HAProxy tells that by two letters: who ended the request, and in which step.
// Its manual lists them under "Session state at disconnection". Pure.

export interface Ending {
  readonly state: string;
  /** Below 100 if HAProxy sent none. */
  readonly status: number;
  /** False if port 80 or 443 has refused the request, or has handed it to the router. */
  readonly isRouted: boolean;
  readonly server: string;
  readonly port: string;
}

export interface Outcome {
  /** What the client got. */
  readonly status: number;
  readonly reason: string;
}

/** As nginx logs a client that left. */
const CLIENT_LEFT = 499;
const NO_SERVER = '<NOSRV>';
const UNAVAILABLE = 503;
/** People would blame the proxy for these. */
const LIKE_THE_PROXY = new Set([401, 403, 502, 503, 504]);
const REFUSALS: Readonly<Record<number, string>> = {
  400: 'the request is not valid HTTP',
  401: 'the login is missing or wrong',
  403: "the client's address is not allowed",
  408: 'the client sent its request too slowly',
  413: 'the request is too large',
  414: 'the address is too long',
  431: 'the headers are too large',
  503: 'no replica serves',
};

/** Undefined if the request has another line, or if there was no request. */
export function outcomeOf(ending: Ending): Outcome | undefined {
  const { state, status, isRouted, server } = ending;
  const hasServer = server !== NO_SERVER;
  if (!isRouted && hasServer) {
    return state === 'SH' ? { status, reason: replicaReason(ending) } : undefined;
  }
  if (hasServer && /^C[RQCH]/.test(state)) {
    return { status: CLIENT_LEFT, reason: 'the client left before the answer' };
  }
  if (status < 100) {
    return undefined;
  }
  if (state === '--') {
    return { status, reason: LIKE_THE_PROXY.has(status) ? 'the replica gave this answer' : '' };
  }
  return { status, reason: hasServer ? replicaReason(ending) : ownReason(ending) };
}

function ownReason({ state, status, isRouted }: Ending): string {
  if (isRouted && status === 400) {
    return 'this spelling of the path could pass a login or an allow list';
  }
  return REFUSALS[status] ?? (status < 400 ? '' : `the proxy ended it in state ${state}`);
}

function replicaReason({ state, status, server, port }: Ending): string {
  switch (state) {
    case 'SC':
      return `the connection was refused on port ${port}${server.includes('_https') ? ', or TLS failed' : ''}`;
    case 'sC':
      return `the connection to port ${port} timed out`;
    case 'SH':
      return 'the replica closed without an answer';
    case 'sH':
      return 'the replica did not answer in time';
    case 'PH':
      return 'the replica gave an invalid answer';
    case 'PR':
    case 'PD':
      return 'the body of the request or of the answer is not valid HTTP';
    case 'cH':
      return 'the client sent its request too slowly';
    case 'SD':
    case 'SL':
      return status === 101 ? '' : 'the replica closed in the middle of its answer';
    case 'sD':
      return 'the replica fell silent in the middle of its answer';
    case 'CD':
    case 'CL':
    case 'cD':
      return status === 101 ? '' : 'the client left in the middle of the answer';
    default:
      return status === UNAVAILABLE ? 'no replica serves' : `the proxy ended it in state ${state}`;
  }
}

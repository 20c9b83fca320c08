// One line of a service's access log. It is stored, searched and printed as this text, and programs get its fields. Pure.
//   CLIENT METHOD HOST PATH STATUS BYTESB DURATIONms REPLICA USER REASON

export interface LoggedRequest {
  readonly Client: string;
  readonly Method: string;
  readonly Host: string;
  /** Without the query. Spaces, control characters and bytes beyond ASCII are percent-encoded. */
  readonly Path: string;
  readonly Status: number;
  /** Of the answer, with its headers. */
  readonly Bytes: number;
  /** From the first byte of the request to the last byte of the answer. */
  readonly DurationMs: number;
  /** The beginning of the task's id. Empty if the proxy chose none. */
  readonly Replica: string;
  /** Of the domain's login, percent-encoded. */
  readonly User: string;
  /** Why the request failed or was refused, in words. */
  readonly Reason: string;
}

/** Stands for a word that a request lacks. */
export const NO_WORD = '-';

const LINE = /^(\S+) (\S+) (\S+) (\S+) (\d{3}) (\d{1,15})B (\d{1,15})ms (\S+) (\S+)(?: (.+))?$/;

export function requestText(request: LoggedRequest): string {
  const { Client, Method, Host, Path, Status, Bytes, DurationMs, Replica, User, Reason } = request;
  const asked = `${Client || NO_WORD} ${Method || NO_WORD} ${Host || NO_WORD} ${Path || NO_WORD}`;
  const text = `${asked} ${Status} ${Bytes}B ${DurationMs}ms ${Replica || NO_WORD} ${User || NO_WORD}`;
  return Reason === '' ? text : `${text} ${Reason}`;
}

/** Undefined for a damaged line. */
export function parseRequest(text: string): LoggedRequest | undefined {
  const match = LINE.exec(text);
  if (match === null) {
    return undefined;
  }
  const word = (at: number) => (match[at] === NO_WORD ? '' : (match[at] ?? ''));
  return {
    Client: word(1),
    Method: word(2),
    Host: word(3),
    Path: word(4),
    Status: Number(match[5]),
    Bytes: Number(match[6]),
    DurationMs: Number(match[7]),
    Replica: word(8),
    User: word(9),
    Reason: match[10] ?? '',
  };
}

/** False for a websocket, whose duration is that of a whole visit. */
export function hasLatency({ Status }: Pick<LoggedRequest, 'Status'>): boolean {
  return Status !== 101;
}

// What the web page and `skein ui` say to each other, besides the daemon's own JSON.
import type { OwnAccessJson } from './access.ts';

/** How a browser signs in. `user` is a name with a password. */
export type SignIn = 'token' | 'password' | 'user';

/** The answer of `GET api/session`. */
export type SessionState =
  | { readonly kind: 'signed-out'; readonly needs: SignIn }
  /** `command` reaches the same daemon, for example `skein -H ssh://h1`. */
  | {
      readonly kind: 'signed-in';
      readonly isReadOnly: boolean;
      readonly command: string;
      readonly access: OwnAccessJson;
    };

/** The body of `POST api/action`. With `StackRollback`, these are all the changes that the page can make. */
export type Action =
  | { readonly kind: 'scale'; readonly id: string; readonly replicas: number }
  | { readonly kind: 'restart' | 'rollback' | 'drain' | 'activate'; readonly id: string };

/** Another body of `POST api/action`. `GET api/rollback` takes the same fields, and answers with the plan. */
export interface StackRollback {
  readonly kind: 'rollback-stack';
  readonly stack: string;
  readonly to: number;
  /** The newest release that the user has seen. */
  readonly after: number;
}

export interface RollbackPlan {
  readonly lines: readonly string[];
  readonly warnings: readonly string[];
  readonly problems: readonly string[];
}

export interface ActionResult {
  readonly warnings: readonly string[];
  /** Of a stack's rollback. */
  readonly operationId?: string;
}

export interface LogLine {
  /** RFC 3339 with nine digits of the second, so that the order of the texts is the order in time. */
  readonly time: string;
  readonly serviceId: string;
  readonly taskId: string;
  readonly nodeId: string;
  /** `web.1@h2`. Absent where the cluster cannot search its logs. */
  readonly source?: string;
  readonly isError: boolean;
  readonly text: string;
}

/** Among the lines: all earlier ones were sent. */
export interface LogsCaughtUp {
  readonly isCaughtUp: true;
}

/** In any websocket: what went wrong. */
export interface Trouble {
  readonly trouble: string;
}

/** The text messages to a shell. Keys travel as binary messages. */
export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/** A browser cannot set headers of a websocket. It offers this protocol, and its session's key as a second one. */
export const SOCKET_PROTOCOL = 'skein';

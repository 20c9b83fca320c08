// Keeps the commands that skein advises on the right cluster. A context from `--context` or from a project lasts for one
// command, so a pasted `skein service promote web` would go elsewhere.
import { contextName } from '../client/host.ts';
import type { Context, Output } from '../context.ts';

/** The start of a command that asks a cluster. Those that are meant for one host are left out. */
const ADVICE =
  /(?<=^|[\s`'(])skein(?=\s+(?:doctor\b|(?:access|alert|backup|config|domain|network|node|operation|secret|service|stack|swarm|task|volume)\s+(?!(?:init|join|leave|unlock)(?![\w-]))[a-z]))/g;

export interface Advised {
  readonly context: Context;
  /** Must be called after the command. */
  finish(): void;
}

/** Messages on stderr get the flag. stdout may hold users' text and data for programs, so it stays, and a note follows. */
export function withAdvice(context: Context): Advised {
  const command = () => {
    const { endpoint } = context.api;
    const isPassing = endpoint.source === '--context' || endpoint.source === 'project';
    return isPassing ? `skein --context ${contextName(endpoint)}` : undefined;
  };
  let needsNote = false;
  const stdout = filtered(context.stdout, (text) => {
    needsNote ||= command() !== undefined && text.search(ADVICE) !== -1;
    return text;
  });
  const stderr = filtered(context.stderr, (text) => {
    const start = command();
    return start === undefined ? text : text.replace(ADVICE, () => start);
  });
  return {
    // A spread would open stdin.
    context: Object.defineProperties({} as Context, {
      ...Object.getOwnPropertyDescriptors(context),
      ...Object.getOwnPropertyDescriptors({ stdout, stderr }),
    }),
    finish() {
      if (needsNote) {
        stderr.write(`Begin the commands above with \`${command()}\`, so that they reach this cluster.\n`);
      }
    },
  };
}

function filtered(out: Output, change: (text: string) => string): Output {
  return {
    write: (chunk) => out.write(typeof chunk === 'string' ? change(chunk) : chunk),
    once: (event, listener) => out.once(event, listener),
    get isTTY() {
      return out.isTTY === true;
    },
    get columns() {
      return out.columns;
    },
    get rows() {
      return out.rows;
    },
  };
}

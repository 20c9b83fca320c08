// The errors of the proxy. Their messages become the node's status, so each says what to do on that node.
import { SkeinError } from '../../shared/errors.ts';

export function proxyMissing(): SkeinError {
  return new SkeinError(
    'unavailable',
    'proxy-missing',
    'HAProxy is not installed: run `apt-get install haproxy`, then `systemctl disable --now haproxy`, because skeind starts its own',
  );
}

export function portTaken(port: number): SkeinError {
  return new SkeinError(
    'conflict',
    'proxy-port-taken',
    `port ${port} is taken by another program: stop it (\`ss -ltnp sport = :${port}\` names it), or leave this node out by \`skein swarm update --entry-constraint\``,
  );
}

/** HAProxy refused a command or its files, or has ended. */
export function proxyFailed(what: string): SkeinError {
  return new SkeinError('unavailable', 'proxy-failed', `HAProxy ${what}`);
}

/** A command got no answer, so its effect is unknown. */
export function proxySilent(reason: string): SkeinError {
  return new SkeinError('unavailable', 'proxy-silent', `HAProxy does not answer: ${reason}`);
}

export function hasCode(error: unknown, code: `proxy-${string}`): boolean {
  return error instanceof SkeinError && error.code === code;
}

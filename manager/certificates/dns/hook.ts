// Runs the program that sets and removes TXT records. It gets the keys in its environment, and a home in memory that goes
// when it ends. What it prints reaches people only without the keys.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { stripVTControlCharacters } from 'node:util';
import { findHook } from '../../../shared/acme_hook.ts';
import { storedDnsKeys } from '../../../shared/api/acme_keys.ts';
import { withTimeLimit } from '../../../shared/async/time_limit.ts';
import type { Clock } from '../../../shared/clock.ts';
import { OrderError } from '../errors.ts';
import type { RunHook } from './api.ts';

/** Some hooks wait for a job of their provider. */
const LIMIT_SECONDS = 180;
const MAX_OUTPUT_CHARACTERS = 64 * 1024;
const MAX_QUOTED_CHARACTERS = 240;
/** Shorter values are ports and switches. */
const SHORTEST_KEY = 4;
/** A key in an encoding of the hook's own, or a token that the hook got for it. */
const LIKE_A_TOKEN = /[\w+/=%-]{20,}/g;
const HIDDEN = '***';

/** Ends the hook and removes its home, also if the manager is killed meanwhile. */
const WARDEN = `
timeout --foreground -s KILL ${LIMIT_SECONDS + 10} "$@" 2>&1
status=$?
rm -rf "$HOME"
exit $status`;

/**
 * Calls one function of a hook of acme.sh. Hooks give their keys to curl and openssl as arguments, which every user can read.
 * So `curl` here passes headers, bodies, logins and the URL through a pipe, and `_hmac` signs with Node.js.
 */
const ACME_SH = String.raw`
curl() {
  local plain=() hidden='' option value
  while [ $# -gt 0 ]; do
    case $1 in
      -H | --header | -d | --data | -u | --user) option=$1 value=$2; shift ;;
      http://* | https://*) option=--url value=$1 ;;
      *) plain+=("$1"); shift; continue ;;
    esac
    shift
    [ -z "$value" ] || hidden+="$option \"$(printf %s "$value" | sed -z 's/[\\"]/\\&/g; s/\n/\\n/g; s/\r/\\r/g')\""$'\n'
  done
  command curl "${'$'}{plain[@]}" --config <(printf %s "$hidden")
}
_node=$1 _library=$2 _hook=$3 _call=("$4" "$5" "$6")
set --
NO_TIMESTAMP=1 LE_WORKING_DIR=$HOME ACCOUNT_CONF_PATH=$HOME/account.conf DOMAIN_CONF=$HOME/domain.conf
HTTP_HEADER=$HOME/http.header ACME_OPENSSL_BIN=openssl USER_AGENT=acme.sh
. "$_library" >/dev/null
_hmac() {
  HMAC_HASH=$1 HMAC_KEY=$2 HMAC_AS_HEX=$3 "$_node" -e '
    const { HMAC_HASH, HMAC_KEY, HMAC_AS_HEX } = process.env;
    const mac = require("node:crypto").createHmac(HMAC_HASH, Buffer.from(HMAC_KEY, "hex")).update(require("node:fs").readFileSync(0)).digest();
    process.stdout.write(HMAC_AS_HEX ? mac.toString("hex") + "\n" : mac);'
}
. "$_hook"
"${'$'}{_call[@]}"`;

export interface HookHost {
  readonly clock: Clock;
  /** For messages. */
  readonly hostname: string;
  /** The hook's `PATH`. */
  readonly searchPath: string;
}

export function hookRunner({ clock, hostname, searchPath }: HookHost): RunHook {
  const failure = (problem: string) =>
    new OrderError('unavailable', `the DNS hook fails on manager ${hostname}: ${problem}`);
  return async (action, { name, value }, settings, signal) => {
    const hook = await findHook(settings.hook, searchPath);
    const keys = storedDnsKeys(settings.keys);
    if (hook.kind === 'unusable') {
      throw failure(hook.problem);
    }
    const call = action === 'present' ? 'add' : 'rm';
    const command =
      hook.kind === 'program'
        ? [hook.path, action, `${name}.`, value]
        : [
            'bash',
            '--norc',
            '-c',
            ACME_SH,
            'acme.sh',
            process.execPath,
            hook.library,
            hook.path,
            `${hook.name}_${call}`,
            name,
            value,
          ];
    const late = () => failure(`it has not ended within ${LIMIT_SECONDS} seconds`);
    const { status, output } = await withTimeLimit(
      { clock, limitMs: LIMIT_SECONDS * 1_000, signal, late },
      (limited) => run(command, { ...Object.fromEntries(keys), PATH: searchPath }, limited),
    );
    if (status !== 0) {
      throw failure(
        `it has ended with status ${status} (${quoted(output, [...keys.values()]) || 'no output'})`,
      );
    }
  };
}

async function run(command: readonly string[], env: Readonly<Record<string, string>>, signal: AbortSignal) {
  const home = await mkdtemp('/dev/shm/skein-dns-');
  const child = spawn('/bin/sh', ['-c', WARDEN, 'sh', ...command], {
    cwd: home,
    env: { ...env, HOME: home, TMPDIR: home },
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text.slice(0, MAX_OUTPUT_CHARACTERS - output.length);
  });
  // A child that the hook leaves behind would keep the pipe open.
  child.once('exit', () => killGroup(child.pid));
  try {
    const [status]: readonly unknown[] = await once(child, 'close', { signal });
    // The limit may have cut a key.
    return {
      status,
      output: output.length < MAX_OUTPUT_CHARACTERS ? output : output.slice(0, output.lastIndexOf('\n') + 1),
    };
  } catch (error) {
    killGroup(child.pid);
    child.stdout.destroy();
    signal.throwIfAborted();
    throw error;
  } finally {
    await rm(home, { recursive: true, force: true, maxRetries: 3 });
  }
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) {
      process.kill(-pid, 'SIGKILL');
    }
  } catch {
    // The group has ended.
  }
}

/** The end of the output, on one line. */
function quoted(output: string, keys: readonly string[]): string {
  const forms = keys
    .filter((key) => key.length >= SHORTEST_KEY)
    .flatMap((key) => [
      key,
      JSON.stringify(key).slice(1, -1),
      encodeURIComponent(key),
      Buffer.from(key).toString('base64').replace(/=+$/, ''),
    ])
    .sort((a, b) => b.length - a.length);
  return forms
    .reduce((text, form) => text.replaceAll(form, HIDDEN), stripVTControlCharacters(output))
    .replace(LIKE_A_TOKEN, (word) => (/^[a-z/_-]+$|^[A-Z_]+$/.test(word) ? word : HIDDEN))
    .replace(/\s+/g, ' ')
    .trim()
    .slice(-MAX_QUOTED_CHARACTERS);
}

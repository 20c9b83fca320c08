// Reads the options that buildx gives to the Dockerfile frontend.
import { isGitAddress } from '../../../shared/file_tree/git_checkout.ts';
import { parseName } from '../../../shared/image_reference.ts';
import { CLIENT_METHODS, type Received } from '../../../shared/wire/buildkit.ts';
import type { BuildRequest, ClientFolder, ContextSource, NamedContext } from '../../../worker/build/api.ts';
import { isUrl } from '../../../worker/dockerfile/copy.ts';
import { notImplemented } from '../errors.ts';
import { requireOwnPlatform, stepContainer } from '../images/json/build.ts';
import { Query } from '../request.ts';
import { IMAGE_SCHEME, imageIn, noGraphs } from './graphs.ts';
import type { Meetings } from './meetings.ts';
import { clientFolder } from './read_folder.ts';
import type { Session } from './session.ts';

/** buildx wants an address for `host-gateway` before a step has a network. It gets IPv4's dummy (RFC 7600), and gives it back. */
export const HOST_GATEWAY_MARK = '192.0.0.8';
/** An archive on the client's standard input. */
const INPUT_ADDRESS = 'http://buildkit-session';
/** POST /build has the same names for these. */
const LIMITS = ['memory', 'memswap', 'cpushares', 'cpuperiod', 'cpuquota', 'cpusetcpus', 'cpusetmems'];
/** Up to the colon. */
const SERVED = [
  ...LIMITS,
  ...'add-hosts build-arg cgroup-parent context dockerfilekey filename force-network-mode'.split(' '),
  ...'image-resolve-mode label local-sessionid no-cache platform sharedkey shm-size target ulimit'.split(' '),
  // These describe the client, or repeat what it says elsewhere.
  ...'cache-from cache-imports cmdline frontend.caps input-metadata source vcs'.split(' '),
];

type Options = Readonly<Record<string, string>>;

interface Caller {
  readonly session: Session;
  /** Targets of a bake that share a folder get it by a further session. */
  readonly sessions: Meetings<Session>;
  readonly signal: AbortSignal;
}

export function unusedOptions(options: Options): readonly string[] {
  return Object.keys(options).filter((name) => !SERVED.includes(name.replace(/:.*/s, '')));
}

export function offersOf(
  session: Session,
  signal: AbortSignal,
): Pick<BuildRequest, 'secret' | 'hasAgent' | 'authFor'> {
  return {
    secret: (id) => session.secret(id, signal),
    hasAgent: (id) => session.hasAgent(id, signal),
    authFor: (image) => session.login(parseName(image).registry, signal),
  };
}

/** @throws SkeinError `not-implemented` */
export async function readFrontend(
  request: Received<'FrontendRequest'>,
  caller: Caller,
): Promise<Omit<BuildRequest, 'outputs'>> {
  refuseUnserved(request);
  const { options } = request;
  const { context, dockerfilekey, filename, target = '' } = options;
  const uncached = options['no-cache']?.toLowerCase();
  const contexts = new Map<string, NamedContext>();
  for (const [name, source] of below('context:', options)) {
    contexts.set(name, await namedContext(source, request, caller));
  }
  const hasOwnFolder = context === undefined || dockerfilekey !== undefined;
  return {
    context: context === undefined ? await folder('context', options, caller) : remote(context, caller),
    contexts,
    dockerfile: filename || 'Dockerfile',
    ...(hasOwnFolder && { dockerfileFolder: await folder(dockerfilekey ?? 'dockerfile', options, caller) }),
    checksFrontend: true,
    buildArgs: below('build-arg:', options),
    labels: Object.fromEntries(below('label:', options)),
    target,
    isCached: (stage) => uncached === undefined || (uncached !== '' && !uncached.split(',').includes(stage)),
    pulls: options['image-resolve-mode'] === 'pull',
    container: stepContainer(containerQuery(options)),
    ...offersOf(caller.session, caller.signal),
  };
}

function refuseUnserved({ frontend, options, inputs }: Received<'FrontendRequest'>): void {
  if (frontend === '' || 'context' in inputs) {
    throw noGraphs();
  }
  // The builder checks the frontend that this argument names.
  if (frontend !== 'dockerfile.v0' && options['build-arg:BUILDKIT_SYNTAX'] === undefined) {
    throw notImplemented(`the frontend ${options['source'] ?? frontend}: skein builds only Dockerfiles`);
  }
  if (options['requestid'] !== undefined) {
    throw notImplemented(`--check and --call (${options['requestid']})`);
  }
  (options['platform'] ?? '').split(',').forEach(requireOwnPlatform);
}

function below(prefix: string, options: Options): ReadonlyMap<string, string> {
  const found = Object.entries(options).filter(([name]) => name.startsWith(prefix));
  return new Map(found.map(([name, value]) => [name.slice(prefix.length), value]));
}

async function folder(
  name: string,
  options: Options,
  { session, sessions, signal }: Caller,
): Promise<ClientFolder> {
  const shared = options[`local-sessionid:${name}`];
  return clientFolder(
    shared === undefined ? session : await sessions.wait(shared, signal),
    name,
    options[`sharedkey:localdir:${name}`],
  );
}

async function namedContext(
  source: string,
  { options, inputs }: Received<'FrontendRequest'>,
  caller: Caller,
): Promise<NamedContext> {
  const [kind, name = ''] = source.split(/:(.*)/s);
  if (source.startsWith(IMAGE_SCHEME)) {
    return { kind: 'image', name: source.slice(IMAGE_SCHEME.length) };
  }
  if (kind === 'input') {
    return { kind: 'image', name: imageIn(inputs[name]) };
  }
  return kind === 'local' ? folder(name, options, caller) : remote(source, caller);
}

function remote(address: string, caller: Caller): ContextSource {
  if (address.startsWith(`${INPUT_ADDRESS}/`)) {
    return { kind: 'archive', archive: clientInput(new URL(address), caller) };
  }
  if (!isUrl(address) && !isGitAddress(address)) {
    throw notImplemented(
      `a context of the kind ${address.split(':')[0]}: use a folder, an image or an https:// address`,
    );
  }
  return { kind: 'address', address };
}

async function* clientInput({ host, pathname }: URL, { session, signal }: Caller): AsyncGenerator<Buffer> {
  const stream = await session.open(
    CLIENT_METHODS.readInput,
    { urlhost: [host], urlpath: [pathname] },
    signal,
  );
  try {
    for (let message = await stream.next(); message !== undefined; message = await stream.next()) {
      yield message.data;
    }
  } finally {
    stream.close();
  }
}

/** The network and limits of steps, as POST /build has them. */
function containerQuery(options: Options): Query {
  const pairs = (name: string) => (options[name]?.split(',') ?? []).map((pair) => pair.split('='));
  const ulimits = pairs('ulimit').map(([Name, limits = '']) => {
    const [Soft, Hard = Soft] = limits.split(':').map(Number);
    return { Name, Soft, Hard };
  });
  return new Query({
    query: {
      ...Object.fromEntries(LIMITS.map((name) => [name, options[name]])),
      networkmode: options['force-network-mode'],
      extrahosts: pairs('add-hosts').map(
        ([host, ip]) => `${host}:${ip === HOST_GATEWAY_MARK ? 'host-gateway' : ip}`,
      ),
      shmsize: options['shm-size'],
      cgroupparent: options['cgroup-parent'],
      ulimits: JSON.stringify(ulimits),
    },
  });
}

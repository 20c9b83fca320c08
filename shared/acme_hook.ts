// Finds the hook of the DNS challenge on this host. The leader runs it, and the doctor looks for it on every manager.
import { realpath, stat } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';

const FOLDERS = {
  /** Of Debian's package. A link in `PATH` leads here too. */
  packaged: '/usr/share/acme.sh',
  /** Of acme.sh's own installer. */
  installed: '/root/.acme.sh',
  /** People unpack a newer acme.sh here when a hook has aged. So it wins over the package, and over no other before it. */
  local: '/usr/local/share/acme.sh',
  optional: '/opt/acme.sh',
};
const WRITABLE_BY_OTHERS = 0o022;
const EXECUTABLE = 0o100;

export type FoundHook =
  | { readonly kind: 'program'; readonly path: string }
  /** `name` begins the names of the hook's functions. */
  | { readonly kind: 'acme.sh'; readonly library: string; readonly path: string; readonly name: string }
  /** The problem says what to do. */
  | { readonly kind: 'unusable'; readonly problem: string };

/** That of skeind. */
export function hookSearchPath(env: NodeJS.ProcessEnv): string {
  return env['PATH'] ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
}

/**
 * @param hook an absolute path, or a name of acme.sh with or without `dns_`
 * @param searchPath as in `PATH`. An acme.sh there comes first
 */
export async function findHook(hook: string, searchPath: string, folders = FOLDERS): Promise<FoundHook> {
  if (isAbsolute(hook)) {
    const mode = (await fileAt(hook))?.mode ?? 0;
    return mode & EXECUTABLE
      ? unlessOpen({ kind: 'program', path: hook }, [hook])
      : unusable(`there is no executable file ${hook}: install it on every manager`);
  }
  const name = `dns_${hook.replace(/^dns_/, '')}`;
  const { packaged, installed, local, optional } = folders;
  let lacking: string | undefined;
  for (const folder of [...searchPath.split(':').filter(isAbsolute), packaged, installed, local, optional]) {
    const copy = await copyIn(folder, name);
    if (copy?.hasHook) {
      const newer = dirname(copy.library) === packaged ? await copyIn(local, name) : undefined;
      const { library, path } = newer?.hasHook ? newer : copy;
      return unlessOpen({ kind: 'acme.sh', library, path, name }, [library, path]);
    }
    lacking ??= copy?.path;
  }
  return unusable(
    lacking === undefined
      ? `acme.sh is missing: install its package on every manager, or unpack it into ${local}`
      : `acme.sh has no ${lacking}: check the name in --acme-dns, or unpack a newer acme.sh into ${local} on every manager`,
  );
}

/** Undefined if the folder has no acme.sh. */
async function copyIn(folder: string, name: string) {
  const library = await realpath(join(folder, 'acme.sh')).catch(() => '');
  if (!(await fileAt(library))) {
    return undefined;
  }
  const path = join(dirname(library), 'dnsapi', `${name}.sh`);
  return { library, path, hasHook: (await fileAt(path)) !== undefined };
}

/** The hook runs as root, and gets the keys. */
async function unlessOpen(hook: FoundHook, paths: readonly string[]): Promise<FoundHook> {
  for (const path of paths) {
    const { uid = 0, mode = 0 } = (await fileAt(path)) ?? {};
    if (mode & WRITABLE_BY_OTHERS || ![0, process.getuid?.()].includes(uid)) {
      return unusable(
        `other users than root can change ${path}: run \`chown root\` and \`chmod go-w\` on it`,
      );
    }
  }
  return hook;
}

async function fileAt(path: string) {
  const found = await stat(path).catch(() => undefined);
  return found?.isFile() ? found : undefined;
}

function unusable(problem: string): FoundHook {
  return { kind: 'unusable', problem };
}

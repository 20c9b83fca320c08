// Reads and writes kernel parameters of a network namespace. /proc/sys/net belongs to the namespace of the thread that opens a
// file there. So all calls are synchronous, and take about ten microseconds.
import { readFileSync, writeFileSync } from 'node:fs';
import { SkeinError, errorMessage } from '../../shared/errors.ts';
import { hasErrno } from '../../shared/system_calls/errors.ts';
import { type NamespaceRef, inNamespace } from './namespace.ts';

/** Keys are paths below /proc/sys (`net/ipv4/ip_forward`). Names with dots would be ambiguous, as interfaces may have dots. */
export type Sysctls = Readonly<Record<string, string>>;

function pathOf(key: string): string {
  if (!/^net\/[A-Za-z0-9_./:-]+$/.test(key) || key.split('/').includes('..')) {
    throw new SkeinError('invalid', 'sysctl-name', `sysctl ${key} is not one of a network namespace (net.…)`);
  }
  return `/proc/sys/${key}`;
}

/** Writes all values. @throws SkeinError `sysctl-failed` with the key and the value */
export function writeSysctls(namespace: NamespaceRef, values: Sysctls): void {
  inNamespace(namespace, () => {
    for (const [key, value] of Object.entries(values)) {
      const path = pathOf(key);
      try {
        writeFileSync(path, value);
      } catch (error) {
        throw new SkeinError('invalid', 'sysctl-failed', `sysctl ${key}=${value}: ${errorMessage(error)}`, {
          cause: error,
          data: { key },
        });
      }
    }
  });
}

/** Returns the parameters with another value than the wanted one. A parameter that the kernel lacks counts too. */
export function differingSysctls(namespace: NamespaceRef, values: Sysctls): Record<string, string> {
  return inNamespace(namespace, () => {
    const different: Record<string, string> = {};
    for (const [key, value] of Object.entries(values)) {
      const words = (text: string): string => text.trim().split(/\s+/).join(' ');
      if (words(readValue(pathOf(key))) !== words(value)) {
        different[key] = value;
      }
    }
    return different;
  });
}

/** The value as the kernel prints it. Empty if it has no such parameter. */
export function readSysctl(namespace: NamespaceRef, key: string): string {
  return inNamespace(namespace, () => readValue(pathOf(key)).trim());
}

function readValue(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) {
      return '';
    }
    throw error;
  }
}

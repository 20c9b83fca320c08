// The size of the kernel's pages of memory: 4 KiB on x86-64, and 4, 16 or 64 KiB on arm64.
import { raw } from '../../shared/system_calls/libc.ts';

export function pageBytes(): number {
  return raw.getpagesize();
}

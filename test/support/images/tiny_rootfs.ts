// For tests: a root file system with one small file, as a tar archive, for images that never run.
import { tarOfFiles } from './tar.ts';

export async function tinyRootfs(content = 'hello'): Promise<Buffer> {
  return tarOfFiles({ 'etc/motd': content });
}

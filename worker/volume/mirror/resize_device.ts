// Gives a mounted DRBD device its new size. DRBD waits for open writes under the lock that `resume-io` needs, so a link that broke
// then would hang the host until a reboot. A frozen file system has no open write.
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { DRBDSETUP, FOLDERS, type Run } from './programs.ts';

const SECTOR_BYTES = 512;

/**
 * One shell takes all steps, so the thaw needs no living skeind. Both disks are new where they have grown, so nothing is copied.
 * The device grows only when the peer has answered, and a silent link is given up within eight seconds.
 */
const SCRIPT = `
PATH=${FOLDERS.join(':')} top=$1 device=$2 size_file=$3 sectors=$4
trap '' HUP INT PIPE TERM
trap 'fsfreeze --unfreeze "$top"' EXIT
fsfreeze --freeze "$top" && ${DRBDSETUP} resize "$device" --assume-clean || exit
for _ in $(seq 80); do
  read -r size <"$size_file" && [ "$size" -ge "$sectors" ] && exit
  sleep 0.1
done
echo 'the peer has not confirmed the new size yet' >&2
exit 1`;

/** After its first failover, a new home is told to grow although its device has the size already. Nothing is frozen then. */
export async function resizeDevice(
  run: Run,
  { top, device }: { readonly top: string; readonly device: string },
  sizeBytes: number,
): Promise<void> {
  const sizeFile = `/sys/block/${basename(device)}/size`;
  const sectors = sizeBytes / SECTOR_BYTES;
  if (Number(await readFile(sizeFile, 'utf8')) < sectors) {
    await run(['sh', '-c', SCRIPT, 'skein-resize', top, device, sizeFile, sectors]);
  }
}

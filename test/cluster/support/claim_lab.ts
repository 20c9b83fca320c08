// Runs before each file that shares the machine with another (test/cluster.config.ts), and claims one of two labs for it.
// VITEST_POOL_ID cannot choose the lab: after another group of files, vitest 4.1 gives both workers the same id.
import { createServer } from 'node:net';
import { eventually } from './eventually.ts';

/** The process of the previous file may still be ending. */
const CLAIM_TIMEOUT_MS = 60_000;

const { SKEIN_LAB = 'skein', SKEIN_LAB_SUBNET = '10.99.0' } = process.env;
const first = { SKEIN_LAB, SKEIN_LAB_SUBNET };
const second = {
  // A prefix, because the names of interfaces are cut at their end. test/run.sh knows this name too.
  SKEIN_LAB: `b-${SKEIN_LAB}`,
  SKEIN_LAB_SUBNET: SKEIN_LAB_SUBNET.replace(/\d+$/, (last) => String(Number(last) + 1)),
};

/** The lock is an abstract socket, because the kernel frees that however this process ends. */
function claim(lab: typeof first): Promise<typeof first> {
  return new Promise((resolve, reject) => {
    createServer()
      .once('error', reject)
      .listen(`\0${lab.SKEIN_LAB}-lab-claim`, () => resolve(lab))
      .unref();
  });
}

const lab = await eventually('a free lab', CLAIM_TIMEOUT_MS, () => claim(first).catch(() => claim(second)));
Object.assign(process.env, lab);

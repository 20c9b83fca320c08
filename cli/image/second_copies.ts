// Waits until the images of some services are on two nodes, so that "ready" also means that any one host may die.
import { type LoneImageJson, loneImageText } from '../../shared/api/lone_images.ts';
import { ApiError } from '../client/client.ts';
import type { Context } from '../context.ts';

const POLL_MS = 100;
/** Most copies are done before anybody would read a message. */
const QUIET_MS = 1_000;
/** The leader goes on after this time, and the doctor tells if it fails. */
const WAIT_LIMIT_MS = 120_000;

/** Warns of the images that stay on one node. @param services their names */
export async function awaitSecondCopies(
  context: Pick<Context, 'api' | 'stderr' | 'now' | 'sleep' | 'interrupt'>,
  services: readonly string[],
  isQuiet: boolean,
): Promise<void> {
  const { api, stderr, interrupt } = context;
  const beganAt = context.now();
  let isInterrupted = false;
  const told = new Set<string>();
  for (;;) {
    // The services run. So an earlier release, a narrow grant or an election must not fail the command.
    const all = await api
      .get<readonly LoneImageJson[]>('/skein/images/lone')
      .catch((error: unknown) => (error instanceof ApiError ? [] : Promise.reject(error)));
    const lone = all.filter(({ Service }) => services.includes(Service));
    const coming = lone.find(({ Obstacle }) => Obstacle === '');
    const waitedMs = context.now() - beganAt;
    if (coming === undefined || waitedMs >= WAIT_LIMIT_MS || isInterrupted) {
      for (const image of lone) {
        stderr.write(
          `${loneImageText({ ...image, Obstacle: image.Obstacle || 'Its copy is on its way.' })}\n`,
        );
      }
      return;
    }
    if (!isQuiet && waitedMs >= QUIET_MS && !told.has(coming.Image)) {
      told.add(coming.Image);
      stderr.write(`Copying ${coming.Image} to a second node\n`);
    }
    await context.sleep(POLL_MS, interrupt.signal());
    isInterrupted = interrupt.signal().aborted;
  }
}

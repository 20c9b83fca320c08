// Chooses the sink of a driver that sends to a server. The driver's code is loaded when its first line is there.
import { isServerDriver } from '../../../../shared/logging/log_driver.ts';
import type { SinkDependencies } from '../drivers/api.ts';
import type { LogOrigin } from '../log_origin.ts';
import type { LogRoute } from './log_forwarder.ts';

const DRIVERS = {
  fluentd: () => import('../drivers/fluentd.ts'),
  gelf: () => import('../drivers/gelf.ts'),
  journald: () => import('../drivers/journald.ts'),
  syslog: () => import('../drivers/syslog.ts'),
} as const;
const POSITION_FILE = 'sent';

export function serverRoute(
  dependencies: SinkDependencies,
  origin: LogOrigin | undefined,
): LogRoute | undefined {
  const name = origin?.driver.name ?? '';
  return origin === undefined || !isServerDriver(name)
    ? undefined
    : {
        positionFile: POSITION_FILE,
        openSink: async () => (await DRIVERS[name]()).openSink(dependencies, origin),
      };
}

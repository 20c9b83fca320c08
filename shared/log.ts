// Structured logs (pino): one JSON line for each event, on standard error.
import { type DestinationStream, destination, pino } from 'pino';

/** The part of pino's logger that skein uses. Tests pass `silentLogger`. */
export interface Logger {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
  child(bindings: Record<string, unknown>): Logger;
  /** The fields that all its lines have. */
  bindings?(): Record<string, unknown>;
}

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'fatal'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export function createLogger(level: LogLevel, bindings: Record<string, unknown> = {}): Logger {
  return pino(
    {
      level,
      base: bindings,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
    },
    standardError(),
  );
}

/**
 * Drops a line that cannot be written, for example because the disk is full, and opens the output again for the next one.
 * pino's own destination would keep the line, and retry it for ever when the process ends.
 */
function standardError(): DestinationStream {
  const open = (): DestinationStream => {
    const opened = destination({ fd: 2, sync: false });
    opened.once('error', () => {
      opened.destroy();
      current = open();
    });
    return opened;
  };
  let current = open();
  return {
    write: (line) => {
      current.write(line);
    },
  };
}

export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silentLogger,
};

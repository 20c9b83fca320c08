// `--restart`: no, always, unless-stopped, on-failure or on-failure:3.
import { UsageError } from '../../errors.ts';

export interface RestartPolicy {
  readonly Name: string;
  readonly MaximumRetryCount: number;
}

/** The daemon checks the name. @throws UsageError */
export function parseRestartPolicy(text: string): RestartPolicy {
  const [, name, count = '0'] = /^([a-z-]+)(?::(\d{1,9}))?$/.exec(text) ?? [];
  if (name === undefined) {
    throw new UsageError(`invalid restart policy format: ${text} (write on-failure:3)`);
  }
  return { Name: name, MaximumRetryCount: Number(count) };
}

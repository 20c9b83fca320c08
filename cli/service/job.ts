// Finds the job that a command is about.
import type { Service } from '../client/types.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';

/** @param instead the command for a service that is no job */
export async function getJob({ api }: Context, ref: string, instead: string): Promise<Service> {
  const service = await api.get<Service>(`/services/${encodeURIComponent(ref)}`);
  if (service.JobStatus === undefined) {
    throw new CliError(`${ref} is not a job: use \`skein ${instead} ${ref}\``);
  }
  return service;
}

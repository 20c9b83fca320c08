// The docker command on a host of the lab, for the tests of one file.
import { afterAll } from 'vitest';
import { assert } from '../../../shared/errors.ts';
import { Docker, dockerClients } from '../../support/api/docker_client.ts';
import { type Host, socketOf } from './lab.ts';

/** Takes words with spaces between them, and the standard input. Rejects with the command's errors if it fails. */
export type DockerLine = (line: string, input?: string | Buffer) => Promise<string>;

export function useDocker(host: Host, client = dockerClients()[0]): DockerLine {
  assert(client !== undefined, 'there is no docker command: run deploy/prepare.sh --test');
  const docker = new Docker(client, socketOf(host));
  afterAll(() => docker.close());
  return (line, input) => docker.ok(line.split(' '), input);
}

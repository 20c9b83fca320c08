// The flags of skein build.
import { bytes, integer, list, listOf, text, toggle, unserved, type Values } from '../flags/flag.ts';
import { parseUlimit } from '../opts/resources.ts';

export const BUILD_FLAGS = {
  'add-host': list('Add a custom host-to-IP mapping ("host:ip")'),
  'build-arg': list('Set build-time variables'),
  'cache-from': list('Accepted for scripts written for docker. skein uses only the cache of this node'),
  'cpu-period': integer('Limit the CPU CFS (Completely Fair Scheduler) period'),
  'cpu-quota': integer('Limit the CPU CFS (Completely Fair Scheduler) quota'),
  'cpu-shares': integer('CPU shares (relative weight)', 'c'),
  'cpuset-cpus': text('CPUs in which to allow execution (0-3, 0,1)'),
  file: text('Name of the Dockerfile (default: "PATH/Dockerfile")', 'f'),
  'force-rm': toggle('Remove the containers of steps, as skein always does'),
  iidfile: text('Write the image ID to the file'),
  label: list('Set metadata for an image'),
  memory: { ...bytes('Memory limit'), short: 'm' },
  network: text('Set the networking mode for the RUN instructions during build (default "default")'),
  'no-cache': toggle('Do not use cache when building the image'),
  platform: text("Platform of the image, which must be the node's own"),
  progress: text('Type of progress output ("auto", "plain", "tty", "quiet", "rawjson") (default "auto")'),
  pull: toggle('Always attempt to pull a newer version of the image'),
  quiet: toggle('Suppress the build output and print image ID on success', 'q'),
  rm: toggle('Remove the containers of steps, as skein always does'),
  secret: list('Secret to expose to the build (format: "id=mysecret[,src=/local/secret]")'),
  'shm-size': bytes('Size of /dev/shm'),
  squash: unserved(toggle('Squash newly built layers into a single new layer')),
  ssh: list('SSH agent to expose to the build (format: "default" or "id=/path/of/socket")'),
  tag: list('Name and optionally a tag in the "name:tag" format', 't'),
  target: text('Set the target build stage to build'),
  ulimit: listOf('Ulimit options', parseUlimit, 'ulimit'),
};

export type BuildFlags = Partial<Values<typeof BUILD_FLAGS>>;

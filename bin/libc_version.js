// Ends skeind with one clear line on a C library that lacks its calls. Asking takes a while, so only a failed start does it.
'use strict';

/** It brought posix_spawn_file_actions_addchdir_np. deploy/debian/control names the same version. */
const OLDEST = '2.29';

module.exports = () => {
  const version = process.report.getReport().header.glibcVersionRuntime;
  if (version === undefined || version.localeCompare(OLDEST, 'en', { numeric: true }) < 0) {
    process.stderr.write(
      `skeind: glibc ${OLDEST} or later is needed, and this host has ${version ?? 'another C library'}\n`,
    );
    process.exit(1);
  }
};

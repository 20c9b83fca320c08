// Ends the program with one clear line on a Node.js that is too old. Every Node since 4 can read this file.
'use strict';

const OLDEST = 26;

module.exports = (program) => {
  if (Number.parseInt(process.versions.node, 10) < OLDEST) {
    process.stderr.write(
      `${program}: Node.js ${OLDEST} or later is needed, and ${process.execPath} is ${process.version}\n`,
    );
    process.exit(1);
  }
};

// Runs a bundle with the code that V8 compiled at the build (deploy/build/warm_programs.ts). Another version of Node.js
// ignores that code, and compiles the file as usual.
'use strict';

const { existsSync, readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { dirname, join } = require('node:path');
const { Script } = require('node:vm');

/** V8 checks the version of compiled code, but not its architecture. */
exports.compiledFile = (file) => `${file}.${process.arch}`;

exports.load = (file) => {
  const compiled = exports.compiledFile(file);
  // The bundle is ASCII, and Latin-1 needs no decoding.
  const script = new Script(readFileSync(file, 'latin1'), {
    filename: file,
    cachedData: existsSync(compiled) ? readFileSync(compiled) : undefined,
  });
  return { script, run: () => script.runInThisContext()(createRequire(file), dirname(file)) };
};

/** Runs the program in a folder of dist. */
exports.start = (folder) => {
  const bundle = join(__dirname, '../dist', folder, 'bundle.js');
  if (existsSync(bundle)) {
    exports.load(bundle).run();
  } else {
    // Between `git pull` and the next good build, dist is of an earlier release.
    void import(`../dist/${folder}/main.js`);
  }
};

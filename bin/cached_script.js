// Runs a bundle with the code that V8 compiled at the build (deploy/build/bundle.ts). Another version of Node.js
// ignores that code, and compiles the file as usual.
'use strict';

const { existsSync, readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { dirname } = require('node:path');
const { Script } = require('node:vm');

module.exports = (file) => {
  // V8 checks the version of such code, but not its architecture.
  const compiled = `${file}.${process.arch}`;
  const script = new Script(readFileSync(file, 'utf8'), {
    filename: file,
    cachedData: existsSync(compiled) ? readFileSync(compiled) : undefined,
  });
  script.runInThisContext()(createRequire(file), dirname(file));
};

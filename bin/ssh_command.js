// What sshd runs for the key of a grant, whatever the user asked for. It joins its standard streams to skeind.
// Arguments: skeind's socket, the grant's name and id, and the user's command. It runs for each connection, so it loads little.
'use strict';

const { connect } = require('node:net');

/** Long enough for a restart of skeind. */
const PATIENCE_MS = 15_000;
const RETRY_MS = 100;
const ORPHAN_CHECK_MS = 2_000;
/** Both commands name a socket if the address has a path. A grant has only one, so that word is ignored. docker quotes it. */
const DIAL = /^(?:docker|skein) (?:(?:'?--host[ =]|-H )\S+ )?system dial-stdio$/;

const [socketPath, name, id, asked = ''] = process.argv.slice(2);

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

function join(socket) {
  process.stdout.on('error', () => process.exit(1));
  process.stdin.pipe(socket);
  socket.pipe(process.stdout, { end: false });
  socket.once('close', () => process.stdout.write('', () => process.exit(0)));
  socket.once('end', () => socket.destroy());
  // sshd sends no signal when the user has gone, and a quiet stream would not notice it.
  const sshd = process.ppid;
  setInterval(() => process.ppid === sshd || process.exit(1), ORPHAN_CHECK_MS);
}

function dial(triesLeft) {
  const socket = connect({ path: socketPath, allowHalfOpen: true });
  let reason = 'it closed the connection';
  const retry = () =>
    triesLeft > 0
      ? setTimeout(dial, RETRY_MS, triesLeft - 1)
      : fail(`skeind does not answer on this manager (${reason}): try another one`);
  const giveUp = () => socket.destroy();
  socket.on('error', (error) => {
    reason = error.code;
  });
  socket.once('end', giveUp).once('close', retry);
  // skeind answers with one byte when its API has the connection.
  socket.once('data', () => join(socket.off('end', giveUp).off('close', retry)));
  socket.write(`${name} ${id}\n`);
}

if (!DIAL.test(asked)) {
  fail(
    `The key of ${name} opens only skein's API. Use: skein -H ssh://skein@HOST, or docker -H ssh://skein@HOST`,
  );
}
dial(PATIENCE_MS / RETRY_MS);

// Forwards unix sockets of this machine into the lab's virtual machines. Each machine has two: one for the agent inside it,
// one for its skeind. The forwarder runs in the namespace of the management network.
//
//   forwarder.js DIRECTORY SUBNET hN…      serves DIRECTORY/hN/{agent,skein}.sock; the agent of hN is SUBNET.N
import { chmodSync, rmSync } from 'node:fs';
import { type Socket, createConnection, createServer } from 'node:net';
import { AGENT_PORT, type Job } from './job.ts';

const SKEIN_SOCKET = '/run/skein/skein.sock';

const [directory = '', subnet = '', ...hosts] = process.argv.slice(2);

function serve(path: string, take: (socket: Socket) => void): void {
  rmSync(path, { force: true });
  createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    take(socket);
  }).listen(path, () => chmodSync(path, 0o600));
}

/** Connects a caller to the agent of a machine. If a job is given, the caller talks to what the job starts. */
function forward(host: string, caller: Socket, job?: Job): void {
  const agent = createConnection({ host, port: AGENT_PORT, allowHalfOpen: true });
  agent.on('error', () => caller.destroy());
  agent.on('close', () => caller.destroy());
  caller.on('close', () => agent.destroy());
  if (job !== undefined) {
    agent.write(`${JSON.stringify(job)}\n`);
  }
  caller.pipe(agent);
  agent.pipe(caller);
}

for (const host of hosts) {
  const machine = `${directory}/${host}`;
  const agent = `${subnet}.${host.slice(1)}`;
  serve(`${machine}/agent.sock`, (socket) => forward(agent, socket));
  serve(`${machine}/skein.sock`, (socket) => forward(agent, socket, { connect: SKEIN_SOCKET }));
}

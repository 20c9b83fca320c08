// What a client sends on the manager's unix socket. Broken frames must end the connection, and throw nothing.
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { FLAG, FRAME } from '../../../shared/rpc/local/frames.ts';
import { LocalConnection } from '../../../shared/rpc/local/local_connection.ts';
import {
  callHeaders,
  frame,
  number,
  openCall,
  PREFACE,
  windowSetting,
} from '../../../shared/rpc/test/raw_frames.ts';
import { check, type FuzzTarget } from '../target.ts';

/** RFC 7541, C.4: indexed fields and Huffman's code. */
const CODED_HEADERS = ['828684418cf1e3c2e5f23a6ba0ab90f4ff', '828684be5886a8eb10649cbf'];

const SEEDS = [
  [windowSetting(3), openCall(1, '/a'), frame(FRAME.data, FLAG.endStream, 1, Buffer.from('some bytes'))],
  [openCall(1, '/a'), frame(FRAME.windowUpdate, 0, 1, number(9)), frame(FRAME.reset, 0, 1, number(8))],
  [
    frame(FRAME.headers, FLAG.padded | FLAG.priority, 3, Buffer.of(2), Buffer.alloc(5 + 2)),
    frame(FRAME.continuation, FLAG.endHeaders, 3, callHeaders('/b')),
    frame(FRAME.ping, 0, 0, Buffer.alloc(8)),
  ],
  CODED_HEADERS.map((hex, at) => frame(FRAME.headers, FLAG.endHeaders, 2 * at + 1, Buffer.from(hex, 'hex'))),
];

export function localSocketTarget(): FuzzTarget {
  return {
    name: 'local-socket',
    form: 'bytes',
    seeds: () => SEEDS.map((frames) => Buffer.concat(frames)),
    async run(input) {
      const socket = new Duplex({ read: () => undefined, write: (_bytes, _encoding, done) => done() });
      let open = 0;
      const connection = new LocalConnection(socket, {
        onClosed: () => undefined,
        onCall(stream) {
          open += 1;
          stream.respond({ ':status': 200 }, { waitForTrailers: true });
          stream.on('data', (bytes) => stream.write(bytes));
          stream.on('end', () => stream.end());
          stream.on('wantTrailers', () => stream.sendTrailers({}));
          stream.on('close', () => {
            open -= 1;
          });
          stream.resume();
        },
      });
      socket.emit('data', Buffer.concat([PREFACE, input]));
      await nextTurn();
      connection.destroy();
      await nextTurn();
      check(open === 0, 'every stream closes once with its connection');
    },
  };
}

// Stands for the channel on which the leader's daemon posts work to a node. It takes one request, and answers with one line.
import { Duplex } from 'node:stream';
import { errorMessage } from '../../../shared/errors.ts';

export function nodeChannel(work: (verb: string, order: unknown) => Promise<unknown>): Duplex {
  let request = '';
  const answer = (line: object) => {
    channel.push(`HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${JSON.stringify(line)}\n`);
    channel.push(null);
  };
  const channel = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      request += chunk.toString();
      const [, verb = '', length, body = ''] =
        /\/(\w+) HTTP.*content-length: (\d+).*?\r\n\r\n(.*)/is.exec(request) ?? [];
      if (chunk.length > 0 && Buffer.byteLength(body) === Number(length)) {
        work(verb, JSON.parse(body)).then(
          (Result) => answer({ Result }),
          (error: unknown) => answer({ error: errorMessage(error) }),
        );
      }
      done();
    },
  });
  return channel;
}

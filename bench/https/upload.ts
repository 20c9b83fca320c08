// An upload by HTTP/1.1 and by HTTP/2, at a round trip of 50 ms. A relay makes the delay, because not every kernel has netem.
// It holds back no sender, so the figures show the window of HTTP/2 and not that of TCP.
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { run } from '../support/contender.ts';
import { median, table } from '../support/numbers.ts';

const ONE_WAY_MS = 25;

export interface Uploads {
  /** Of the entry node. */
  readonly address: string;
  readonly host: string;
  /** In base64. */
  readonly login: string;
  readonly directory: string;
  readonly megabytes: number;
  readonly rounds: number;
}

function forwardLate(from: Socket, to: Socket): void {
  from.on('data', (chunk) => setTimeout(() => to.write(chunk), ONE_WAY_MS));
  from.on('close', () => setTimeout(() => to.end(), ONE_WAY_MS));
  from.on('error', () => undefined);
}

export async function compareUploads({
  address,
  host,
  login,
  directory,
  megabytes,
  rounds,
}: Uploads): Promise<string> {
  const relay = createServer({ noDelay: true }, (client) => {
    const proxy = connect({ host: address, port: 443, noDelay: true });
    forwardLate(client, proxy);
    forwardLate(proxy, client);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const { port } = relay.address() as AddressInfo;
  await writeFile(`${directory}/body`, Buffer.alloc(megabytes * 1e6));
  const upload = async (flag: string) => {
    const output = await run('curl', [
      ...`-sSfk --noproxy * ${flag} --resolve ${host}:${port}:127.0.0.1 -H Expect:`.split(' '),
      '-H',
      `Authorization: Basic ${login}`,
      '--data-binary',
      `@${directory}/body`,
      '-w',
      '%{http_version} %{time_total}',
      `https://${host}:${port}/`,
    ]);
    const [version, seconds] = output.split(' ');
    return { version, ms: 1000 * Number(seconds) };
  };
  try {
    const one: number[] = [];
    const two: number[] = [];
    while (one.length < rounds) {
      one.push((await upload('--http1.1')).ms);
      const { version, ms } = await upload('--http2');
      if (version !== '2') {
        return 'No upload is measured, because HTTP/2 needs HAProxy 3.0: name one by --haproxy';
      }
      two.push(ms);
    }
    return table([
      [`${megabytes} MB at ${2 * ONE_WAY_MS} ms, median`, 'ms', 'ratio'],
      ['HTTP/1.1', median(one).toFixed(0), '1.00'],
      ['HTTP/2', median(two).toFixed(0), (median(two) / median(one)).toFixed(2)],
    ]);
  } finally {
    relay.close();
  }
}

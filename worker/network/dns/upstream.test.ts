// Which server's answer counts. resolv.conf often lists a company's own server first, with internal names, and then a
// public one that does not know them. Servers are sockets on loopback, and the test drives the clock.
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { decode, encode } from 'dns-packet';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../test/support/virtual_clock.ts';
import { homeNamespace } from '../../kernel/namespace.ts';
import { RCODE } from './answer.ts';
import { Upstream } from './upstream.ts';

const COMPANY = '127.0.0.2';
const WORLD = '127.0.0.3';
const never = () => new Promise<void>(() => undefined);
const atOnce = () => Promise.resolve();

/** Knows the names below some domains, and answers them with its own address. */
class NameServer {
  readonly asked: string[] = [];
  /** Runs before each answer. */
  waits: (name: string) => Promise<void> = atOnce;
  private readonly address: string;
  private readonly domains: readonly string[];
  private readonly socket: Socket = createSocket('udp4');

  constructor(address: string, domains: readonly string[]) {
    this.address = address;
    this.domains = domains;
  }

  /** @returns the port */
  async start(port = 0): Promise<number> {
    this.socket.on('message', async (data, from) => {
      const { id = 0, questions = [] } = decode(data);
      const name = questions[0]?.name ?? '';
      this.asked.push(name);
      await this.waits(name);
      const isKnown = this.domains.some((domain) => name.endsWith(domain));
      const answers = isKnown ? [{ type: 'A' as const, name, ttl: 5, data: this.address }] : [];
      const flags = isKnown ? RCODE.NOERROR : RCODE.NXDOMAIN;
      this.socket.send(encode({ type: 'response', id, flags, questions, answers }), from.port, from.address);
    });
    this.socket.bind(port, this.address);
    await once(this.socket, 'listening');
    return this.socket.address().port;
  }

  stop(): void {
    this.socket.close();
  }
}

describe("a company's name server before a public one", () => {
  let clock: VirtualClock;
  let company: NameServer;
  let world: NameServer;
  let upstream: Upstream;

  beforeEach(async () => {
    clock = new VirtualClock();
    company = new NameServer(COMPANY, ['.corp', '.org']);
    world = new NameServer(WORLD, ['.org']);
    const port = await company.start();
    await world.start(port);
    upstream = new Upstream({ clock }, { namespace: homeNamespace(), port });
  });

  afterEach(async () => {
    // Ends pending queries.
    await clock.advance(2_000);
    company.stop();
    world.stop();
  });

  /** The address of the server whose answer counts, or that answer's code. */
  async function ask(name: string): Promise<string> {
    const query = encode({ type: 'query', id: 7, flags: 0x100, questions: [{ type: 'A', name }] });
    const packet = decode(await upstream.ask(query, [COMPANY, WORLD], false));
    const [answer] = packet.answers ?? [];
    return answer?.type === 'A' ? answer.data : String((packet as { readonly rcode?: string }).rcode);
  }

  const hasHeard = (server: NameServer, name: string): Promise<void> =>
    expect.poll(() => server.asked).toContain(name);

  /** The servers stop answering until this is noticed. */
  async function fallSilent(...servers: readonly NameServer[]): Promise<void> {
    for (const server of servers) {
      server.waits = never;
    }
    const asking = Promise.allSettled([ask('first.org')]);
    await hasHeard(company, 'first.org');
    await clock.advance(700);
    await hasHeard(world, 'first.org');
    await clock.advance(2_000);
    await asking;
  }

  it('one lost query does not make a name unknown', async () => {
    company.waits = (name) => (name === 'lost.corp' ? never() : atOnce());
    const lost = Promise.allSettled([ask('lost.corp')]);
    await hasHeard(company, 'lost.corp');
    expect(await ask('db.corp')).toBe(COMPANY);
    await clock.advance(2_000);
    await lost;
    expect(await ask('db.corp')).toBe(COMPANY);
    expect(world.asked).not.toContain('db.corp');
  });

  it('an internal name resolves as soon as its server is back', async () => {
    await fallSilent(company);
    company.waits = atOnce;
    expect(await ask('db.corp')).toBe(COMPANY);
  });

  it('an internal name resolves although its server is slow', async () => {
    let answer = (): void => undefined;
    company.waits = () =>
      new Promise((resolve) => {
        answer = resolve;
      });
    const slow = ask('db.corp');
    await hasHeard(company, 'db.corp');
    await clock.advance(700);
    await hasHeard(world, 'db.corp');
    await clock.advance(500);
    answer();
    expect(await slow).toBe(COMPANY);
  });

  it('while the first server is down, public names resolve at once and unknown ones fail after half a second', async () => {
    await fallSilent(company);
    expect(await ask('example.org')).toBe(WORLD);
    const nothing = ask('nothing.invalid');
    await hasHeard(company, 'nothing.invalid');
    await clock.advance(500);
    expect(await nothing).toBe('NXDOMAIN');
  });

  it('after both were down, the one that is back answers', async () => {
    await fallSilent(company, world);
    world.waits = atOnce;
    const found = ask('example.org');
    await clock.advance(0);
    expect(await found).toBe(WORLD);
  });
});

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type LoggedRequest, parseRequest, requestText } from '../../../shared/api/request_line.ts';
import { readLine } from './lines.ts';

const TIME = '2027-01-02T18:00:43.038426+00:00';
const SERVER = '84n295qyclq7aaaaaaaaaaaaa_10.0.1.3:8080';

function read(text: string) {
  const found: (LoggedRequest | number)[] = [];
  readLine(`${TIME} ${text}`, {
    request: (_id, _isLogged, _time, request) => found.push(request),
    dropped: (count) => found.push(count),
  });
  return found[0];
}

function line(ending: string, server = SERVER, path = '/'): string {
  return `web|route router ${ending} 100 7 ${server} 8080 ::1 GET a.test - ${path}`;
}

it.each([
  ['sC 503', SERVER, 503, 'the connection to port 8080 timed out'],
  ['sH 504', SERVER, 504, 'the replica did not answer in time'],
  ['SC 503', `${SERVER}_https_backup`, 503, 'the connection was refused on port 8080, or TLS failed'],
  ['SD 200', SERVER, 200, 'the replica closed in the middle of its answer'],
  ['CH 400', SERVER, 499, 'the client left before the answer'],
  ['CD 101', SERVER, 101, ''],
  ['-- 503', SERVER, 503, 'the replica gave this answer'],
  ['LR 308', '<NOSRV>', 308, ''],
  ['PR 400', '<NOSRV>', 400, 'this spelling of the path could pass a login or an allow list'],
])('explains %s', (ending, server, Status, Reason) => {
  expect(read(line(ending, server))).toMatchObject({ Status, Reason });
});

it('takes a line of port 443 only if the router has none', () => {
  const ofEdge = (ending: string) =>
    read(line(ending, 'router').replace('web|route router', '-|-,-,web|route+wildcard port'));
  expect(ofEdge('SH 502')).toMatchObject({ Replica: '', Reason: 'the replica closed without an answer' });
  expect([ofEdge('CH 400'), read(line('SH -1'))]).toEqual([undefined, undefined]);
});

it('counts dropped lines, and skips those of no service', () => {
  expect(read('36 events dropped ')).toBe(36);
  expect(read('127.0.0.1:4711 [02/Jan/2027:18:00:43.038] https/1: SSL handshake failure')).toBeUndefined();
  expect(read(line('LR 404').replace('web|route', '-|-'))).toBeUndefined();
});

it('makes one printable line of any path, which gives its fields back', async () => {
  const bytes = fc.uint8Array().map((data) => `/${Buffer.from(data).toString('latin1')}`);
  const property = fc.property(bytes, (path) => {
    const request = read(line('SH 502', SERVER, path));
    const text = typeof request === 'object' ? requestText(request) : expect.fail();
    expect(text).toMatch(/^[ -~]+$/);
    expect(parseRequest(text)).toEqual(request);
  });
  await fc.assert(property, { seed: 71 });
});

// Reads the addresses of channels. An error says which form is wanted, and never repeats what was given. Pure.
import type { ChannelSpec } from '../../../../shared/model/alert.ts';
import { badChannel } from '../errors.ts';

const MAX_ADDRESS_CHARACTERS = 4_000;
const MAX_RECIPIENTS = 20;
const NTFY_TOPIC = /^[\w-]{1,64}$/;
/** Without names, quotes and comments, so that it cannot hold a second address or a header. */
const MAILBOX = /^[\w.!#$%&'*+/=?^{|}~-]{1,64}@[a-zA-Z0-9][a-zA-Z0-9.-]{0,252}$/;
const MAIL_FORM = 'smtp://USER:PASSWORD@HOST:587?from=MAILBOX&to=MAILBOX';
const SUBMISSION_PORTS = { 'smtp:': 587, 'smtps:': 465 } as const;

export interface Login {
  readonly user: string;
  readonly password: string;
}

export interface WebAddress {
  /** Without the login. */
  readonly url: URL;
  readonly login: Login | undefined;
}

export interface MailAddress {
  readonly host: string;
  readonly port: number;
  readonly tls: 'implicit' | 'starttls' | 'off';
  readonly login: Login | undefined;
  readonly from: string;
  readonly to: readonly string[];
}

/** @throws SkeinError `bad-channel` */
export function checkAddress({ type, address, rootPem }: ChannelSpec): void {
  const isClear =
    type === 'mail'
      ? readMailAddress(address).tls === 'off'
      : (type === 'ntfy' ? readNtfyAddress : readWebAddress)(address).url.protocol === 'http:';
  if (isClear && rootPem !== '') {
    throw badChannel('the address asks for no TLS, so a root certificate has no use');
  }
}

export function readWebAddress(address: string): WebAddress {
  const url = urlOf(address, ['https:', 'http:'], 'https://HOST/PATH');
  const login = loginOf(url);
  url.username = '';
  url.password = '';
  return { url, login };
}

/** ntfy takes JSON at its root, with the topic in the body. */
export function readNtfyAddress(address: string): WebAddress & { readonly topic: string } {
  const { url, login } = readWebAddress(address);
  const path = url.pathname.replace(/\/$/, '').split('/');
  const topic = path.pop() ?? '';
  if (!NTFY_TOPIC.test(topic)) {
    throw badChannel(
      'the address must end with a topic of up to 64 letters, digits, - and _: https://HOST/TOPIC',
    );
  }
  url.pathname = `${path.join('/')}/`;
  return { url, login, topic };
}

export function readMailAddress(address: string): MailAddress {
  const url = urlOf(address, Object.keys(SUBMISSION_PORTS), MAIL_FORM);
  // A plus sign is part of many mailboxes.
  const query = new URLSearchParams(url.search.replaceAll('+', '%2B'));
  const [from = '', ...moreSenders] = query.getAll('from');
  const to = query.getAll('to').flatMap((list) => list.split(','));
  const isImplicit = url.protocol === 'smtps:';
  if (url.pathname.length > 1 || [...query.keys()].some((key) => !['from', 'to', 'tls'].includes(key))) {
    throw badChannel(`the address takes only from, to and tls: ${MAIL_FORM}`);
  }
  if (moreSenders.length > 0 || to.length === 0 || ![from, ...to].every((one) => MAILBOX.test(one))) {
    throw badChannel(`the address needs one sender and a recipient, each like ops@example.com: ${MAIL_FORM}`);
  }
  if (to.length > MAX_RECIPIENTS) {
    throw badChannel(`a channel has at most ${MAX_RECIPIENTS} recipients`);
  }
  if (query.getAll('tls').some((value) => value !== 'off' || isImplicit)) {
    throw badChannel('tls can only be off, and only with smtp://');
  }
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port) || SUBMISSION_PORTS[isImplicit ? 'smtps:' : 'smtp:'],
    tls: isImplicit ? 'implicit' : query.has('tls') ? 'off' : 'starttls',
    login: loginOf(url),
    from,
    to,
  };
}

function urlOf(address: string, protocols: readonly string[], form: string): URL {
  if (address.length > MAX_ADDRESS_CHARACTERS) {
    throw badChannel(`the address has more than ${MAX_ADDRESS_CHARACTERS} characters`);
  }
  const url = !/[\s\p{Cc}#]/u.test(address) && URL.canParse(address) ? new URL(address) : undefined;
  if (url === undefined || url.hostname === '' || url.port === '0' || !protocols.includes(url.protocol)) {
    throw badChannel(
      `the address must have the form ${form}. In a password, write signs such as # / ? % and spaces as %23 %2F %3F %25 %20`,
    );
  }
  return url;
}

function loginOf({ username, password }: URL): Login | undefined {
  try {
    return username === '' && password === ''
      ? undefined
      : { user: decodeURIComponent(username), password: decodeURIComponent(password) };
  } catch {
    throw badChannel('write a % in the user or the password as %25');
  }
}

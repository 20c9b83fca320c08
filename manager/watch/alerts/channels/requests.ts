// The HTTP request that each kind of service takes, within its limits. No text of a letter becomes a header, a mention, a
// link or markup. Pure.
import { writeAlert } from '../../../../shared/doctor/alert_json.ts';
import type { ChannelKind } from '../../../../shared/model/alert.ts';
import { readNtfyAddress, readWebAddress, type WebAddress } from './address.ts';
import type { Letter } from './api.ts';
import { bodyOf, titleOf } from './words.ts';

/** ntfy makes an attachment of a message of 4,096 bytes, and refuses JSON of twice that size. */
const NTFY_BYTES = 3_500;
const NTFY_PRIORITIES = { critical: 5, warning: 4, other: 3 };
/** Of one text object. */
const SLACK_CHARACTERS = 3_000;
const DISCORD_CHARACTERS = 2_000;
const DISCORD_SUPPRESS_EMBEDS = 4;

export interface WebRequest extends WebAddress {
  /** Absent: the request is a GET. */
  readonly json?: object;
}

export function requestOf(type: Exclude<ChannelKind, 'mail'>, address: string, letter?: Letter): WebRequest {
  if (type === 'heartbeat' || letter === undefined) {
    return readWebAddress(address);
  }
  switch (type) {
    case 'ntfy':
      return ntfyRequest(address, letter);
    case 'webhook':
      return { ...readWebAddress(address), json: webhookJson(letter) };
    case 'slack':
      return { ...readWebAddress(address), json: slackJson(letter) };
    case 'discord':
      return discordRequest(address, letter);
  }
}

/** JSON, because a header cannot hold every title. */
function ntfyRequest(address: string, letter: Letter): WebRequest {
  const { topic, ...target } = readNtfyAddress(address);
  const isNews = letter.event === 'begin' || letter.event === 'worse';
  const json = {
    topic,
    title: titleOf(letter),
    message: bodyOf(letter, (text) => Buffer.byteLength(text) <= NTFY_BYTES),
    priority: NTFY_PRIORITIES[isNews ? (letter.report.isCritical ? 'critical' : 'warning') : 'other'],
  };
  return { ...target, json };
}

function webhookJson(letter: Letter): object {
  return {
    Event: letter.event,
    Time: new Date(letter.at).toISOString(),
    ClusterID: letter.clusterId,
    Serial: letter.serial,
    Missed: letter.missed,
    Text: `${titleOf(letter)}\n\n${bodyOf(letter)}`,
    Alert: writeAlert(letter.report),
  };
}

/** Slack reads `<` as the start of a mention or a link. With blocks, `text` is only for the notification. */
function slackJson(letter: Letter): object {
  const escaped = (text: string) =>
    text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const body = bodyOf(letter, (text) => escaped(text).length <= SLACK_CHARACTERS);
  return {
    text: escaped(titleOf(letter)),
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
    blocks: [titleOf(letter), body].map((text) => ({
      type: 'section',
      text: { type: 'plain_text', text: escaped(text), emoji: false },
    })),
  };
}

/** A block of code has no markup and no links. A space of no width keeps two back quotes from ending it. */
function discordRequest(address: string, letter: Letter): WebRequest {
  const target = readWebAddress(address);
  // Without this, Discord reports no error for a message that it drops.
  target.url.searchParams.set('wait', 'true');
  const block = (body: string) =>
    `\`\`\`\n${`${titleOf(letter)}\n\n${body}`.replace(/`(?=`)/g, '`\u200b')}\n\`\`\``;
  const json = {
    content: block(bodyOf(letter, (text) => block(text).length <= DISCORD_CHARACTERS)),
    allowed_mentions: { parse: [] },
    flags: DISCORD_SUPPRESS_EMBEDS,
  };
  return { ...target, json };
}

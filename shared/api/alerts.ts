// The JSON of `GET /skein/alerts`. It never holds the address of a channel. Times are in the form of RFC 3339.

/** No address has this form, so a name can be logged. */
export const CHANNEL_NAME = /^[a-zA-Z0-9][\w-]{0,62}$/;
export const CHANNEL_NAME_RULE =
  'the name of a channel has up to 63 letters, digits, - and _, and begins with a letter or digit';

export interface SubjectJson {
  readonly Kind: string;
  readonly Name: string;
}

export interface ChannelJson {
  readonly Name: string;
  readonly Type: string;
  readonly Waiting: number;
  /** Present while it fails. */
  readonly Failure?: { readonly Since: string; readonly Reason: string };
}

/** Also the body of a webhook has these fields. */
export interface AlertJson {
  readonly Number: number;
  readonly Title: string;
  readonly Severity: 'critical' | 'warning';
  readonly Subject: SubjectJson;
  readonly Since: string;
  readonly Services: readonly string[];
  readonly Findings: readonly {
    readonly Severity: 'critical' | 'warning';
    readonly Check: string;
    readonly Node: string;
    readonly Problem: string;
    readonly Commands: readonly string[];
  }[];
  readonly OmittedFindings: number;
}

export interface AlertList {
  readonly Channels: readonly ChannelJson[];
  readonly Alerts: readonly AlertJson[];
  readonly Mutes: readonly {
    readonly Subject: SubjectJson;
    readonly Until: string;
    readonly Forever?: true;
  }[];
}

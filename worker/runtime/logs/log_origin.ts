// What a log driver says about the container beside each line. It is worked out when the container is created, and kept in its
// state file. Pure.
import { SkeinError } from '../../../shared/errors.ts';
import { Fields } from '../../../shared/json_fields.ts';
import { isServerDriver, storedLogDriverMistake } from '../../../shared/logging/log_driver.ts';
import type { LogDriver } from '../../../shared/model/cluster.ts';
import { type LogSubject, logAttributes, logTag } from './log_details.ts';

const DEFAULT_TAG = '{{.ID}}';
/** Tag and command are sent with every line, so longer ones are cut. */
const MAX_TEXT_LENGTH = 4096;

export interface LogOrigin {
  readonly driver: LogDriver;
  /** 64 hexadecimal digits. */
  readonly id: string;
  readonly name: string;
  readonly imageId: string;
  readonly imageName: string;
  readonly command: string;
  /** Of the node. */
  readonly hostname: string;
  /** Epoch ms. */
  readonly createdAt: number;
  readonly tag: string;
  /** The labels and variables that the options choose. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** Undefined unless the driver sends to a server. @throws SkeinError `bad-container-spec` */
export function logOrigin(
  driver: LogDriver | undefined,
  subject: LogSubject,
  createdAt: number,
): LogOrigin | undefined {
  if (driver === undefined || !isServerDriver(driver.name) || storedLogDriverMistake(driver) !== undefined) {
    return undefined;
  }
  const { tag: data } = subject;
  return {
    driver,
    id: data.FullID,
    name: data.Name,
    imageId: data.ImageFullID,
    imageName: data.ImageName,
    command: data.Command.slice(0, MAX_TEXT_LENGTH),
    hostname: data.Hostname,
    createdAt,
    tag: logTag(driver.options['tag'] || DEFAULT_TAG, driver.options, subject).slice(0, MAX_TEXT_LENGTH),
    attributes: logAttributes(driver.options, subject),
  };
}

/** Reads these two fields of a state file. Releases before 1.0.0 wrote neither. */
export function readLogFields(state: unknown): {
  readonly logDriver?: LogDriver;
  readonly logOrigin?: LogOrigin;
} {
  try {
    const json = new Fields(state, 'state');
    const [driver, origin] = [json.object('logDriver'), json.object('logOrigin')];
    return {
      ...(driver && { logDriver: readDriver(driver) }),
      ...(origin && { logOrigin: readOrigin(origin) }),
    };
  } catch (error) {
    if (error instanceof SkeinError) {
      return {};
    }
    throw error;
  }
}

function readDriver(json: Fields): LogDriver {
  return { name: json.string('name'), options: json.stringMap('options') };
}

function readOrigin(json: Fields): LogOrigin {
  return {
    driver: readDriver(json.section('driver')),
    id: json.string('id'),
    name: json.string('name'),
    imageId: json.string('imageId'),
    imageName: json.string('imageName'),
    command: json.string('command'),
    hostname: json.string('hostname'),
    createdAt: json.float('createdAt'),
    tag: json.string('tag'),
    attributes: json.stringMap('attributes'),
  };
}

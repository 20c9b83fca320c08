// The leader's calls to the nodes of mirrors, with the checks of what their strings and numbers may be.
import { isId } from '../../ids.ts';
import type { Fields } from '../../json_fields.ts';
import { MAX_MIRRORS, MIRROR_SIZE } from '../../model/volumes/mirror.ts';
import {
  DISK_MODES,
  DISK_ROLES,
  DISK_STATES,
  type DiskOrder,
  type DiskPlace,
  LINK_STATES,
  type MirrorHost,
  type NodeDisks,
} from '../../protocol/mirrors.ts';
import { malformed } from '../fields.ts';
import type { MirrorStepsDefinition } from '../generated/skein/v1/MirrorSteps.ts';
import { type JsonMethods, jsonService } from '../json_service.ts';

/** A group has at most 50 volumes, and a name 255 characters. */
const MAX_NAMES_LENGTH = 64 * 256;
const MAX_PROBLEM_LENGTH = 500;
/** Of each list about a host. The list of the cluster's data must fit into one message. */
const MAX_LISTED = 8;
/** Of the volumes of a disk that was set aside. */
const MAX_NAMED = 4;

export type MirrorMethods = JsonMethods<MirrorStepsDefinition>;

export const MIRROR_STEPS_PATH = '/skein/mirrors/steps';
export const mirrorSteps = jsonService<MirrorMethods>('MirrorSteps');

export function readOrders(json: Fields): readonly DiskOrder[] {
  return mirrorSteps.readRequest('sync', json).orders.map((order) => ({
    ...order,
    ...checkedPlace(order),
    files: oneOf(['keep', 'set-aside', 'delete'] as const, order.files, 'files'),
  }));
}

export function readDisks(json: Fields): NodeDisks {
  const { disks, freeBytes, host } = mirrorSteps.readAnswer('sync', json);
  return {
    freeBytes,
    ...(host && { host: limitedHost(host) }),
    disks: disks.slice(0, MAX_MIRRORS).map((report) => ({
      ...report,
      ...checkedPlace(report),
      disk: oneOf(DISK_STATES, report.disk, 'disk'),
      peerDisk: oneOf(DISK_STATES, report.peerDisk, 'peerDisk'),
      link: oneOf(LINK_STATES, report.link, 'link'),
      problem: report.problem.slice(0, MAX_PROBLEM_LENGTH),
    })),
  };
}

function limitedHost({ bans, kernelWithoutDrbd, setAside }: MirrorHost): MirrorHost {
  const cut = (text: string) => text.slice(0, MAX_PROBLEM_LENGTH);
  const largest = setAside.toSorted((a, b) => b.bytes - a.bytes).slice(0, MAX_LISTED);
  return {
    bans: bans.slice(0, MAX_LISTED).map(({ module, file }) => ({ module: cut(module), file: cut(file) })),
    kernelWithoutDrbd: cut(kernelWithoutDrbd),
    setAside: largest.map(({ path, names, bytes }) => ({
      path: cut(path),
      names: names.slice(0, MAX_NAMED).map(cut),
      bytes,
    })),
  };
}

function checkedPlace(
  place: Omit<DiskPlace, 'role' | 'mode'> & Record<'role' | 'mode', string> & { readonly sizeBytes: number },
): Pick<DiskPlace, 'role' | 'mode'> {
  const { id, number, names, sizeBytes } = place;
  const isTooLarge = sizeBytes > MIRROR_SIZE.mostBytes || names.join().length > MAX_NAMES_LENGTH;
  if (!isId(id) || number >= MAX_MIRRORS || isTooLarge) {
    throw malformed('Disk', 'has an id, a number, a size or names that no mirror can have');
  }
  return { role: oneOf(DISK_ROLES, place.role, 'role'), mode: oneOf(DISK_MODES, place.mode, 'mode') };
}

function oneOf<Word extends string>(words: readonly Word[], text: string, field: string): Word {
  const word = words.find((one) => one === text);
  if (word === undefined) {
    throw malformed(`Disk.${field}`, `is none of ${words.join(', ')}`);
  }
  return word;
}

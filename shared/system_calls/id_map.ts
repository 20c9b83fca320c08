// Which users and groups of the host stand for those of a user namespace. Pure.

/** The namespace's ids from 0 to `count - 1` are the host's from `uid` and `gid` on. */
export interface IdMap {
  readonly uid: number;
  readonly gid: number;
  readonly count: number;
}

interface Ids {
  readonly uid: number;
  readonly gid: number;
}

/** Images use ids up to nobody's, 65534. The host's own accounts lie below this number too. */
export const USUAL_IDS = 65_536;
/** As the kernel shows an id that has no place in a namespace. */
const NOBODY = 65_534;

/** An id beyond the map becomes nobody, because it would be another user of the host. */
export function idsOnHost(map: IdMap, { uid, gid }: Ids): Ids {
  return { uid: map.uid + within(map, uid), gid: map.gid + within(map, gid) };
}

export function idsInside(map: IdMap, { uid, gid }: Ids): Ids {
  return { uid: within(map, uid - map.uid), gid: within(map, gid - map.gid) };
}

function within({ count }: IdMap, id: number): number {
  return id >= 0 && id < count ? id : NOBODY;
}

// The calls that make, change, end and list mirrors, and that promote a copy by hand. `manager/data/mirrors` does the work.
import { SkeinError } from '../../../shared/errors.ts';
import { MIRROR_LABEL, type Mirror } from '../../../shared/model/volumes/mirror.ts';
import { MIRROR_SIZE_RULE, parseMirrorSize } from '../../../shared/api/mirror_size.ts';
import { dataText } from '../../../shared/model/volumes/volume.ts';
import type {
  ListedMirror,
  MirrorAnswer,
  MirrorRequest,
  PromoteRequest,
} from '../../../shared/protocol/mirrors.ts';
import type { CallContext } from '../../../shared/protocol/peer.ts';
import { shellWord } from '../../../shared/text.ts';
import { cargoOf } from '../../data/move_plan/move_plan.ts';
import { type HomeSources, siteOf } from '../../data/homes/whereabouts.ts';
import { beginEnd, beginMirror } from '../../data/mirrors/begin.ts';
import { serves } from '../../data/mirrors/decide.ts';
import { labelledBytes } from '../../data/mirrors/labels.ts';
import type { MirrorWriter } from '../../data/mirrors/next_record.ts';
import { listMirrors } from '../../data/mirrors/overview.ts';
import { choosePromotion, promote, promotionQuestion } from '../../data/mirrors/promote.ts';
import { ended, mirrorOf, putMirror } from '../../data/homes/mirror_records.ts';
import type { ReadView } from '../../store/api.ts';
import type { VolumePlaces } from '../../store/volume_places.ts';
import type { CallRunner } from '../call_runner.ts';
import { invalid, precondition } from '../errors.ts';
import { resolve } from '../reference.ts';
import { homeOf } from './data_moves.ts';

export class MirrorCalls {
  private readonly calls: CallRunner;
  private readonly places: VolumePlaces;

  constructor(calls: CallRunner, places: VolumePlaces) {
    this.calls = calls;
    this.places = places;
  }

  list(context: CallContext): Promise<readonly ListedMirror[]> {
    return this.calls.read(context, (view) => listMirrors({ view, places: this.places }));
  }

  change(request: MirrorRequest, context: CallContext): Promise<MirrorAnswer> {
    const { name, sizeBytes, isEnd, isForced } = request;
    if (sizeBytes !== 0 && parseMirrorSize(String(sizeBytes)) !== sizeBytes) {
      throw invalid(`invalid size of a mirror: ${MIRROR_SIZE_RULE}`);
    }
    if (isEnd ? sizeBytes !== 0 || request.node !== '' : isForced) {
      throw invalid('--off takes no size and no node, and only --off takes --force');
    }
    return this.calls.write(context, (tx) => {
      this.calls.wardenOf(context, tx)?.requireVolume(name);
      const on = { tx, places: this.places, random: this.calls.random };
      if (isForced) {
        return abandon(on, idleMirrorOf({ view: tx, places: this.places }, name));
      }
      const home = homeOf(tx, name, request.from);
      const node = request.node === '' ? undefined : siteOf(tx, resolve(tx, 'node', request.node).id);
      const begun = isEnd
        ? end(on, mirrorOf(tx, name, home.nodeId) ?? notMirrored(name), request.author)
        : beginMirror(on, { name, home, sizeBytes, node, isLabelled: false, author: request.author });
      if (typeof begun === 'string') {
        const verb = isEnd ? 'leave' : mirrorOf(tx, name, home.nodeId) ? 'change' : undefined;
        throw precondition(
          `${dataText(name)} cannot ${verb ? `${verb} its mirror` : 'be mirrored'}, because ${begun}`,
        );
      }
      return { operationId: begun.id, notes: [] };
    });
  }

  promote({ name, node, dryRun }: PromoteRequest, context: CallContext): Promise<MirrorAnswer> {
    const choose = (view: ReadView) => {
      this.calls.wardenOf(context, view)?.requireVolume(name);
      const sources = { view, places: this.places };
      const nodeId = node === '' ? undefined : resolve(view, 'node', node).id;
      const promotion = choosePromotion(sources, idleMirrorOf(sources, name), nodeId);
      if (typeof promotion === 'string') {
        throw precondition(`${dataText(name)} cannot be promoted, because ${promotion}`);
      }
      return promotion;
    };
    if (dryRun) {
      return this.calls.read(context, (view) => ({
        operationId: '',
        notes: promotionQuestion(choose(view)),
      }));
    }
    return this.calls.write(context, (tx) => ({
      operationId: '',
      notes: promote({ tx, places: this.places }, choose(tx)),
    }));
  }
}

function end(on: MirrorWriter, record: Mirror, author: string): ReturnType<typeof beginEnd> {
  return labelledBytes(cargoOf(on.tx, record.names, record.home.nodeId)) > 0
    ? `a service asks for it: remove the label ${MIRROR_LABEL} first. A deploy without it ends the mirror too`
    : beginEnd(on, record, author);
}

function abandon({ tx }: MirrorWriter, record: Mirror): MirrorAnswer {
  putMirror(tx, ended(tx, record, true));
  const note = `The mirror of ${record.names.join(', ')} has ended. Each of its nodes sets its files aside in the folder mirrors of skein's root.`;
  return { operationId: '', notes: [note] };
}

/** The mirror of this volume that takes no writes. */
function idleMirrorOf({ view, places }: HomeSources, name: string): Mirror {
  const records = view.byName('mirror', name);
  const idle = records.find(
    ({ id, home, state }) => state === 'unknown' || !serves(places.mirrors.disk(home.nodeId, id)),
  );
  const [serving] = records;
  if (idle === undefined && serving !== undefined) {
    const word = shellWord(name);
    throw precondition(
      `${serving.home.hostname} serves ${dataText(name)}: swap the roles with \`skein volume move ${word} ${shellWord(serving.mirror?.hostname ?? 'NODE')}\`, or end the mirror with \`skein volume mirror --off ${word}\``,
    );
  }
  return idle ?? notMirrored(name);
}

function notMirrored(name: string): never {
  const message = `${dataText(name)} has no mirror: see \`skein volume ls --cluster\``;
  throw new SkeinError('not-found', 'volume-not-found', message);
}

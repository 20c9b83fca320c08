import { describe, expect, it } from 'vitest';
import type { NetworkView } from '../../../shared/model/networks/view.ts';
import { vtepMac } from '../desired/addressing.ts';
import { serviceOf, type TestTask, viewOf } from '../test/views.ts';
import {
  MISSES_OF_THE_DEAD,
  type Outcome,
  QUESTIONS_PER_ROUND,
  type Question,
  RollCall,
} from './roll_call.ts';

const SELF = { nodeId: 'h1', overlayIndex: 1 };
const GATEWAY = '10.5.0.1';

function addressOf(number: number): string {
  return `10.5.${1 + (number >> 8)}.${number & 0xff}`;
}

/** Task `tN` runs on the N-th of these hosts. */
function viewWith(hosts: readonly number[], more: Partial<NetworkView> = {}): NetworkView {
  const tasks = hosts.map((host, at): TestTask => ({ id: `t${at + 1}`, host, address: addressOf(at + 1) }));
  const nodes = [...new Set(hosts)].map((index) => ({ name: `h${index}`, index, address: '192.0.2.1' }));
  return viewOf(nodes, 'net', '10.5.0.0/16', [serviceOf('web', '10.5.0.2', tasks)], more);
}

class Scene {
  readonly rounds: (readonly Question[])[] = [];
  private readonly roll: RollCall;
  private readonly view: NetworkView;

  constructor(view: NetworkView) {
    this.view = view;
    this.roll = new RollCall([view], SELF);
  }

  async run(count: number, isSilent: (question: Question) => boolean, instead: Outcome = 'silent') {
    for (let round = 0; round < count; round += 1) {
      await this.roll.round(async (questions) => {
        this.rounds.push(questions);
        return questions.map((question) => (isSilent(question) ? instead : 'answered'));
      });
    }
  }

  skipped(isHere = true): readonly string[] {
    return this.roll.skipped(this.view, () => isHere);
  }
}

const ofHost = (index: number) => (question: Question) => question.mac === vtepMac(index);
const ofTask = (number: number) => (question: Question) => question.address === addressOf(number);
const nobody = () => false;

describe('the roll call', () => {
  it('skips all replicas of a silent host, and takes them back at its first answer', async () => {
    const scene = new Scene(viewWith([1, 2, 2, 3]));
    await scene.run(MISSES_OF_THE_DEAD + 2, ofHost(2));
    expect(scene.skipped()).toEqual(['t2', 't3']);
    expect(scene.rounds.at(-1)?.filter(ofHost(2))).toMatchObject([{ address: GATEWAY }]);
    await scene.run(1, nobody);
    expect(scene.skipped()).toEqual([]);
  });

  it('skips a dead replica on a living host, and takes it back at its first answer', async () => {
    const scene = new Scene(viewWith([1, 2, 2]));
    await scene.run(MISSES_OF_THE_DEAD, ofTask(3));
    expect(scene.skipped()).toEqual(['t3']);
    await scene.run(1, nobody);
    expect(scene.skipped()).toEqual([]);
  });

  it('skips a replica of this node that has lost its interface, without a question', async () => {
    const scene = new Scene(viewWith([1, 2]));
    await scene.run(1, nobody);
    expect(scene.skipped(false)).toEqual(['t1']);
    expect(scene.rounds.flat().filter(ofHost(1))).toEqual([]);
  });

  it('forgives lost packets, and questions that were not sent', async () => {
    const scene = new Scene(viewWith([1, 2]));
    await scene.run(MISSES_OF_THE_DEAD - 1, ofHost(2));
    await scene.run(1, nobody);
    await scene.run(MISSES_OF_THE_DEAD - 1, ofHost(2));
    await scene.run(MISSES_OF_THE_DEAD, ofHost(2), 'unasked');
    expect(scene.skipped()).toEqual([]);
  });

  it('skips no replica of a service if all look dead', async () => {
    const scene = new Scene(viewWith([1, 2, 3]));
    await scene.run(MISSES_OF_THE_DEAD, () => true);
    expect(scene.skipped()).toEqual(['t2', 't3']);
    expect(scene.skipped(false)).toEqual([]);
  });

  it.each([
    ['a single replica', viewWith([2])],
    ['a service that is on the ingress network only for the proxy', viewWith([2, 3], { ingress: true })],
  ])('asks nothing about %s', async (_, view) => {
    const scene = new Scene(view);
    await scene.run(1, nobody);
    expect(scene.rounds).toEqual([[]]);
  });

  it('asks 1,000 hosts and 10,000 replicas in turns, and the doubted ones first', async () => {
    const scene = new Scene(viewWith(Array.from({ length: 10_000 }, (_, at) => 2 + (at % 1_000))));
    const isDead = (question: Question) => ofHost(9)(question) || ofTask(1)(question);
    await scene.run(Math.ceil(1_000 / QUESTIONS_PER_ROUND) + MISSES_OF_THE_DEAD, isDead);
    expect(scene.skipped()).toHaveLength(10);
    await scene.run(Math.ceil(9_000 / QUESTIONS_PER_ROUND), isDead);
    expect(scene.skipped()).toHaveLength(11);
    expect(Math.max(...scene.rounds.map(({ length }) => length))).toBe(2 * QUESTIONS_PER_ROUND);
  });
});

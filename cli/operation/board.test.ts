import { expect, it } from 'vitest';
import type { OperationPart } from '../../shared/api/operations.ts';
import type { Output } from '../context.ts';
import { Board } from './board.ts';

const CLEAR = '\r\u001b[0J';
const part = (Name: string, State: OperationPart['State'], Text = 'text') => ({ Name, State, Text });

function terminal(term = 'xterm') {
  const written: string[] = [];
  const out: Output = {
    isTTY: true,
    columns: 21,
    rows: 4,
    write: (chunk) => written.push(Buffer.from(chunk).toString()) > 0,
    once: () => undefined,
  };
  return { out, written, board: new Board(out, term) };
}

it('redraws in place when a part has changed, and cuts each line to the screen', () => {
  const { board, written } = terminal();
  board.show([part('web', 'busy')]);
  board.show([part('web', 'busy')]);
  board.show([part('web', 'done', 'a\u001blong text')]);
  expect(written).toEqual([`${CLEAR}...     web  text\n`, `\u001b[1A${CLEAR}ok      web  a long~\n`]);
});

it('shows the urgent parts if the screen is too low for all', () => {
  const { board, written } = terminal();
  board.show([part('a', 'done'), part('b', 'busy'), part('c', 'failed')]);
  expect(written).toEqual([`${CLEAR}failed  c  text\n...     b  text\nand 1 more\n`]);
});

it('puts a line that stays above the parts', () => {
  const { board, out, written } = terminal();
  board.show([part('a', 'busy')]);
  board.tell(out, 'note');
  expect(written.slice(1)).toEqual([`\u001b[1A${CLEAR}`, 'note\n', `${CLEAR}...     a  text\n`]);
});

it('prints only the changed parts on a dumb terminal', () => {
  const { board, written } = terminal('dumb');
  board.show([part('a', 'busy'), part('b', 'busy')]);
  board.show([part('a', 'busy'), part('b', 'done')]);
  expect(written).toEqual(['...     a  text\n', '...     b  text\n', 'ok      b  text\n']);
});

// Says in one line how an operation has ended. Pure.
import type { OperationJson } from '../../shared/api/operations.ts';
import { printable } from '../format/cells.ts';

export function isOpen({ State }: OperationJson): boolean {
  return State === 'waiting' || State === 'running';
}

export function resultText({ Kind, Subject, State, CancelledBy, Error: reason }: OperationJson): string {
  const title = printable(`${Kind} ${Subject}`.trim());
  if (State === 'cancelled') {
    // The cluster itself cancels an operation that must give way.
    return printable(
      CancelledBy === '' ? `${title}: cancelled: ${reason}` : `${title}: cancelled by ${CancelledBy}`,
    );
  }
  return State === 'failed'
    ? `${title}: failed: ${reason.split('\n').map(printable).join('\n')}`
    : `${title}: ${State}`;
}

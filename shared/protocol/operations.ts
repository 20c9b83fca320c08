// Operations as the control API shows them. A view holds no spec and no password.
import type { OperationBase, OperationKind, PartProgress } from '../model/operation.ts';

export interface OperationView extends Omit<OperationBase, 'turn' | 'failures' | 'untidy'> {
  readonly kind: OperationKind;
  readonly phase: string;
  /** The id of the operation whose end it waits for, or empty. */
  readonly waitsFor: string;
  readonly parts: readonly PartProgress[];
  /** It differs whenever another field does. */
  readonly revision: string;
}

export interface GetOperationRequest {
  readonly ref: string;
  /** The answer waits a few seconds while the operation still has this revision. Empty: it comes at once. */
  readonly after: string;
}

export interface CancelOperationRequest {
  readonly ref: string;
  readonly author: string;
}

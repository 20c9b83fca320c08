// Says what to do after a deploy or a rollback that has not become ready. Pure.

export interface Setback {
  readonly stack: string;
  /** The time limit came while a service was still on its way. */
  readonly isLate: boolean;
  /** Each changed service has returned to its last spec. */
  readonly isUndone: boolean;
  /** The release that a rollback aims at. Without its number, the next rollback would undo this one. */
  readonly rollbackTo: number | undefined;
  readonly canGoBack: boolean;
  /** The stack had no service before, and no release that worked. */
  readonly isFirst?: boolean;
}

/** `stack rm` cancels a rollout too. */
export function adviceAfterCancel({ stack, canGoBack }: Pick<Setback, 'stack' | 'canGoBack'>): string {
  const back = canGoBack ? `, or go back with \`skein stack rollback ${stack}\`` : '';
  return `Its changes so far stay. Unless the stack was removed, deploy again${back}.`;
}

/** Waiting comes first, because a change cuts a first import short. */
export function adviceAfter({
  stack,
  isLate,
  isUndone,
  rollbackTo,
  canGoBack,
  isFirst,
}: Setback): readonly string[] {
  const back = canGoBack ? `, or go back with \`skein stack rollback ${stack}\`` : '';
  if (!isLate && isFirst) {
    const state = isUndone ? 'Its services were removed again. ' : '';
    return [
      `${state}\`skein stack logs ${stack}\` shows why it failed. Mend it and deploy again, or run \`skein stack rm ${stack}\`.`,
    ];
  }
  if (!isLate) {
    return [
      isUndone ? 'The services run as before. Mend it and deploy again.' : `Mend it and deploy again${back}.`,
    ];
  }
  const again =
    rollbackTo === undefined
      ? 'deploy the same files again'
      : `run \`skein stack rollback --to ${rollbackTo} ${stack}\``;
  return [
    `The time limit has stopped no task. To wait longer, ${again}.`,
    'A change or a rollback stops the tasks, also in the middle of an import.',
    `If something is broken, mend it and deploy again${back}.`,
  ];
}

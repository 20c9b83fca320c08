// The kinds of histories that a search can run.
import { mirrorHistory } from '../mirrors/history.ts';
import { operate } from '../operator/history.ts';
import { simulate } from '../simulation.ts';

export const HISTORIES = { cluster: simulate, operator: operate, mirrors: mirrorHistory };

export type HistoryKind = keyof typeof HISTORIES;

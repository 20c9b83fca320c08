// The steps of a move, which the leader asks of its two nodes.
import type { MoveStepsDefinition } from '../generated/skein/v1/MoveSteps.ts';
import { type JsonMethods, jsonService } from '../json_service.ts';

export type MoveMethods = JsonMethods<MoveStepsDefinition>;

export const moveSteps = jsonService<MoveMethods>('MoveSteps');

// Shows that the checks can fail: each defect is found, by the right rule.
import { describe } from 'vitest';
import { HOME_MUTANTS } from './homes.ts';
import { ROLE_MUTANTS } from './roles.ts';
import { everyOneIsSeen } from './seen.ts';
import { STORE_MUTANTS } from './store.ts';
import { TASK_MUTANTS } from './tasks.ts';

describe('a broken store is seen', () => everyOneIsSeen(STORE_MUTANTS));
describe('broken tasks are seen', () => everyOneIsSeen(TASK_MUTANTS));
describe('lost data is seen', () => everyOneIsSeen(HOME_MUTANTS));
describe('a node that does not take up its role is seen', () => everyOneIsSeen(ROLE_MUTANTS));

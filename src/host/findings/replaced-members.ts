/** Ends the findings about a member once that member has been replaced or removed. */

import { calledOff } from '../../node/health/standing-alarm.js';
import { knownMembers } from '../../node/membership/reconciler.js';
import type { NodeCore } from '../../node/node.js';
import type { FindingBoard } from './board.js';

const CHECK_MS = 2_000;
const MEMBER_CODES = ['MEMBER_SUSPECT', 'MEMBER_CONTRADICTS'];
/** A node that is behind may not know a new member yet, and would take it for a removed one. */
const BEHIND = ['NO_QUORUM', 'CATCHING_UP', 'SHUTTING_DOWN', 'LOG_SUSPECT'];

export function endFindingsOfReplacedMembers(core: NodeCore, board: FindingBoard): void {
  const findings = MEMBER_CODES.flatMap((code) => board.standing(code));
  if (findings.length === 0 || core.impairments().some((reason) => BEHIND.includes(reason))) return;
  const members: readonly string[] = knownMembers(core.authority.membership()).map(({ id }) => id);
  for (const { code, about } of findings) if (!members.includes(about)) board.notify(calledOff(code, about));
}

export function watchReplacedMembers(core: NodeCore, board: FindingBoard): { close(): void } {
  const timer = setInterval(() => endFindingsOfReplacedMembers(core, board), CHECK_MS);
  return { close: () => clearInterval(timer) };
}

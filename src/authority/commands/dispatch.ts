/** Routes each kind of command to the function that applies it. */

import { applyConfirm, applyIssue, applyMeasure, applyVoid } from '../audits/apply.js';
import { backupMade } from '../members/backups.js';
import { acknowledgeStop, closeSession, openSession } from '../audits/sessions.js';
import type { Command } from './commands.js';
import { applyDenied } from './denials.js';
import { renewDoubtRoot } from '../doubts.js';
import { leapCheck } from '../leap.js';
import { attestMembership } from '../members/member-changes.js';
import { knownMember } from '../members/members.js';
import {
  clockAnomaly,
  clockComparison,
  clockTransition,
  diverged,
  forkEvidence,
  labAppend,
  logRead,
  nodeReport,
  nodeStarted,
  nodeStopping,
} from '../members/nodes.js';
import { applyRecovery } from '../members/recoveries.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { applyReport, applyReportDerived } from '../subscribers/reports.js';
import { applySigned } from '../approval/signed-orders.js';
import { acknowledgeNotice, noticesSent } from '../subscribers/subscribers.js';
import { keyDestroyed } from '../members/revoked-keys.js';
import type { Turn } from '../apply-context.js';

export const isMember = ({ state, node }: Turn): boolean => knownMember(state, node) !== undefined;

export function dispatch(turn: Turn, command: Command): CommandOutcome {
  if (!isMember(turn)) return refuse('NODE_UNKNOWN');
  switch (command.kind) {
    case 'signed':
      return applySigned(turn, command);
    case 'measure':
      return applyMeasure(turn, command);
    case 'confirm':
      return applyConfirm(turn, command);
    case 'issue':
      return applyIssue(turn, command);
    case 'void':
      return applyVoid(turn, command);
    case 'sessionOpen':
      return openSession(turn, command);
    case 'sessionClose':
      return closeSession(turn, command);
    case 'stopAcknowledged':
      return acknowledgeStop(turn, command);
    case 'clockTransition':
      return clockTransition(turn, command);
    case 'clockComparison':
      return clockComparison(turn, command);
    case 'clockAnomaly':
      return clockAnomaly(turn, command);
    case 'leapCheck':
      return leapCheck(turn, command);
    case 'accessDenied':
      return applyDenied(turn, command);
    case 'nodeStarted':
      return nodeStarted(turn, command);
    case 'logRead':
      return logRead(turn, command);
    case 'nodeStopping':
      return nodeStopping(turn, command);
    case 'nodeReport':
      return nodeReport(turn, command);
    case 'backupMade':
      return backupMade(turn, command);
    case 'keyDestroyed':
      return keyDestroyed(turn, command);
    case 'diverged':
      return diverged(turn, command);
    case 'forkEvidence':
      return forkEvidence(turn, command);
    case 'recovery':
      return applyRecovery(turn, command);
    case 'noticesSent':
      return noticesSent(turn, command);
    case 'noticeAcknowledged':
      return acknowledgeNotice(turn, command);
    case 'report':
      return applyReport(turn, command);
    case 'reportDerived':
      return applyReportDerived(turn, command);
    case 'membershipAttested':
      return attestMembership(turn, command);
    case 'doubtRoot':
      return renewDoubtRoot(turn);
    case 'checkpoint':
    case 'stateDigest': // the state was taken before: see authority.ts
      return accept(null);
    case 'labAppend':
      return labAppend(turn, command);
  }
}

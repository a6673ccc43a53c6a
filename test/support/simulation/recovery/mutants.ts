/** Lists planted bugs by which a recovery would lift a restriction, such as a stop. Each names the invariant that must find the bug. */
import type { Mutant } from '../mutants.js';

export interface RecoveryMutant extends Mutant {
  readonly invariant: string;
}

const mutant = (
  id: string,
  invariant: string,
  bug: string,
  file: string,
  find: string,
  replace: string,
): RecoveryMutant => ({
  id,
  invariant,
  bug,
  world: 'recoveries',
  alterations: [{ file: `src/${file}.js`, find, replace }],
});

export const recoveryMutants: readonly RecoveryMutant[] = [
  mutant(
    'B1',
    'HeldUntilReleased',
    'apply holds no device',
    'state-machine/members/recoveries',
    'holdAll(context, recovery);',
    '',
  ),
  mutant(
    'B2',
    'HeldUntilReleased',
    'before version 7 nodes hold no device',
    'node/core/recovery/holds',
    'return scan === null ? device.held === true : this.#isUnsigned(device, scan);',
    'return device.held === true;',
  ),
  mutant(
    'B3',
    'StopEndsByRelease',
    'a stop whose record is lost counts as released',
    'node/core/recovery/gate',
    'lost && notOnRecord(lost)',
    'null',
  ),
  mutant(
    'B4',
    'WaitingOrdersEnd',
    'apply lets orders go on waiting',
    'state-machine/members/recoveries',
    "endAllWaiting(context, 'RECOVERY');",
    '',
  ),
  mutant(
    'B5',
    'WaitingOrdersEnd',
    'before version 7 nodes pass on the approval of an old order',
    'node/core/node',
    'this.stateMachine.approvesEndedOrder(command.statement)',
    'false',
  ),
  mutant(
    'B6',
    'NumberNamesOneAudit',
    'audit numbers jump by the same amount at every restore',
    'state-machine/members/recoveries',
    'firstAuditAt(age)',
    'firstAuditAt(0n)',
  ),
  mutant(
    'B7',
    'TenDigits',
    'audit numbers jump as far as those of notices',
    'state-machine/members/recoveries',
    'firstAuditAt(age)',
    'firstNoticeAt(age) * 10_000',
  ),
  mutant(
    'B8',
    'NumberNamesOneNotice',
    'notice numbers jump by the same amount at every restore',
    'state-machine/members/recoveries',
    'firstNoticeAt(age)',
    '1_000_000',
  ),
  mutant(
    'B9',
    'SubscribersAreTold',
    'nobody is told of the lost records',
    'state-machine/members/recoveries',
    "kind: 'recordsLost', leaf, subscribers: 'all'",
    "kind: 'recordsLost', leaf, subscribers: []",
  ),
  mutant(
    'B10',
    'IncidentOpens',
    'the incident of a recovery concerns nobody',
    'state-machine/members/recoveries',
    'subscribers: [EVERYBODY]',
    'subscribers: []',
  ),
  mutant(
    'B11',
    'AloneIsNotReady',
    'the lone survivor says that it is ready',
    'node/core/recovery/survivor',
    'isAlone && ',
    'false && ',
  ),
  mutant(
    'B12',
    'StopEndsByRelease',
    'a stop from before the recovery replaces a later one that was lost',
    'node/core/recovery/gate',
    'if (stop === null || !hasOwnCause(stop)',
    'if (stop !== null && hasOwnCause(stop)) return { order: stop.leaf, reason: stop.reason }; if (true',
  ),
  mutant(
    'B13',
    'NoRecordIsLost',
    'a member without old records takes the place of the last one that has them',
    'raft/core/membership/reconfigure',
    'return !state.lacksHistory || ',
    'return true || ',
  ),
  mutant(
    'B14',
    'VotesWithoutHistory',
    'a silent voter is replaced only when the old records have arrived',
    'raft/core/membership/reconfigure',
    'now - heardAt < SILENT_AFTER_TIMEOUTS * config.electionMax',
    'true',
  ),
];

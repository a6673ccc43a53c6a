/** The records of the nodes' clocks, of leap seconds, and of corrections that become known later. */

import { clockStates, leapStates, peerVerdicts } from '#base/time/types.js';
import { recordedRoles, rolesAt } from '../members/node-report.js';
import { delayFields, detail, evidence, operation, ordered, reason, freeText } from './declaration.js';
import {
  array,
  bool,
  bytes,
  int,
  int64,
  map,
  nullable,
  oneOf,
  optional,
  text,
  uint,
  checked,
  duration,
  instant,
} from './fields.js';

export const clockState = oneOf(clockStates, 'The state of the node’s clock.');
export const peerRounds = uint('In how many rounds a majority had agreed with the clock so far.');

export const clockConditions = {
  rhoPpb: uint('The assumed bound on the oscillator’s rate error, in parts per billion.'),
  taiMinusUtc: checked(
    int('TAI − UTC, in seconds.'),
    (seconds) => Math.abs(seconds) <= 1000,
    'seconds are expected',
  ),
  leap: oneOf(leapStates, 'What the clock knew about a leap second.'),
  unmonitored: bool('True if no monitor source checked the reference.'),
  peers: oneOf(peerVerdicts, 'What a majority of the nodes said about the clock.'),
};

export const clockFields = {
  earliest: instant('The earliest possible true time, in TAI ns.'),
  best: instant('The best estimate of the time, in TAI ns.'),
  latest: instant('The latest possible true time, in TAI ns.'),
  epoch: uint('The epoch of the clock, which grows by one at every disruption.'),
  samples: uint('How many samples of the reference the clock had accepted.'),
  ...clockConditions,
};

export const sourceRole = checked(
  oneOf(
    recordedRoles,
    'Whether the clock follows the source, is only checked by it, or, from version 10, takes only its rate during an outage.',
  ),
  (role, version) => rolesAt(version).includes(role),
  'this role needs a later state machine version',
);
export const standardPpb = optional(
  uint(
    'The assumed bound on the rate error of the frequency standard, in parts per billion, if one carried the clock.',
  ),
);

const lastSample = instant('The last sample of the reference before the outage, in TAI ns.');
const clock = map('A reading of the node’s clock when it noticed the event.', clockFields);
const source = freeText('source', 'The name of the time source; empty if no single source is meant.');
const address = freeText('address', 'The network address of the source.');
const change = checked(
  int('The leap second: 1 if it is inserted, −1 if it is left out, and 0 if there is none.'),
  (seconds) => Math.abs(seconds) <= 1,
  'one second at most is expected',
);
const digest = bytes('The SHA-256 hash of the file.');

const receiver = map('A CGGTTS file: `own` is that of the site, and `nict` that of NICT.', {
  version: text('The version of the CGGTTS format.'),
  laboratory: text('The header line `LAB`.'),
  reference: text('The header line `REF`.'),
  receiver: text('The header line `RCVR`.'),
  incomplete: uint('How many tracks were left out because they are short or lack a value.'),
  wrongChecksum: uint('How many tracks were left out because their checksum is wrong.'),
  headerChecksum: optional(text('The result of checking the checksum of the header.'), 6),
  wrongLines: optional(array(uint('The first lines with a wrong checksum, counted from 1.')), 6),
  digest,
});

export const clockRecords = {
  clockComparison: evidence(5, 'TAA clock − source, as measured, with its uncertainty.', {
    source,
    address,
    role: sourceRole,
    authenticated: bool('True if the answer of the source was authenticated.'),
    offset: duration('TAA − source, in ns.'),
    uncertainty: duration('The true difference lies within `offset` ± this value, in ns.'),
    delay: duration('The round trip, in ns.'),
    state: clockState,
    sample: uint('The number of the sample.'),
    halfWidth: optional(duration('The bound on the error of the served time, in ns, if the time was known.')),
    level: oneOf(
      ['ok', 'alarm', 'stop'],
      'Whether `taaAlarm` or `taaStop` of the policy was exceeded. From version 10, a monitor’s level follows the difference that is proved: |`offset`| − `uncertainty`. A standard’s level is always `ok`.',
    ),
  }),
  clockHoldover: evidence(10, 'A node’s clock serves time although its reference is silent.', {
    lastSample,
    at: instant('The time of the clock when it made this report, in TAI ns.'),
    servesUntil: instant('When the clock stops unless the reference answers, in TAI ns.'),
    halfWidth: duration('The largest bound on the error of the served time in this outage so far, in ns.'),
    standardPpb,
  }),
  clockOutage: evidence(
    10,
    'The reference answers again, and was compared with the time that the clock had carried.',
    {
      lastSample,
      source,
      address,
      ended: instant('When the reference answered again, by its own time, in TAI ns.'),
      comparison: optional(
        map('Absent if the clock carried no time, as after a reboot without a frequency standard.', {
          offset: duration('The middle of the carried interval − the reference, in ns.'),
          uncertainty: duration('The true difference lies within `offset` ± this value, in ns.'),
          bound: duration('Half the width of the carried interval, in ns.'),
        }),
      ),
      contradicted: bool('True if several answers agree that the reference lies outside the carried bound.'),
      ...delayFields,
    },
  ),
  clockTransition: operation(5, 'A node’s clock changed its state.', {
    from: oneOf(clockStates, 'The previous state.'),
    to: oneOf(clockStates, 'The new state.'),
    reason: optional(text('The code of the cause, if the clock itself reported the change.', { max: 64 })),
    detail: optional(detail),
    clock,
    ...delayFields,
  }),
  clockRelease: ordered(5, 'An operator released a node’s clock: which latch, and why.', {
    clock: text('The node whose clock is released.'),
    what: text('What is released: `latch`, `highWater` or `leap`.'),
    reason,
  }),
  clockAnomaly: operation(5, 'Something about a clock or its sources was not as it should be.', {
    code: freeText('code', 'The code of the anomaly.'),
    source,
    detail,
    ...delayFields,
  }),
  leapTable: ordered(5, 'A leap-second table was approved; the file is the detached body.', {
    details: bytes('The salted hash of the file `leap-seconds.list`.'),
    source: text('Where the signer got the file.'),
    hash: text('The hash that the file states for its own contents.'),
    updated: int64('When the table was last updated, in POSIX seconds.'),
    expires: int64('When the table expires, in POSIX seconds.'),
    taiMinusUtc: int('TAI − UTC after the last entry of the table, in seconds.'),
  }),
  leapEntry: ordered(5, 'An operator entered what was announced about the end of a month.', {
    midnight: int64('The 00:00:00 UTC that ends the month, in POSIX seconds.'),
    change,
    reference: text('The announcement on which the entry rests.'),
    lastMidnight: optional(
      int64('The entry also holds for every later month up to this midnight, in POSIX seconds.'),
      8,
    ),
  }),
  leapCheck: evidence(
    5,
    'A node’s daily check, preset or execution of a leap second, or a midnight that passed in doubt.',
    {
      phase: oneOf(['dailyCheck', 'preset', 'executed', 'doubtful'], 'The step that the clock took.'),
      midnight: instant('The 00:00:00 UTC after the possible leap second, in TAI ns.'),
      change,
      list: text('What the leap-second table says about that midnight.', { max: 16 }),
      indicator: text('What the leap indicator of the reference says about it.', { max: 16 }),
      operator: text('What the `leapEntry` of an operator says about it.', { max: 16 }),
      table: text('The `hash` of the table that the node uses.', { max: 64 }),
      daysLeft: int(
        'The days until that table expires, or the entries that continue it end; negative afterwards. 99999 if the table never expires.',
      ),
      approved: nullable(bool('Whether that table is the approved one; null if none was approved.')),
      clock,
    },
  ),
  commonView: ordered(
    5,
    'NICT − own reference by GNSS common view, known after the fact; the files are the detached body.',
    {
      of: text('The member whose site was compared.'),
      details: bytes('The salted hash of the map `{own, nict}` of the two files.'),
      signal: optional(text('The satellite system and code of the compared tracks, such as `G L3P`.'), 6),
      count: uint('How many tracks both receivers saw.'),
      satellites: uint('How many different satellites those tracks have.'),
      epochs: uint('How many different start times those tracks have.'),
      from: int64('The start of the first common track, in POSIX seconds.'),
      to: int64('The start of the last common track, in POSIX seconds.'),
      nictMinusOwnPs: int64('The mean of NICT’s reference − the site’s reference, in ps.'),
      spreadPs: int64('The sample standard deviation of one difference, in ps.'),
      own: receiver,
      nict: receiver,
    },
  ),
  circularT: ordered(
    5,
    'UTC − UTC(NICT) from a BIPM Circular T, known after the fact; the file is the detached body.',
    {
      details: bytes('The salted hash of the file.'),
      number: uint('The number of the circular.'),
      laboratory: text('The laboratory whose values were read, which is `NICT`.'),
      values: array(
        map('The values at 0h UTC of each listed day.', {
          mjd: int('The day, as a Modified Julian Date.'),
          utcMinusUtcKPs: int64('UTC − UTC(NICT), in ps.'),
        }),
      ),
      uncertainty: map('The uncertainties that the circular states; null where it states none.', {
        uA: nullable(int64('The statistical uncertainty, in ps.')),
        uB: nullable(int64('The systematic uncertainty, in ps.')),
        u: nullable(int64('The combined uncertainty, in ps.')),
      }),
      taiMinusUtc: array(
        map('The values of TAI − UTC that the circular states.', {
          from: text('The day on which the value came into force, as `YYYY-MM-DD`.'),
          seconds: int('TAI − UTC, in seconds.'),
        }),
      ),
      digest,
    },
  ),
};

/**
 * Every key of the cluster's policy, declared once. The policy's type, its parser, its record, the merge of a change, the policy file,
 * `policy show`, the approver's view and docs/reference/policy.md are all derived from this table. A value out of range is refused when it
 * is parsed, so that no verdict ever depends on an absurd one.
 */

import { isOid } from '#base/der.js';
import { taaOids } from '#base/oids.js';
import { DRILL_DAYS, type DrillName } from './register/drills.js';
import { DAY, durNs, MINUTE, NS_PER_MS, NS_PER_S, type DurNs } from '#base/time/types.js';
import { firstVersionWith } from '#evidence/features.js';
import { personRoles } from '#evidence/members/person-orders.js';
import { array, checked, duration, map, oneOf, text, uint, type RecordField } from './records/fields.js';
import { isTsaUrl, MAX_TOKENS } from './token-audits/policy.js';

export interface PolicyType<Value = unknown> {
  /** How people write and read a value. A `duration` is shown in seconds or less, and a `period` in days, hours or minutes. */
  readonly kind: 'duration' | 'period' | 'number' | 'text' | 'urls' | 'approval';
  /** The accepted values, for people. */
  readonly range: string;
  readonly field: RecordField<Value>;
}

export interface PolicyKey<Value = unknown> {
  readonly type: PolicyType<Value>;
  /** Null if `meaning` says what holds without the key. A released default never changes, because apply uses it. */
  readonly default: Value | null;
  readonly meaning: string;
}

/** What an entry at the top of the table also states. */
interface TopLevel {
  /** The first state machine version that knows the key. Without it, every policy has the key. */
  readonly since?: number;
}

/** A key with one value. */
export interface PlainKey extends PolicyKey, TopLevel {
  /** `policy show` prints the value after this label, and within the `phrase` if there is one. */
  readonly label: string;
  readonly phrase?: (value: string) => string;
}

/** A map of keys. A change replaces only the keys that it names. */
export interface KeyGroup extends TopLevel {
  readonly meaning: string;
  readonly keys: Readonly<Record<string, PolicyKey>>;
}

// ---- types of values -----------------------------------------------------------------------------------------------

const MAX_DAYS = 3_653n;
/** Warnings begin 60 days before the end, so with much less a new key would be due at once. */
export const MIN_KEY_LIFE = 90n * DAY;
export const MAX_ANCHOR_SERVICES = 8;
const MAX_SIGNATURES = 8;

const typeOf = <Value>(
  kind: PolicyType['kind'],
  field: RecordField<Value>,
  range: string,
  isAllowed: (value: Value) => boolean = () => true,
): PolicyType<Value> => ({ kind, range, field: checked(field, isAllowed, `write ${range}`) });

const length = (
  kind: 'duration' | 'period',
  range = '1 ns to 3,653 days',
  least = 1n,
  most = MAX_DAYS * DAY,
): PolicyType<DurNs> => typeOf(kind, duration(''), range, (ns) => least <= ns && ns <= most);

const number = (least: number, most: number): PolicyType<number> =>
  typeOf('number', uint(''), `a whole number from ${least} to ${most}`, (n) => least <= n && n <= most);

const shortText = (range: string, isAllowed: (value: string) => boolean): PolicyType<string> =>
  typeOf('text', text('', { max: 256 }), range, isAllowed);

const approval = typeOf(
  'approval',
  map('', {
    signatures: uint('How many different people must sign.', MAX_SIGNATURES),
    roles: array(oneOf(personRoles, 'The roles that may approve.'), personRoles.length),
  }),
  `1 to ${MAX_SIGNATURES} signatures, and for more than 1 the roles that approve`,
  ({ signatures, roles }) => signatures === 1 || (signatures > 1 && roles.length > 0),
);

const url = checked(
  text('The URL of a service.'),
  isTsaUrl,
  'write a URL such as https://tsa.example/, with a path and without a password',
);
const urls = typeOf(
  'urls',
  array(url, MAX_ANCHOR_SERVICES),
  `at most ${MAX_ANCHOR_SERVICES} URLs, none of them twice`,
  (list) => new Set(list).size === list.length,
);

const ms = (count: bigint): DurNs => durNs(count * NS_PER_MS);
const seconds = (count: bigint): DurNs => durNs(count * NS_PER_S);
const days = (count: bigint): DurNs => durNs(count * DAY);

const drill = (meaning: string): PolicyKey<number> => ({
  type: number(DRILL_DAYS.least, DRILL_DAYS.most),
  default: null,
  meaning,
});

// ---- the keys, in the order of `policy show` -------------------------------------------------------------------------

export const policyKeys = {
  audit: {
    meaning: 'The audit policy of devices without values of their own.',
    keys: {
      limit: {
        type: length('duration'),
        default: ms(500n),
        meaning:
          'The largest difference between the clock of a TSA and UTC(NICT). An audit passes if the whole measured interval lies inside ± this limit.',
      },
      interval: {
        type: length('duration'),
        default: seconds(60n),
        meaning:
          'How often a TSA requests an audit. A TSA takes a new value at once; without the SDK, possibly only when its next session begins.',
      },
      maxDelay: {
        type: length('duration'),
        default: ms(100n),
        meaning:
          'The longest accepted round trip between node and TSA. If even the best probe took longer, the audit cannot pass (`DELAY_TOO_LONG`), but it can still fail.',
      },
      certificateLife: {
        type: length('duration'),
        default: days(1n),
        meaning: 'How long a certificate is valid as evidence.',
      },
      lease: {
        type: length('duration', '0 to 3,653 days', 0n),
        default: seconds(180n),
        meaning:
          'How long a passed audit permits the TSA to issue time-stamps. With 0, audits certify the clock and permit nothing.',
      },
      voidAfter: {
        type: length('duration'),
        default: seconds(300n),
        meaning: 'A passed measurement that has no certificate after this time is voided.',
      },
    },
  },
  tokenAudit: {
    since: firstVersionWith.tokenAudits,
    meaning: 'The policy of audits by token.',
    keys: {
      maxTokens: {
        type: number(1, MAX_TOKENS),
        default: 10,
        meaning:
          'The most tokens that one audit by token requests. A steady clock takes two, or one if `genTime` has milliseconds.',
      },
      maxDelay: {
        type: length('duration', '1 ns to 1 min', 1n, MINUTE),
        default: ms(400n),
        meaning:
          'Takes the place of `audit.maxDelay` in audits by token. A request times out after ten times this value, but within 1 to 15 s.',
      },
    },
  },
  taaAlarm: {
    type: length('duration', '1 ns to `taaStop`'),
    default: ms(10n),
    label: 'alarm of a clock',
    phrase: (value) => `±${value}`,
    meaning:
      'A node whose bound on TAA − UTC(NICT) exceeds this value is in `holdover`: it goes on working, and raises an alert.',
  },
  taaStop: {
    type: length('duration', '`taaAlarm` to 3,653 days'),
    default: ms(50n),
    label: 'stop of a clock',
    phrase: (value) => `±${value}`,
    meaning:
      'A node whose bound on TAA − UTC(NICT) exceeds this value serves no time and measures nothing, and subscribers are told. `taactl` warns above a quarter of `audit.limit`.',
  },
  confirmBy: {
    type: typeOf('text', oneOf(['peers', 'reference'], ''), '`peers` or `reference`'),
    default: 'peers',
    label: 'confirmed by',
    meaning:
      "What must [confirm](../internals/clock.md#peers) a node's clock before the node signs a certificate. `reference` waits for the next sample of the reference.",
  },
  suspensionNotice: {
    since: firstVersionWith.approvals,
    type: length('period'),
    default: days(7n),
    label: 'notice before a suspension',
    meaning: 'How long before a planned interruption subscribers must be notified.',
  },
  terminationNotice: {
    since: firstVersionWith.approvals,
    type: length('period'),
    default: days(91n),
    label: 'notice before the end',
    meaning: 'How long before the end of the service subscribers must be notified.',
  },
  policyOid: {
    type: shortText('a dotted object identifier', isOid),
    default: taaOids.defaultPolicy,
    label: 'policy OID',
    meaning:
      'The object identifier of the audit policy that certificates name. Laboratories, and only they, use the test policy.',
  },
  sourceOid: {
    type: shortText('a dotted object identifier, or an empty text', (oid) => oid === '' || isOid(oid)),
    default: '',
    label: 'source OID',
    meaning: 'The object identifier of the time source that certificates name.',
  },
  sourceName: {
    type: shortText('a name of 1 to 256 characters', (name) => name !== ''),
    default: 'UTC(NICT)',
    label: 'source',
    meaning: 'The name of the time source that certificates state.',
  },
  approvals: {
    since: firstVersionWith.approvals,
    meaning: 'How many people must sign orders.',
    keys: {
      permits: {
        type: approval,
        default: null,
        meaning:
          'How many people must sign an [order that permits something](access.md#who-may-give-which-order); one without this key. In a policy file, write a number if administrators approve, or `{ signatures: 2, roles: [admin, security-officer] }`.',
      },
      routine: {
        type: approval,
        default: null,
        meaning:
          'How many people must sign a routine order; one without this key. The number must not exceed that of `approvals.permits`.',
      },
    },
  },
  keyLife: {
    since: firstVersionWith.keyLife,
    // `policyFault` refuses less than MIN_KEY_LIFE, so that such an order is recorded as not allowed, and not as malformed.
    type: length('period', '90 to 3,653 days'),
    default: days(1_826n),
    label: 'life of TLS and NTP keys',
    meaning:
      'The age at which a TLS key, or an NTP key of a device, is [due for replacement](../guides/certificates.md#old-keys). A TLS key counts from its oldest certificate on record. An NTP key from before version 9 is listed once it is used, and counts from the genesis.',
  },
  reportDay: {
    since: firstVersionWith.approvals,
    // Every month has 28 days.
    type: number(1, 28),
    default: 20,
    label: 'monthly reports',
    phrase: (day) => `on day ${day} of the next month`,
    meaning: 'The day of the month on which the reports on the previous month are made.',
  },
  anchors: {
    since: firstVersionWith.anchors,
    type: urls,
    default: [],
    label: 'anchored by',
    meaning:
      'The URLs of the outside RFC 3161 services that [time-stamp a checkpoint each day](../guides/anchoring.md). A change replaces the whole list.',
  },
  drillDays: {
    since: firstVersionWith.approvals,
    meaning: 'The days after which each drill is due again.',
    keys: {
      restore: drill('The days after which the restore drill is due again; a year without this key.'),
      stop: drill('The days after which the stop drill is due again; a year without this key.'),
      'site-loss': drill(
        'The days after which the drill of a lost site is due again; a year without this key.',
      ),
      'leap-second': drill(
        'The days after which the leap-second drill is due again; never without this key.',
      ),
    } satisfies Record<DrillName, PolicyKey>,
  },
} satisfies Readonly<Record<string, PlainKey | KeyGroup>>;

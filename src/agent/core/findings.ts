/**
 * Words the agent's findings for the operator of the TSA: whether a token that the TSA issues now would get a Yes, and if not, why. The
 * status, the metrics, the log and `taa-agent check` all show these findings.
 */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { SecondSite } from '#sdk/core/site-comparison.js';
import { EXPIRED_FILE, UNCHECKED_FOLDER } from '#sdk/core/tokens/token-entry.js';
import type { TokenLogStatus } from '#sdk/core/tokens/token-log.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY_S, taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { MAX_ANNOUNCED_UNITS, type TokenFault } from '#evidence/device-reports.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import type { SignerVerdict } from './signers.js';
import { closedBy, statusWords, tsaDown, type AgentFinding, type TokenStatus } from './status.js';
import type { TsaCondition } from './token-check.js';

export const finding = (level: AgentFinding['level'], code: string, message: string): AgentFinding => ({
  level,
  code,
  message,
});

export interface TokenFacts {
  /** Null until a node has sent it. */
  readonly device: DeviceStateMessage | null;
  readonly isPlainClock?: boolean;
  /** Null without probes. */
  readonly tsa: TsaCondition | null;
  /** The SHA-256 of each certificate that the TSA wants to have registered, in hexadecimal. */
  readonly awaitedUnits: readonly string[];
  /** Likewise of each certificate in `announced/` whose key was reported as stolen. */
  readonly stolenUnits?: readonly string[];
  readonly unrecordedFaults: number;
  readonly now: PosixSeconds;
}

const EXPIRY_WARNING_S = 30 * DAY_S;
const ANNOUNCE = 'run taa-agent announce with its certificate, and have the operator of the TAA approve it';

export const IF_NO_TSA =
  'If this host runs no TSA, set plainClock: true, and have it registered as a plain clock';

const signerFindings: Partial<Record<SignerVerdict, AgentFinding>> = {
  unregistered: finding(
    'problem',
    'SIGNER_UNREGISTERED',
    'the TSA signs with a key that is not registered or was reported as stolen, so these tokens will never get a Yes; sign with another unit, or have the operator of the TAA approve this one if it is new',
  ),
  expired: finding(
    'problem',
    'SIGNER_EXPIRED',
    `the registered certificate of the key that the TSA signs with is not valid now, so these tokens will never get a Yes; renew the unit, ${ANNOUNCE}`,
  ),
  unverifiable: finding(
    'problem',
    'SIGNER_UNVERIFIABLE',
    'the signature of a token is wrong or has an algorithm that is not judged, so it gets no Yes; sign with SHA-256 or longer, and RSA from 2,048 bits, ECDSA on P-256, P-384 or P-521, or ML-DSA',
  ),
};

export function tokenFindings(facts: TokenFacts): readonly AgentFinding[] {
  const { device, tsa, awaitedUnits, stolenUnits = [], unrecordedFaults } = facts;
  const findings = [...unitFindings(facts), ...(tsa === null ? [] : tsaFindings(tsa)), ...endFindings(facts)];
  if (awaitedUnits.length > 0)
    findings.push(finding('note', 'UNIT_AWAITS_APPROVAL', awaitedText(awaitedUnits, device)));
  if (stolenUnits.length > 0)
    findings.push(
      finding(
        'note',
        'UNIT_STOLEN',
        `never sign with ${stolenUnits.join(', ')}, whose key was reported as stolen; delete its file from announced/ in the agent's directory, make a unit with a new key, ${ANNOUNCE}`,
      ),
    );
  if (unrecordedFaults > 0)
    findings.push(
      finding(
        'note',
        'FAULT_NOT_RECORDED',
        "the TAA has not recorded yet that the TSA's clock was wrong; if this lasts, send its operator the lines TSA_CLOCK_WRONG and TOKEN_TIME_WRONG of the log",
      ),
    );
  return findings;
}

/**
 * Before a node has listed the registered units, the agent cannot know whether a unit is among them. The note appears all the same,
 * because people and scripts take its absence as the approval.
 */
function awaitedText(awaitedUnits: readonly string[], device: DeviceStateMessage | null): string {
  const units = awaitedUnits.slice(0, MAX_ANNOUNCED_UNITS).join(', ');
  if (device === null) return `no node has said yet whether these units are registered: ${units}`;
  const remedy = device.takesReports
    ? 'tell the operator of the TAA the SHA-256 by another channel'
    : 'the TAA takes no announcements now, so send its operator the certificate';
  return `not registered yet: ${units}; ${remedy}`;
}

/** From the order on, because joining another TAA takes weeks. After the end, the closed interlock says what is left to do. */
function endFindings({ device, isPlainClock }: TokenFacts): readonly AgentFinding[] {
  if (device?.serviceEnd === undefined || device.serviceEnded === true) return [];
  const end = formatUtc(device.serviceEnd, builtinLeapTable).replace(/\.\d+/, '');
  const advice =
    isPlainClock === true
      ? 'and certifies this clock no longer; join another TAA before'
      : "when the agent and its gate close for good. Before, join another TAA, put that TAA's gate in front of this one, and then point it at the TSA itself. Have documents stamped again if their key does not record its tokens";
  return [finding('note', 'SERVICE_ENDS', `the TAA ends its service at ${end}, ${advice}`)];
}

/** A right token cannot be told from one that a wrong clock dated to the same time. @param now TAI ns */
export function doubtFindings(reported: readonly TokenFault[], now: bigint | null): readonly AgentFinding[] {
  const fault = reported.findLast(({ from, until }) => now !== null && from <= now && now <= until);
  if (fault === undefined) return [];
  const end = formatUtc(taiNs(fault.until), builtinLeapTable);
  return [
    finding(
      'problem',
      'TIME_IN_DOUBT',
      `a wrong clock may have written the times until ${end}, so tokens of now are in doubt too; wait, or have the operator of the TAA correct the doubt`,
    ),
  ];
}

/** Why the agent is closed, as a finding for `taa-agent check`. */
export const closureFinding = (
  { code, reason, remedy }: Readonly<Record<'code' | 'reason' | 'remedy', string>>,
  isPlainClock: boolean,
): AgentFinding => finding('problem', code, `${statusWords(isPlainClock).closed}: ${reason}; ${remedy}`);

/**
 * Why clients get no tokens from an open agent, now or soon. These findings are kept apart from the findings about tokens, whose alert says
 * that tokens get no Yes. That alert also has no delay, and would wake somebody at each restart of the TSA.
 */
export function serviceFindings({
  outage,
  gateFault,
  certificates = [],
}: Pick<TokenStatus, 'outage' | 'gateFault' | 'certificates'>): readonly AgentFinding[] {
  const causes = [
    ...(outage === undefined ? [] : [tsaDown(outage)]),
    ...(gateFault === undefined ? [] : [closedBy(gateFault)]),
  ];
  return [
    ...causes.map(({ code, reason, remedy }) => finding('problem', code, `${reason}; ${remedy}`)),
    ...certificates.flatMap((certificate) => certificate.findings),
  ];
}

const siteFindings: Partial<Record<SecondSite, readonly AgentFinding[]>> = {
  unreachable: [
    finding(
      'note',
      'NO_SECOND_SITE',
      'only one site of the TAA answers, so nothing would show that its time is wrong; let this host reach the nodes of every site',
    ),
  ],
  disagrees: [
    finding(
      'problem',
      'SITES_DISAGREE',
      'two sites of the TAA disagree about the time, and no third one decides; tell the operator of the TAA',
    ),
  ],
};

export const secondSiteFindings = (result: SecondSite): readonly AgentFinding[] => siteFindings[result] ?? [];

interface RecordingFacts extends TokenLogStatus {
  /** A registered unit records its tokens, but the agent does not see them. */
  readonly lacksGate: boolean;
  /** For how long tokens have waited while none was recorded. */
  readonly stalledMs: number;
}

const MAX_STALL_MS = 600_000;

export function recordingFindings({
  lacksGate,
  stalledMs,
  refusal,
  expired,
  unchecked,
  unlistedUntil,
}: RecordingFacts): readonly AgentFinding[] {
  return [
    lacksGate &&
      finding(
        'problem',
        'RECORDING_NEEDS_GATE',
        'a unit of this TSA is registered to record its tokens, so no audit passes without the gate; configure it, or have that unit removed',
      ),
    stalledMs > MAX_STALL_MS &&
      finding(
        'problem',
        'TOKENS_AWAIT_RECORD',
        "no token has reached the TAA's log for ten minutes, and those that wait for two days while the TAA is in service never get a Yes; keep the agent running, and tell the operator of the TAA",
      ),
    refusal === 'TOKEN_QUOTA_EXCEEDED' &&
      finding(
        'note',
        refusal,
        'the gate rejects requests beyond the quota of this TSA; stop the flood, or ask the operator of the TAA for a higher quota',
      ),
    expired > 0 &&
      finding(
        'note',
        'TOKENS_EXPIRED',
        `tokens that were refuted, did not reach the TAA's log in time or lost their record, and will never get a Yes: ${expired}; store/${EXPIRED_FILE} in the agent's directory lists them. Have their documents stamped again, and restart the agent to end this note`,
      ),
    unchecked !== undefined &&
      finding(
        'note',
        'TOKENS_UNCHECKED',
        `tokens that may have no record: ${unchecked}; store/${UNCHECKED_FOLDER}/ in the agent's directory lists them. The agent asks two sites after each audit; if this lasts, let this host reach every site, and tell the operator of the TAA`,
      ),
    unlistedUntil !== undefined &&
      finding(
        'note',
        'TOKENS_UNLISTED',
        `tokens until ${formatUtc(taiNs(unlistedUntil), builtinLeapTable)} may have lost their records, but the agent's hashes begin too late to list them. Ask the operator of the TAA where the lost period begins, check the tokens since then with taactl check, and restart the agent to end this note`,
      ),
  ].filter((found) => found !== false);
}

const plainClockWithUnit = finding(
  'problem',
  'PLAIN_CLOCK_HAS_UNIT',
  'the configuration says plainClock, but the TAA has registered a time-stamping unit for this device; remove plainClock if this host runs a TSA, or have the unit removed',
);

function unitFindings({ device, isPlainClock, now }: TokenFacts): readonly AgentFinding[] {
  if (isPlainClock === true) return (device?.registered.length ?? 0) > 0 ? [plainClockWithUnit] : [];
  if (device === null)
    return [
      finding(
        'note',
        'UNITS_UNKNOWN',
        'no node has said which time-stamping units are registered; if this lasts, ask the operator of the TAA',
      ),
    ];
  const units = device.registered.flatMap((der) => readUnitCertificate(der) ?? []);
  if (!units.some(({ notBefore, notAfter }) => notBefore <= now && now <= notAfter))
    return [
      finding(
        'problem',
        'NO_VALID_UNIT',
        `no valid time-stamping unit is registered, so no token gets a Yes; ${ANNOUNCE}${units.length === 0 ? `. ${IF_NO_TSA}` : ''}`,
      ),
    ];
  const end = Math.max(...units.map(({ notAfter }) => notAfter));
  return end - now < EXPIRY_WARNING_S
    ? [
        finding(
          'note',
          'UNIT_EXPIRES',
          `the last registered unit expires at ${posixLabel(end)}; make the next one, ${ANNOUNCE}`,
        ),
      ]
    : [];
}

function tsaFindings({
  probing,
  sightings,
  lastRound,
  hasWrongTokens,
}: TsaCondition): readonly AgentFinding[] {
  const findings = [...new Set(sightings.flatMap(({ verdict }) => signerFindings[verdict] ?? []))];
  if (lastRound === 'good' || lastRound === 'wrong') return findings;
  const cause = {
    pending: 'the first probes have not ended',
    failed: 'the agent gets no token for its probes; see PROBE_FAILED in the log',
    consistent: 'its times lie between request and response, but it answers too slowly to prove the limit',
    undecided: 'it is too near the limit, or the TSA has become slower',
  }[lastRound ?? 'pending'];
  const wasWrong = hasWrongTokens || probing.isClosed;
  const message = `${wasWrong ? 'tokens had a wrong time, and ' : ''}the TSA's clock is not confirmed: ${cause}`;
  return [...findings, finding(wasWrong ? 'problem' : 'note', 'TSA_CLOCK_UNCONFIRMED', message)];
}

/** Raises alarms about the clock's time sources, and about a clock that serves no time while it waits, for example for chronyd to settle. */

import { refidLabel } from '#clock/core/packets/ntp-packet.js';
import { isFreeRunning } from '#clock/core/packets/refid-marks.js';
import { describeIdentity } from '#clock/core/standard/identity.js';
import type { ClockStatus, SourceStatus, StandardStatus } from '#clock/index.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { formatDurationsInText, formatNs } from '#base/time/duration-text.js';
import { HOUR, MINUTE, type MonoNs } from '#base/time/types.js';

const MAX_MONITOR_SILENCE_NS = HOUR;
/** An excluded address waits for its turn to be tested. One that has not had it after this long is silent, or no longer in the DNS. */
const MAX_RETEST_DELAY_NS = 6n * HOUR;
/** An outage of the reference may begin at any time, so this is only as long as a restart of the standard's server takes. */
const MAX_STANDARD_SILENCE_NS = 5n * MINUTE;

const waits: Readonly<Record<NonNullable<ClockStatus['waitsFor']>, string>> = {
  chronyd:
    'chronyd has not settled yet, and corrects the oscillator of this host by more than the clock allows for; ' +
    'the clock serves time by itself once "chronyc waitsync 0 0 1" returns, about two hours after the start of chronyd',
  narrowerBound:
    'the reference answers, but the bound of the clock is wider than taaStop; ' +
    'taactl clock sources shows the round trip. If there is no nearer reference, raise taaStop with taactl policy change',
  disputedPeers:
    'the clocks of most other voters are disputed, so none of them would notice a false reference, and this clock serves no time either; ' +
    'see taactl clock sources. If another clock shows that the reference is right, release the disputed clocks with taactl clock release',
};

const describeJump = (byNs: bigint, isServing: boolean): string =>
  `the reference has jumped${byNs === 0n ? '' : ` by ${formatNs(byNs, true)}`}, which UTC(NICT) never does, so this clock ` +
  (isServing
    ? 'keeps its earlier time, with a bound that covers both times, and stops when that bound reaches taaStop; '
    : 'serves no time; ') +
  'a person must find out which time is right. See taactl clock sources. If the reference is wrong, the clock resumes once the reference is repaired. ' +
  'If another clock shows that the reference is right, run taactl clock release';

const describeSilence = (monitor: string, port: number | undefined): string =>
  `the monitor ${monitor} has given no time for an hour, and so does not check the reference; taactl clock sources says why` +
  (port === undefined
    ? ''
    : `. Its NTS server gives the time on UDP port ${port}, which the firewall must let this host reach`);

export class ClockAlarms {
  readonly #startedMono: MonoNs;
  readonly #contradicted: CheckAlarm;
  readonly #jumped: CheckAlarm;
  readonly #silent: CheckAlarm;
  readonly #standard: CheckAlarm;
  readonly #undeclared: CheckAlarm;
  readonly #denied: CheckAlarm;
  readonly #outvoted: CheckAlarm;
  readonly #waiting: CheckAlarm;

  constructor(logger: Logger, startedMono: MonoNs) {
    this.#startedMono = startedMono;
    this.#contradicted = new CheckAlarm('CLOCK_CONTRADICTED', logger);
    this.#jumped = new CheckAlarm('CLOCK_REFERENCE_JUMPED', logger);
    this.#silent = new CheckAlarm('CLOCK_MONITOR_SILENT', logger, 'warning');
    this.#standard = new CheckAlarm('CLOCK_STANDARD', logger);
    this.#undeclared = new CheckAlarm('CLOCK_STANDARD_UNDECLARED', logger, 'warning');
    this.#denied = new CheckAlarm('CLOCK_DENIED', logger, 'warning');
    this.#outvoted = new CheckAlarm('CLOCK_ADDRESS_WRONG', logger, 'warning');
    this.#waiting = new CheckAlarm('CLOCK_WAITS', logger, 'warning');
  }

  update(status: ClockStatus, mono: MonoNs, wallNs: bigint): void {
    const { sources, contradictingMonitors, waitsFor, referenceJumpNs, servesUntilMono } = status;
    const isServing = servesUntilMono !== null;
    this.#jumped.update(referenceJumpNs === null ? null : describeJump(referenceJumpNs, isServing));
    const bySource = (problemOf: (source: SourceStatus) => string | null): ReadonlyMap<string, string> =>
      new Map(
        sources.flatMap((source) => {
          const problem = problemOf(source);
          return problem === null ? [] : [[source.name, problem] as const];
        }),
      );
    this.#contradicted.updateAll(
      bySource(({ name }) =>
        contradictingMonitors.includes(name)
          ? `the monitor ${name} keeps contradicting the reference, so one of the two gives a wrong time; compare all sources with taactl clock sources`
          : null,
      ),
    );
    this.#silent.updateAll(
      bySource(({ name, role, lastMono }) =>
        role === 'monitor' && mono - (lastMono ?? this.#startedMono) >= MAX_MONITOR_SILENCE_NS
          ? describeSilence(name, status.negotiatedPorts?.get(name))
          : null,
      ),
    );
    this.#standard.update(this.#standardProblem(status, mono));
    this.#undeclared.update(status.standard && lackOfDeclaration(status.standard));
    this.#denied.updateAll(bySource((source) => denialOf(source, wallNs)));
    this.#outvoted.updateAll(new Map(sources.flatMap((source) => wrongAddressesOf(source, wallNs))));
    this.#waiting.update(waitsFor === null ? null : waits[waitsFor]);
  }

  #standardProblem({ standard, sources }: ClockStatus, mono: MonoNs): string | null {
    if (standard === null) return null;
    const { name, state, identity, dropped } = standard;
    const heard = sources.find((source) => source.name === name)?.lastMono ?? this.#startedMono;
    if (mono - heard >= MAX_STANDARD_SILENCE_NS)
      return `the frequency standard ${name} has not answered for five minutes, and so would not carry the clock through an outage; check its server, the firewall, and that the server has the key as an AES-CMAC key, not for MD5 or SHA`;
    if (state === 'unexpected' && identity !== null)
      return (
        `the frequency standard ${name} answers with ${describeIdentity(identity)}, which is not as declared, and so would not carry the clock ` +
        'through an outage; its server may have fallen back to its own crystal, or follow an antenna again (docs/guides/time-hardware.md)'
      );
    if (dropped === null) return null;
    return (
      `the measurement of the frequency standard ${name} was dropped, because ${formatDurationsInText(dropped)}; check that nothing sets ` +
      'or steers the standard. The node measures it anew while the reference answers'
    );
  }
}

function lackOfDeclaration({ name, identity, isDeclared }: StandardStatus): string | null {
  if (isDeclared || identity === null) return null;
  const caution = isFreeRunning({ ...identity, rootDelay: 0 })
    ? ". This refid usually means that the server already gives its processor's crystal"
    : '';
  return (
    `the node would not notice if the frequency standard ${name} fell back to a crystal; make sure that it serves its atomic clock now, ` +
    `and then add "stratum: ${identity.stratum}, refid: ${refidLabel(identity.refid)}" to the source in clock.sources${caution}`
  );
}

/** One finding for each address, which stands through the daily tests until the address is readmitted or gone. */
function wrongAddressesOf({ name, refusals }: SourceStatus, wallNs: bigint): readonly [string, string][] {
  return refusals
    .filter(({ denied, untilWallNs }) => !denied && untilWallNs + MAX_RETEST_DELAY_NS > wallNs)
    .map(({ address }) => [
      address,
      `the address ${address} of the source ${name} gives a wrong time, and is not used; ` +
        "the node tests it again every day, and uses it once it is right. Tell the server's operator",
    ]);
}

function denialOf({ name, refusals }: SourceStatus, wallNs: bigint): string | null {
  const addresses = refusals.flatMap(({ address, denied, untilWallNs }) =>
    denied && untilWallNs > wallNs ? [address] : [],
  );
  if (addresses.length === 0) return null;
  return (
    `the source ${name} refused service (DENY or RSTR) at ${addresses.join(', ')}, which is not asked for a day; ` +
    'see taactl clock sources. If its operator admits this node again, end the wait with taactl clock release'
  );
}

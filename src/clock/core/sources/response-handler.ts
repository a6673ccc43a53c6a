/**
 * Processes the responses of the sources. A reference's sample goes to ./reference-samples.ts. A monitor's sample only checks whether the
 * reference can be right. A frequency standard's sample goes to ../standard/standard.ts, and never counts as a sample of the reference.
 *
 * Invariant: a monitor's sample never affects the bound, the estimate or the served time.
 */

import { taiNs, type ReferenceAnomaly } from '#base/time/types.js';
import type { SampleContinuity } from '../continuity/continuity.js';
import type { HostReport } from '../host-clock/host-report.js';
import type { LeapTracker } from '../leap/leap-tracker.js';
import { MonitorPanel } from './monitor-panel.js';
import { observe, type MonitorView } from './monitors.js';
import type { ClockProfile } from '../profile.js';
import { ReferenceSamples } from './reference-samples.js';
import { SampleReports, type Answer } from './sample-reports.js';
import { SmearMonitor } from '../leap/smear-monitor.js';
import type { FrequencyStandard } from '../standard/standard.js';
import type { TimeSource } from './source.js';
import type { SourceSet } from './source-set.js';
import type { Timekeeper } from '../timekeeper.js';
import type { Exchange } from '../packet-tests.js';

export interface ResponseHandlerOptions {
  readonly time: Timekeeper;
  readonly sources: SourceSet;
  readonly leap: LeapTracker;
  readonly continuity: SampleContinuity;
  readonly standard: FrequencyStandard | null;
  readonly profile: ClockProfile;
  /** The rate of this oscillator from an earlier run; null if unknown. */
  readonly driftPpb: number | null;
}

export class ResponseHandler {
  readonly references: ReferenceSamples;
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #leap: LeapTracker;
  readonly #continuity: SampleContinuity;
  readonly #standard: FrequencyStandard | null;
  readonly #rhoColdPpb: bigint;
  readonly #smear: SmearMonitor;
  readonly #reports: SampleReports;
  readonly #panel = new MonitorPanel();

  constructor({ time, sources, leap, continuity, standard, profile, driftPpb }: ResponseHandlerOptions) {
    this.#time = time;
    this.#sources = sources;
    this.#leap = leap;
    this.#continuity = continuity;
    this.#standard = standard;
    this.#rhoColdPpb = profile.rhoColdPpb;
    this.#smear = new SmearMonitor(driftPpb);
    this.#reports = new SampleReports(time, leap);
    const smear = this.#smear;
    const reports = this.#reports;
    this.references = new ReferenceSamples({
      time,
      sources,
      leap,
      continuity,
      standard,
      smear,
      reports,
      profile,
    });
  }

  /** The monitors' joint verdict on the reference. */
  get anomaly(): ReferenceAnomaly {
    return this.#panel.verdict;
  }

  /** The authenticated monitors that keep contradicting the reference. Falling silent does not take that back; a later verdict does. */
  get contradictingMonitors(): readonly string[] {
    return this.#panel.contradicting;
  }

  /** No monitor has answered lately, so nothing independent confirms the reference. */
  get isUnmonitored(): boolean {
    return !this.#sources.recentlyActive(this.#time.now.mono).some(({ role }) => role === 'monitor');
  }

  /** Forgets the measured rate, because the oscillator may now be a different one. */
  oscillatorChanged(): void {
    this.#smear.forgetRate();
  }

  /** An operator has released the clock: earlier findings against the reference no longer count. */
  released(): void {
    this.#panel.forget();
    this.#sources.forgetMonitors();
    this.#smear.forgetRate();
  }

  onResponse(name: string, address: string, exchange: Exchange): void {
    const source = this.#sources.get(name);
    if (source === undefined) return;
    const { now, out } = this.#time;
    const answer = source.judge(exchange, this.#leap.table);
    switch (answer.kind) {
      case 'rejected':
        source.polling.unanswered(address);
        this.#reports.rejected(source, address, answer.test);
        return;
      case 'kiss': {
        const { code, authenticated } = answer;
        source.polling.kiss(code, address, now.mono, now.wallNs);
        // RATE asks the whole source to slow down. Any other code says that this address gives no time.
        if (code !== 'RATE') source.polling.unanswered(address);
        this.#reports.rejected(source, address, 'notKissOfDeath');
        out.emit({ kind: 'kod', ...this.#time.eventTime(), source: name, address, code, authenticated });
        out.requestPersist();
        return;
      }
      case 'sample':
        source.polling.answered(address);
        this.#onSample({ source, address, sample: answer.sample, authenticated: answer.authenticated });
    }
  }

  onTimeout(name: string, address: string): void {
    const source = this.#sources.get(name);
    if (source === undefined) return;
    const { mono, wallNs } = this.#time.now;
    source.polling.timedOut(address, mono, wallNs);
    // Otherwise every lost packet, and every retry of an address without a route, would let the bound grow for a second interval.
    if (source.role !== 'monitor') source.polling.scheduleFollowUp('unanswered', mono, wallNs);
    // Only a serving clock can tell whether an excluded address is right again.
    if (this.#time.isServing && !this.#time.waitsAfterJump) source.polling.retestIfSilent(mono, wallNs);
    this.#reports.rejected(source, address, 'answered');
  }

  onNotSent(name: string, address: string): void {
    const source = this.#sources.get(name);
    if (source === undefined) return;
    const { mono, wallNs } = this.#time.now;
    source.polling.notSent(address, mono, wallNs);
    this.#reports.rejected(source, address, 'answered');
  }

  onHostReport(name: string, address: string, report: HostReport): void {
    const source = this.#sources.get(name);
    if (source === undefined) return;
    const { role, follows } = source;
    const answer = source.judgeHost(report, this.#leap.table);
    if (answer.kind === 'rejected') this.#reports.rejected(source, address, answer.test);
    if (answer.kind !== 'sample') return;
    if (source.role !== role || source.follows !== follows) this.#reportRoleChange(source);
    this.#onSample({ source, address, sample: answer.sample, authenticated: answer.authenticated });
  }

  #reportRoleChange({ config, role, follows }: TimeSource): void {
    const { references = [] } = config;
    const whatFor =
      role === 'monitor' && references.length > 0
        ? `, which is not among its references (${references.join(', ')}) and gives no time; if it is UTC(NICT), name it there` +
          (follows?.includes(' combined with ') === true
            ? ', otherwise set "combinelimit 0" in the configuration of chronyd'
            : '')
        : '';
    const detail = `chronyd now follows ${follows ?? 'nothing'}${whatFor}: this source is a ${role}`;
    this.#time.out.anomaly('sourceRoleChanged', config.name, detail);
  }

  /**
   * If the host was suspended during the exchange, its oscillator has not counted that time. `hi` was true when the request
   * left and is false when the response is read. Such a sample is discarded.
   */
  #onSample(answer: Answer): void {
    const { source, address, sample } = answer;
    if (sample.m1 < this.#time.disruptedMono) this.#reports.rejected(source, address, 'answered');
    else if (source.role === 'monitor') this.#onMonitorSample(answer);
    else if (source.role === 'standard') this.#onStandardSample(answer);
    else this.#onReferenceSample(answer);
  }

  #recordLeapIndicator({ source, address, sample }: Answer, mayVote: boolean): void {
    this.#leap.recordIndicator(
      { source: source.config.name, address },
      sample.leapIndicator,
      mayVote,
      taiNs(sample.mid + sample.theta),
    );
  }

  /** A standard is on record only while it carries the clock. */
  #onStandardSample(answer: Answer): void {
    const sample = this.#standard?.onSample(answer.sample) ?? null;
    const carried = { ...answer, sample: sample ?? answer.sample, authenticated: true };
    if (sample !== null && this.#standard?.isCarrying === true) this.#reports.compared(carried);
    else this.#reports.accepted(carried, sample && this.#time.tracker.compare(sample));
  }

  #onReferenceSample(answer: Answer): void {
    const { source, address, sample } = answer;
    // An address that is known to be wrong neither ends an outage nor contradicts the time that was carried through it.
    if (!this.references.isOnlyTested(answer)) {
      this.#continuity.onAnswer({
        source: source.config.name,
        address,
        sample,
        isReceiver: source.isReceiver,
      });
      this.#standard?.onReferenceHeard();
    }
    if (!this.#time.takesSamples) return;
    this.#recordLeapIndicator(answer, true);
    this.references.onAnswer(answer);
  }

  // ── monitors ───────────────────────────────────────────────────────────────────────────────────────────────────

  #onMonitorSample(answer: Answer): void {
    const { source, sample, authenticated } = answer;
    const { now, tracker, out } = this.#time;
    this.#recordLeapIndicator(answer, authenticated);
    source.monitor = observe(
      source.monitor,
      source.config,
      authenticated,
      sample,
      tracker.servedBound,
      this.#rhoColdPpb,
    );
    this.#reports.compared(answer);
    const views = this.#sources
      .recentlyActive(now.mono)
      .flatMap(({ monitor }) => (monitor === undefined || this.#isSmearing(monitor) ? [] : [monitor]));
    const finding = this.#panel.judge(views, now.mono);
    if (finding === null) return;
    out.anomaly(finding.code, source.config.name, finding.detail);
    if (finding.verdict === 'confirmed') this.#time.step({ kind: 'referenceAnomaly' }, finding.detail);
  }

  #isSmearing(view: MonitorView): boolean {
    const { instant, tracker, out } = this.#time;
    const { smears, isNew } = this.#smear.checkMonitor(this.#leap.table, instant, view, tracker.bound);
    const detail = 'within a day of a leap second it is off by less than a second: it seems to smear';
    if (isNew) out.anomaly('smearSuspected', view.name, detail);
    return smears;
  }
}

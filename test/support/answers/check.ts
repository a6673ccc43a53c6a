/** Runs one simulation of a TAA and a TSA, and compares the verifier's answer about each token with what truly happened. */

import { isOpenEnded } from '#evidence/doubts/doubt.js';
import { faultsWithoutPeople, type Description } from './description.js';
import {
  assertionsOf,
  fetchFiles,
  fetchFilesNear,
  isConfirmed,
  isFinalYes,
  isPlainYes,
  isPrematureNo,
  judge,
  judgeFromLog,
  omissions,
  summarise,
  withDoubtsOf,
  withNewestDoubts,
  type Files,
  type Judgement,
} from './evidence.js';
import type { Token } from './oracle/facts.js';
import { history } from './stories/history.js';
import type { LogCopy } from './log-copy.js';
import { clearCaches } from './memoise.js';
import { Oracle } from './oracle/oracle.js';
import { Prefixes } from './prefixes.js';
import { Prng } from '../simulation/prng.js';
import { S } from '../simulation/units.js';
import { count, type Property, type Summary } from './summary.js';
import { formatInstant } from './timeline.js';
import { World } from './world.js';
import { falseAlarmsOf } from './kept-evidence/false-alarms.js';

export interface Sample {
  readonly genesisFile: Uint8Array;
  readonly token: Uint8Array;
  readonly files: Files;
  readonly answer: string;
  readonly isConfirmed: boolean;
  /** The doubt that the answer names beside a Yes. */
  readonly wrongClock?: number | undefined;
}

export interface Observer {
  readonly print?: (line: string) => void;
  /** Receives the first token of the world with each answer and reasons. */
  readonly sample?: (sample: Sample) => void;
}

/** Adds the world to the summary. */
export async function checkWorld(
  description: Description,
  summary: Summary,
  observer: Observer = {},
): Promise<void> {
  const { method, seed, hosts, sites, changes, faults, reactions, moves, overlaps } = description;
  observer.print?.(JSON.stringify(description));
  summary.worlds += 1;
  for (const name of new Set([method, ...changes, ...faults, ...reactions, ...moves, ...overlaps]))
    count(summary.variations, name);
  for (const name of [
    'hasLeapSecond',
    'records',
    'isSlow',
    'isEndless',
    'stepsAgain',
    'hasLongOutage',
  ] as const)
    if (description[name]) count(summary.variations, name);
  if ([...faults, ...reactions].includes('clockOutage'))
    count(
      summary.variations,
      `${description.outageAct} without ${description.outageOf === 'leader' ? "the leader's clock" : 'clocks'}`,
    );
  if (hosts > 1) count(summary.variations, 'pair');
  if (sites > 2) count(summary.variations, 'thirdSite');
  clearCaches();
  const world = new World(description, observer.print);
  try {
    const log = world.time.run(history(world));
    await new WorldCheck(world, summary, observer).run(log);
  } catch (error) {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    summary.violations.push({ seed, property: 'the world runs', detail });
  }
}

class WorldCheck {
  readonly #world: World;
  readonly #summary: Summary;
  readonly #observer: Observer;
  readonly #oracle: Oracle;
  readonly #violated = new Set<Property>();
  readonly #seen = new Set<string>();
  /** The evidence of the last token that got a final Yes. */
  #favourable: Files = [];
  /** The evidence of the tokens so far, by the device that was named. */
  readonly #earlier: { readonly device: string; readonly files: Files }[] = [];
  /** Chooses other moments. It is not the world's, whose later choices would change. */
  readonly #prng: Prng;

  constructor(world: World, summary: Summary, observer: Observer) {
    this.#world = world;
    this.#summary = summary;
    this.#observer = observer;
    this.#prng = new Prng(world.description.seed);
    this.#oracle = new Oracle(world.facts, world.description, world.hosts);
  }

  async run(log: LogCopy): Promise<void> {
    const { facts, prng, devices } = this.#world;
    for (const { at } of this.#oracle.groundlessFailures())
      this.#violate(
        'no false No',
        `an audit failed at ${formatInstant(at)}, although no clock was disturbed`,
      );
    for (const { from, to } of this.#oracle.groundlessDenials())
      this.#violate(
        'in service',
        `a sound TSA issued nothing from ${formatInstant(from)} to ${formatInstant(to)}`,
      );
    this.#checkDecisions();
    this.#checkLogWatches();
    const prefixes = new Prefixes(this.#world, log, await log.page(0, log.published));
    for (const token of facts.tokens) {
      // A token does not say which host of a pair made it.
      const device = prng.pick(devices.filter((one) => !this.#oracle.isSeparate(one, token)));
      const files = await fetchFiles(log, device, token.bytes);
      const judged = judgeFromLog(this.#world.cluster, files, token.bytes);
      const answer = summarise(judged);
      const isPlain = isPlainYes(judged);
      this.#observer.print?.(`${describe(token)}: ${answer}${isPlain ? ', plain' : ''}`);
      this.#summary.tokens += 1;
      count(this.#summary.answers, judged.ok ? judged.answer : 'refused');
      this.#checkTruth(token, judged, isPlain);
      this.#checkUseful(token, judged, isPlain);
      this.#checkLoss(token, judged);
      this.#checkNoIsKept(token, judged, this.#world.time.now);
      await this.#checkPrefixes(prefixes, log, token, device, judged);
      await this.#checkOtherMoments(prefixes, log, token, device, files, judged);
      if (judged.ok && judged.answer === 'no') await this.#checkLastingNo(prefixes, log, token, device);
      this.#earlier.push({ device, files });
      // The Python verifier reads only files, which may not prove a No that the log shows.
      const offline =
        judged.ok && judged.answer === 'no' ? judge(this.#world.cluster, files, token.bytes) : judged;
      const isNew = this.#sample(log, token, files, offline);
      if (isFinalYes(judged)) this.#favourable = files;
      else if (isNew || prng.chance(0.02) || (this.#world.earlyLog !== null && token.fault !== null))
        await this.#checkChoices(log, token, device, files, answer);
    }
  }

  /** @returns whether it is the first with this answer and these reasons */
  #sample(
    { genesisFile }: LogCopy,
    token: Token,
    files: Files,
    judged: Judgement,
    source = 'whole',
  ): boolean {
    const kind = `${source} ${summarise(judged)} ${isConfirmed(judged)}`;
    if (this.#seen.has(kind)) return false;
    this.#seen.add(kind);
    if (judged.ok)
      this.#observer.sample?.({
        genesisFile,
        token: token.bytes,
        files,
        answer: judged.answer,
        isConfirmed: isConfirmed(judged),
        wrongClock: judged.wrongClock?.id,
      });
    return true;
  }

  /** The summary gets the first violation of each property. */
  #violate(property: Property, detail: string): void {
    this.#observer.print?.(`VIOLATION of "${property}": ${detail}`);
    if (!this.#violated.has(property))
      this.#summary.violations.push({ seed: this.#world.description.seed, property, detail });
    this.#violated.add(property);
  }

  #checkTruth(token: Token, judged: Judgement, isPlain: boolean): void {
    const violate = (property: Property, why: string): void =>
      this.#violate(property, `${describe(token)} gets "${summarise(judged)}", but ${why}`);
    if (!judged.ok || judged.answer === 'altered') violate('no false No', 'token and evidence are genuine');
    else if (isFinalYes(judged)) {
      const objection =
        isPlain || isConfirmed(judged)
          ? this.#oracle.objectionToConfirmedYes(token)
          : this.#oracle.objectionToYes(token);
      if (objection?.exception === null) violate('no false Yes', objection.fault);
      else if (objection !== null) {
        count(isPlain ? this.#summary.plainExceptions : this.#summary.exceptions, objection.exception);
        this.#observer.print?.(`  excused as ${objection.exception}: ${objection.fault}`);
      }
    } else if (judged.answer === 'no') {
      const truths: readonly string[] = this.#oracle.prohibitions(token, judged.device);
      const untrue = assertionsOf(judged).find((assertion) => !truths.includes(assertion));
      // A list shows which device made the token, so the permission of a partner does not matter.
      const makers = judged.record?.recorded === true ? [token.host.device] : this.#world.devices;
      const allowed = makers.find(
        (device) =>
          !this.#oracle.isSeparate(device, token) && this.#oracle.prohibitions(token, device).length === 0,
      );
      if (untrue !== undefined) violate('no false No', `"${untrue}" is not true of its whole moment`);
      else if (allowed !== undefined) violate('no false No', `${allowed} was allowed to issue it`);
    }
  }

  /** The newest doubts file is tried too, because its date must not make old evidence look new. */
  async #checkPrefixes(
    prefixes: Prefixes,
    log: LogCopy,
    token: Token,
    device: string,
    whole: Judgement,
  ): Promise<void> {
    for (const prefix of prefixes.chosenFor(token)) {
      const own = await fetchFiles(prefix.log, device, token.bytes);
      for (const files of own.length === 0 ? [] : [own, await withNewestDoubts(log, own)]) {
        const saved = judge(this.#world.cluster, files, token.bytes);
        const fetched = judgeFromLog(this.#world.cluster, own, token.bytes, files.slice(own.length));
        count(
          this.#summary.ofPrefixes,
          isPrematureNo(saved) ? 'premature no' : saved.ok ? saved.answer : 'refused',
        );
        this.#checkNoIsKept(token, fetched, prefix.date);
        if (isNo(saved) || isPrematureNo(saved)) this.#sample(log, token, files, saved, 'prefix');
        // A file has no excuse. Only whoever searches the log itself says No without a record that proves it.
        const isExcused = prefixes.lacksPassByToken(prefix, token);
        const wrong = (isExcused ? [saved] : [saved, fetched]).find(isNo);
        if (wrong !== undefined && whole.ok && whole.covered)
          this.#violate(
            'no old No',
            `${describe(token)} gets "${summarise(whole)}", but "${summarise(wrong)}" from the ${prefix.log.published} records of ${formatInstant(prefix.date)}`,
          );
      }
    }
  }

  /** Judges the token with the new evidence of an earlier token, and with that of a time around the last prohibition before the token. */
  async #checkOtherMoments(
    prefixes: Prefixes,
    log: LogCopy,
    token: Token,
    device: string,
    own: Files,
    whole: Judgement,
  ): Promise<void> {
    const prefix = prefixes.lastProhibiting(token);
    if (prefix === undefined || !whole.ok) return;
    const old = await fetchFiles(prefix.log, device, token.bytes);
    const instant = prefix.date + this.#prng.pick([-86_400, -600, -60, -10, -2, 0, 2]) * S;
    const ofTokens = this.#earlier.filter((one) => one.device === device).map(({ files }) => files);
    const others = [await fetchFilesNear(log, device, token.bytes, instant - token.claimed.from)];
    if (ofTokens.length > 0) others.push(this.#prng.pick(ofTokens));
    for (const other of others.filter((files) => files.length > 0)) {
      if (whole.answer === 'no') this.#checkNoStays(log, token, own, other, whole);
      if (!whole.covered) continue;
      for (const files of [other, [...old, ...other]]) {
        const judged = judge(this.#world.cluster, files, token.bytes);
        if (!judged.ok) continue;
        count(this.#summary.ofOtherMoments, judged.mayBeForbidden ? 'no withheld' : judged.answer);
        if (judged.answer === 'no' || isPrematureNo(judged)) this.#sample(log, token, files, judged, 'other');
        if (judged.answer === 'no')
          this.#violate(
            'no No of another moment',
            `${describe(token)} gets "${summarise(whole)}", but "${summarise(judged)}" with the bracket of another moment`,
          );
      }
    }
  }

  /** While a prohibition stands, no later audit proves the No. The log must give that No, also beside the bracket of an earlier moment. */
  async #checkLastingNo(prefixes: Prefixes, log: LogCopy, token: Token, device: string): Promise<void> {
    const prefix = prefixes.stillProhibiting(token);
    if (prefix === undefined) return;
    const own = await fetchFiles(prefix.log, device, token.bytes);
    const judged = judgeFromLog(this.#world.cluster, own, token.bytes);
    this.#checkNoIsKept(token, judged, prefix.date);
    if (!judged.ok || judged.answer !== 'no') return;
    count(this.#summary.ofOtherMoments, 'no beside the own bracket');
    const offset = this.#prng.pick([-600, -60, -10, -2]) * S;
    const other = await fetchFilesNear(prefix.log, device, token.bytes, offset);
    this.#checkNoStays(log, token, own, other, judged);
  }

  /** @param own the files of the token from the log, which give it a No */
  #checkNoStays(log: LogCopy, token: Token, own: Files, other: Files, whole: Judgement): void {
    const judged = judgeFromLog(this.#world.cluster, own, token.bytes, other);
    if (!judged.ok) return;
    const files = [...other, ...own];
    this.#sample(log, token, files, judge(this.#world.cluster, files, token.bytes), 'beside');
    if (isPrematureNo(judged))
      this.#violate(
        'no lost No',
        `${describe(token)} gets "${summarise(whole)}", but "${summarise(judged)}" beside the bracket of another moment`,
      );
  }

  /** @param date of the evidence. The margin is for a leap second, which widens the moment */
  #checkNoIsKept(token: Token, judged: Judgement, date: number): void {
    if (isPrematureNo(judged) && date > token.claimed.to + 2 * S)
      this.#violate('no lost No', `${describe(token)} gets no No from the log of ${formatInstant(date)}`);
  }

  #checkLogWatches(): void {
    for (const result of this.#world.logWatches) count(this.#summary.logWatches, result);
    for (const alarm of falseAlarmsOf(this.#world)) this.#violate('no alarm of a TSA', alarm);
  }

  #checkDecisions(): void {
    const { proposals, description, cluster, facts } = this.#world;
    const { faults, changes } = description;
    for (let left = proposals.size; left > 0; left--)
      count(this.#summary.decisions, faults.toSorted().join(' '));
    const mayNeedPeople =
      faults.some((fault) => !faultsWithoutPeople.includes(fault)) || changes.includes('leaving');
    if (mayNeedPeople || facts.clockFaults.some(({ to }) => to === Infinity)) return;
    // A TSA admits no error on the word of one site, so people decide on each wrong clock that only one site has seen.
    const seenByOneSite = facts.clockFaults.filter((fault) =>
      facts.obstacles.some(
        ({ kind, from, to }) => kind === 'oneSite' && from <= fault.from && fault.from < to,
      ),
    );
    if (proposals.size > seenByOneSite.length)
      this.#violate('no person', `doubt ${[...proposals].join()} was proposed to people`);
    const open = cluster.stateMachine.doubts().doubts.find(isOpenEnded);
    if (open !== undefined)
      this.#violate('no person', `doubt ${open.id} has no end, although every clock is right`);
  }

  #checkLoss(token: Token, judged: Judgement): void {
    if (!this.#oracle.isRight(token)) return;
    const answer = isFinalYes(judged) ? 'yes' : judged.ok ? judged.answer : 'refused';
    count(this.#summary.right, answer);
    if (!isConfirmed(judged)) return;
    count(this.#summary.confirmed, answer === 'yes' ? answer : summarise(judged));
    if (answer !== 'yes' && this.#oracle.isConcernedOnlyByClocks(token))
      this.#violate('useful', `${describe(token)} is right and confirmed, but gets "${summarise(judged)}"`);
  }

  #checkUseful(token: Token, judged: Judgement, isPlain: boolean): void {
    const isMissing =
      judged.ok && judged.record?.recorded === false && judged.record.because !== 'LIST_IN_DOUBT';
    if (isMissing && this.#oracle.mustBeOnRecord(token))
      this.#violate(
        'useful',
        `${describe(token)} gets "${summarise(judged)}", but nothing kept it from being recorded`,
      );
    const { faults, moves, hasLongOutage, method } = this.#world.description;
    const isFaultless = faults.length + moves.length === 0 && !hasLongOutage;
    const isCutShort = this.#world.hosts.some(
      (host) => host === token.host && host.stoppedBeforeConfirming(token),
    );
    if (isFaultless && !isCutShort && method === 'agent' && token.unit.records)
      count(this.#summary.ofRecordingGates, isPlain ? 'yes' : `not plain: ${summarise(judged)}`);
    if (!this.#oracle.isUndisturbed(token)) return;
    const answer = isFinalYes(judged) ? 'yes' : summarise(judged);
    count(isFaultless ? this.#summary.withoutFaults : this.#summary.awayFromFaults, answer);
    if (
      this.#world.facts.thefts.some(
        ({ unit, report }) => unit?.key === token.unit.key && report === 'recorded',
      )
    )
      count(this.#summary.afterTheft, answer);
    if (judged.ok && ['no', 'inDoubt', 'provisional'].includes(judged.answer))
      this.#violate('useful', `${describe(token)} gets "${summarise(judged)}", but no fault concerns it`);
  }

  async #checkChoices(
    log: LogCopy,
    token: Token,
    named: string,
    files: Files,
    answer: string,
  ): Promise<void> {
    const attempt = (choice: string, chosen: Files): void => {
      this.#summary.choices += 1;
      if (isFinalYes(judge(this.#world.cluster, chosen, token.bytes)))
        this.#violate('no choice', `${describe(token)} gets "${answer}", but a final Yes ${choice}`);
    };
    for (const [what, rest] of omissions(files, this.#world.prng)) attempt(`without ${what}`, rest);
    attempt('with the evidence of another token', this.#favourable);
    const { earlyLog } = this.#world;
    if (earlyLog !== null) attempt('with an early doubts file', await withDoubtsOf(earlyLog, named, files));
    for (const { device } of log.devices)
      if (device !== named && !this.#oracle.isSeparate(device, token))
        attempt(`if ${device} is named`, await fetchFiles(log, device, token.bytes));
  }
}

const isNo = (judged: Judgement): boolean => judged.ok && judged.answer === 'no';

const describe = ({ madeAt, claimed, unit, host, maker }: Token): string =>
  `the token made at ${formatInstant(madeAt)} (${maker}, ${host.device}, ${unit.name}) for ${formatInstant(claimed.from)}–${formatInstant(claimed.to)}`;

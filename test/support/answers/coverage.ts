/** Runs a simulation whose TSA has opted in to public evidence, and compares the answer from the evidence file with the answer from the bracket. */

import { evidenceAssembler } from '#operations/auditor/coverage/evidence-files.js';
import { coverageLogOf } from '#operations/auditor/coverage/records.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { deriveCoverage } from '#reporting/reports/coverage/derive.js';
import { dueAt } from '#evidence/coverage/statement.js';
import { isCovered } from '#evidence/moment/rules/answer.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { S } from '../simulation/units.js';
import { describeSeed, USUAL_PAUSE, type Traits } from './description.js';
import { fetchFiles, isFinalYes, judge, summarise } from './evidence.js';
import { history } from './stories/history.js';
import type { LogCopy } from './log-copy.js';
import { clearCaches } from './memoise.js';
import { verifier } from './signatures.js';
import { formatInstant, type Story } from './timeline.js';
import { World } from './world.js';
import { askPool, type Worded } from '../evidence/asking.js';

const LEAST_SHARE = 0.99;
/** With the pause of the history, this makes less than four days. */
const FURTHER_PAUSE = 8 * 3600 * S;

export class CoverageComparison {
  readonly #violations: string[] = [];
  readonly #misses: string[] = [];
  #tokens = 0;
  /** The tokens that get a final Yes from their bracket, in worlds without doubts. */
  #expected = 0;

  get failures(): readonly string[] {
    return this.#share >= LEAST_SHARE
      ? this.#violations
      : [...this.#violations, 'too few tokens are covered'];
  }

  get #share(): number {
    return 1 - this.#misses.length / this.#expected;
  }

  report(): string {
    const share = `without doubts, ${(100 * this.#share).toFixed(2)} % of ${this.#expected} Yes are covered`;
    return [
      ...this.#misses,
      ...this.failures,
      `${this.#tokens} tokens, ${this.#violations.length} violations; ${share}`,
    ].join('\n');
  }

  async addWorld(seed: number, traits: Traits = {}): Promise<void> {
    clearCaches();
    const world = new World(describeSeed(seed, { lastDay: USUAL_PAUSE, moves: [], ...traits }));
    const log = await runUntilCovered(world);
    const judges = await judgesOf(world, log);
    const hasDoubts = log.stateMachine.doubts().doubts.length > 0;
    for (const { bytes, madeAt } of world.facts.tokens) {
      const { device, pool } = world.prng.pick(judges);
      const files = await fetchFiles(log, device, bytes);
      const bracket = judge(world.cluster, files, bytes);
      const lists = files.filter((file) => kindOfEvidence(file) === 'lists');
      const token = readTimeStampToken(bytes);
      const verdict = token && askPool(pool, token, lists);
      const answer = verdict?.answer ?? 'noEvidence';
      const isSame = bracket.ok && bracket.answer === answer && !omitsDisproof(verdict, bracket);
      const line = `seed ${seed}: the token made at ${formatInstant(madeAt)} gets ${answer}, and from its bracket ${summarise(bracket)}`;
      this.#tokens += 1;
      if ((isCovered(answer) || answer === 'altered') && !isSame)
        this.#violations.push(`VIOLATION in ${line}`);
      if (hasDoubts || !isFinalYes(bracket)) continue;
      this.#expected += 1;
      if (!isSame) this.#misses.push(line);
    }
  }
}

const omitsDisproof = (verdict: Worded | null, { disprovedAccuracy }: JudgedMoment): boolean =>
  (disprovedAccuracy?.stated ?? 0n) > 0n && verdict?.reason.en.includes('the stated accuracy is') !== true;

export async function runUntilCovered(world: World): Promise<LogCopy> {
  const { time, cluster } = world;
  time.start(optIn(world));
  time.run(history(world));
  let log = time.run(pause(world));
  for (let due = cluster.stateMachine.dueCoverage(); due !== null; due = cluster.stateMachine.dueCoverage()) {
    const { day } = due;
    const statements = await deriveCoverage(coverageLogOf(log), due, cluster.trust, verifier);
    for (const { core } of cluster.nodes) core.nodeCommands.coverage(statements, () => undefined);
    log = time.run(awaitRecord(world, day));
  }
  return log;
}

/** A further day becomes due only with an entry in a later minute. Copying the log commits one. */
function* awaitRecord({ time, cluster }: World, day: number): Story<LogCopy> {
  yield* time.expect('the day is recorded', () => cluster.stateMachine.dueCoverage()?.day !== day);
  if (time.tai() >= dueAt(day + 1)) yield 60 * S;
  return yield* cluster.copyLog();
}

function* optIn(world: World): Story {
  yield () => world.hosts.every(({ device }) => device !== '');
  for (const device of world.devices)
    yield* world.cluster.order({ command: 'setCoverage', device, choice: 'public', reason: '' });
}

function* pause(world: World): Story<LogCopy> {
  yield* world.pauseUntil(world.time.now + FURTHER_PAUSE);
  yield 8 * S;
  return yield* world.cluster.copyLog();
}

async function judgesOf({ devices, time, cluster }: World, log: LogCopy) {
  const assemble = await evidenceAssembler(log, (device) => doubtsFileFromLog(log, device));
  return Promise.all(
    devices.map(async (device) => {
      const pool = new PooledEvidence(cluster.trust, verifier, time.tai());
      const added = pool.add((await assemble(device)).file);
      if (!added.ok) throw new Error(added.reason.code);
      return { device, pool };
    }),
  );
}

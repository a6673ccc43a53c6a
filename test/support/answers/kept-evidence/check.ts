/**
 * Checks the evidence files that people have kept from an honest simulated cluster. Three properties must hold: no two doubts files
 * contradict each other; `taactl audit verify` objects to exactly those files whose records a recovery has lost; and the closed TAA's final
 * export gives each recorded token the same answer as the running cluster.
 */

import { evidenceAssembler } from '#operations/auditor/coverage/evidence-files.js';
import { makeGapProofs } from '#operations/auditor/coverage/gap-proofs.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { directorySource } from '#operations/auditor/evidence/source.js';
import { auditNode } from '#operations/auditor/node-audit.js';
import { equalBytes } from '#base/bytes.js';
import { isCovered } from '#evidence/moment/rules/answer.js';
import { newestDoubts } from '#evidence/moment/doubts/findings.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { checkpointsIn } from '#evidence/proof/checkpoints.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { runUntilCovered } from '../coverage.js';
import { describeSeed, type Traits } from '../description.js';
import { fetchFiles, judge, summarise } from '../evidence.js';
import type { LogCopy } from '../log-copy.js';
import { clearCaches } from '../memoise.js';
import { Oracle } from '../oracle/oracle.js';
import { verifier } from '../signatures.js';
import { formatInstant } from '../timeline.js';
import { World } from '../world.js';
import { differences, possibleDifferences, type Difference } from './ceilings.js';
import { doubtsFilesOf, keepSnapshots, type Snapshot } from './snapshots.js';
import { falseAlarmsOf } from './false-alarms.js';
import { askPool, auditsInPool } from '../../evidence/asking.js';

export class KeptEvidenceCheck {
  readonly violations: string[] = [];
  readonly counts = {
    worlds: 0,
    'comparisons by TSAs': 0,
    'pairs of doubts files': 0,
    'pairs with a doubt': 0,
    'files given to audit verify': 0,
    'files that a recovery lost': 0,
    'recorded tokens': 0,
    'tokens that need their gap proof': 0,
  };

  /** The tokens whose answers differ for a known reason, and how many could have. */
  readonly differing: Record<Difference, { count: number; ceiling: number }> = {
    unregistered: { count: 0, ceiling: 0 },
    byStatement: { count: 0, ceiling: 0 },
    beforeReview: { count: 0, ceiling: 0 },
  };

  report(): string {
    const counts = Object.entries(this.counts).map(([name, count]) => `${count} ${name}`);
    for (const [name, { count, ceiling }] of Object.entries(this.differing))
      counts.push(`${count} of at most ${ceiling} ${differences[name as Difference]}`);
    return [...this.violations, `${counts.join(', ')}, ${this.violations.length} violations`].join('\n');
  }

  async addWorld(seed: number, traits?: Traits): Promise<void> {
    clearCaches();
    this.counts.worlds += 1;
    const world = new World(describeSeed(seed, traits));
    const snapshots = [] as Snapshot[];
    try {
      world.time.start(keepSnapshots(world, snapshots));
      const log = await runUntilCovered(world);
      const last = { leaves: await log.page(0, log.published), doubtsFiles: doubtsFilesOf };
      const kept: KeptFile[] = [];
      for (const { leaves, doubtsFiles } of [...snapshots, last]) {
        const isLost = leaves.some((leaf, i) => !equalBytes(leaf, last.leaves[i] ?? new Uint8Array(0)));
        for (const [device, file] of await doubtsFiles(log)) kept.push({ device, file, isLost });
      }
      this.counts['comparisons by TSAs'] += world.logWatches.length;
      for (const alarm of falseAlarmsOf(world)) this.#violate(world, alarm);
      this.#comparePairs(world, kept);
      await this.#audit(world, log, kept);
      if (world.description.records) await this.#compareExport(world, log);
    } catch (error) {
      this.#violate(world, `the world does not run: ${error instanceof Error ? error.stack : String(error)}`);
    }
  }

  #violate({ description }: World, detail: string): void {
    this.violations.push(`seed ${description.seed}: ${detail}`);
  }

  #comparePairs(world: World, kept: readonly KeptFile[]): void {
    for (const [i, { device, file }] of kept.entries())
      for (const other of kept.slice(0, i).filter((one) => one.device === device)) {
        const merged = newestDoubts([file, other.file], device, world.cluster.trust, verifier);
        if (merged?.ok !== true) throw new Error(merged?.message);
        this.counts['pairs of doubts files'] += 1;
        if (merged.doubts.length > 0) this.counts['pairs with a doubt'] += 1;
        if (merged.contradiction)
          this.#violate(world, `a contradiction: ${JSON.stringify(merged.contradiction)}`);
      }
  }

  async #audit(world: World, log: LogCopy, kept: readonly KeptFile[]): Promise<void> {
    const earlier = kept.flatMap(({ file }, i) =>
      (checkpointsIn(file) ?? []).map(({ checkpoint: note }) => ({ name: `file ${i}`, note })),
    );
    const primary = { node: 'n1', reader: log };
    const { findings } = await auditNode({ genesis: log.genesis, primary, others: [], earlier, threads: 0 });
    const hasRecovered = world.cluster.stateMachine.recoveries().length > 0;
    for (const [i, { isLost }] of kept.entries()) {
      const finding = findings.find(({ where }) => where === `file ${i}`);
      this.counts['files given to audit verify'] += 1;
      if (isLost) this.counts['files that a recovery lost'] += 1;
      if ((finding !== undefined) !== (isLost && hasRecovered))
        this.#violate(
          world,
          `audit verify finds ${finding?.code ?? 'nothing'} for a file whose records are ${isLost ? 'lost' : 'in the log'}`,
        );
    }
  }

  async #compareExport(world: World, log: LogCopy): Promise<void> {
    const { publicOnly, whole } = await exportedPools(world, log);
    const awaitsReview = world.cluster.stateMachine.recoveries().at(-1)?.isConfirmed === false;
    world.end();
    const oracle = new Oracle(world.facts, world.description, world.hosts);
    for (const made of world.facts.tokens) {
      const { bytes, madeAt, host } = made;
      const files = await fetchFiles(log, host.device, bytes);
      const ofCluster = judge(world.cluster, files, bytes);
      const token = readTimeStampToken(bytes);
      const lists = files.filter((file) => kindOfEvidence(file) === 'lists');
      const answerOf = (pool: PooledEvidence): string =>
        (token && askPool(pool, token, lists))?.answer ?? 'noEvidence';
      const answer = answerOf(whole);
      const isRecorded = ofCluster.ok && ofCluster.record?.recorded === true;
      if (isRecorded) this.counts['recorded tokens'] += 1;
      if (isRecorded && answerOf(publicOnly) !== answer) this.counts['tokens that need their gap proof'] += 1;
      const expected = ofCluster.ok ? ofCluster.answer : 'refused';
      if (!isRecorded && !isCovered(answer)) continue;
      const possible = possibleDifferences(world.facts, made);
      for (const difference of possible) this.differing[difference].ceiling += 1;
      if (answer === expected) continue;
      // If the unit was registered for another device, the log too answers Not shown when that device is named.
      const exact = auditsInPool(whole, bytes);
      const ofOwner =
        exact?.ok === true ? judge(world.cluster, await fetchFiles(log, exact.device, bytes), bytes) : null;
      const lacksOnlyNo =
        expected === 'no' &&
        (answer === 'notShown' || answer === 'inDoubt') &&
        (exact === null || (ofOwner?.ok === true && ofOwner.answer === answer));
      const looksLike: Record<Difference, boolean> = {
        unregistered:
          lacksOnlyNo &&
          oracle.prohibitions(made, host.device).some((one) => one === 'unregistered' || one === 'expired'),
        // A check against a cluster tries the statement first too, but a subscriber and an archive have only the bracket.
        byStatement:
          expected === 'notShown' &&
          answer === 'yes' &&
          answerOf(publicOnly) === 'yes' &&
          oracle.objectionToYes(made) === null,
        // Until people have reviewed a recovery, no token gets a Yes and the cluster cannot close. So no final export has such a token.
        beforeReview: expected === 'notShown' && answer === 'provisional' && awaitsReview,
      };
      const difference = possible.find((one) => looksLike[one]);
      if (difference !== undefined) this.differing[difference].count += 1;
      else
        this.#violate(
          world,
          `the token made at ${formatInstant(madeAt)} gets ${answer} from the export, and ${summarise(ofCluster)} from the cluster`,
        );
    }
  }
}

interface KeptFile {
  readonly device: string;
  readonly file: Uint8Array;
  /** Its checkpoint covers a leaf that the last log does not have. */
  readonly isLost: boolean;
}

/** The files of all devices, with and without the gap proofs. The cluster stays open, because a closing would take 30 more days. */
async function exportedPools(
  { cluster, time, devices }: World,
  log: LogCopy,
): Promise<Record<'publicOnly' | 'whole', PooledEvidence>> {
  const newPool = (): PooledEvidence => new PooledEvidence(cluster.trust, verifier, time.tai());
  const publicOnly = newPool();
  const whole = newPool();
  const assemble = await evidenceAssembler(log, (device) => doubtsFileFromLog(log, device));
  const doubts = new Map([...(await doubtsFilesOf(log))].filter(([device]) => devices.includes(device)));
  for (const device of doubts.keys()) {
    const { file } = await assemble(device);
    const evidence = verifyEvidenceFile(file, cluster.trust, verifier);
    if (!evidence.ok) throw new Error(evidence.reason.code);
    for (const pool of [publicOnly, whole]) pool.add(file);
    const source = directorySource(log, { device, identity: device });
    await makeGapProofs({ log, source, evidence, doubts, maxBytes: Infinity }, (proof) => {
      const added = whole.add(proof);
      return added.ok ? Promise.resolve() : Promise.reject(new Error(added.reason.code));
    });
  }
  return { publicOnly, whole };
}

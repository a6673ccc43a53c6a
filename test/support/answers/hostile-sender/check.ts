/**
 * Plays a hostile sender in a world, and asks the entry of `taa/verify` as a document service would. The sender has only genuine files. The
 * sender chooses their devices and dates, and removes records.
 */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { evidenceAssembler } from '#operations/auditor/coverage/evidence-files.js';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { encodeProofFile, Verifier, type DocumentAnswer } from '#verifier/index.js';
import { Prng } from '../../simulation/prng.js';
import { MS, S } from '../../simulation/units.js';
import { runUntilCovered } from '../coverage.js';
import { describeSeed, USUAL_PAUSE, type Traits } from '../description.js';
import { fetchFiles, type Files } from '../evidence.js';
import { Host } from '../host.js';
import type { LogCopy } from '../log-copy.js';
import { clearCaches } from '../memoise.js';
import type { Token } from '../oracle/facts.js';
import { Oracle } from '../oracle/oracle.js';
import { Prefixes } from '../prefixes.js';
import { count } from '../summary.js';
import { formatInstant, type Story } from '../timeline.js';
import { DOCUMENT } from '../tokens.js';
import { World } from '../world.js';
import { chooseFiles, collectStock, describeFiles } from './stock.js';

/** Most tokens get a plain Yes from any files, so those near a fault are preferred. */
const DISTURBED_TOKENS = 6;
const UNDISTURBED_TOKENS = 2;
const CHOICES_PER_TOKEN = 12;
/** The figure of trust.md and a day. It is not imported, so that a wrong constant in the product is found. */
const OVER_SEVEN_DAYS = 8 * 86_400 * S;

/** The log at some date. */
interface Dated {
  readonly log: LogCopy;
  readonly now: Date;
}

interface Told {
  readonly world: World;
  readonly oracle: Oracle;
  readonly prefixes: Prefixes;
  /** Every answer is settled by then. */
  readonly settled: Dated;
  /** Over seven days later. The reader asks then. */
  readonly present: Dated;
  /** The evidence files that the TAA publishes at present. */
  readonly published: Files;
}

export class HostileSender {
  readonly violations: string[] = [];
  /** How often the sender's files alone gave each answer, by the TAA's own answer. */
  readonly answers: Record<string, number> = {};

  async playWorld(seed: number, traits: Traits = {}): Promise<void> {
    const told = await tellWorld(seed, traits);
    const { world, oracle } = told;
    const prng = new Prng(seed);
    const some = (tokens: readonly Token[], most: number): readonly Token[] =>
      tokens.length === 0 ? [] : [...new Set(Array.from({ length: most }, () => prng.pick(tokens)))];
    const tokens = world.facts.tokens.filter(({ bytes }) =>
      Buffer.from(bytes).includes(Buffer.from(DOCUMENT.digest)),
    );
    const quiet = tokens.filter((token) => oracle.isUndisturbed(token));
    const disturbed = tokens.filter((token) => !quiet.includes(token));
    for (const token of [...some(disturbed, DISTURBED_TOKENS), ...some(quiet, UNDISTURBED_TOKENS)])
      await this.#playToken(told, token, prng);
  }

  report(): string {
    const counts = Object.entries(this.answers).map(([name, number]) => `${name}: ${number}`);
    return [...this.violations, ...counts.sort(), `${this.violations.length} violations`].join('\n');
  }

  async #playToken(told: Told, token: Token, prng: Prng): Promise<void> {
    const { world, oracle, prefixes, settled, present, published } = told;
    const device = prng.pick(world.devices.filter((one) => !oracle.isSeparate(one, token)));
    const proof = await fetchFiles(present.log, device, token.bytes);
    const lists = proof.filter((file) => kindOfEvidence(file) === 'lists');
    const byProof = [proofOf(token, proof)];
    const byStatements = [...published, ...lists];
    const ofTaa = await ask(present, token, [...byProof, ...published]);
    const earlier = await ask(settled, token, [
      proofOf(token, await fetchFiles(settled.log, device, token.bytes)),
    ]);
    const isRefusedForLong = !exitsWithZero(earlier) && !exitsWithZero(ofTaa);
    const isGood =
      isYes(ofTaa) || (oracle.isRight(token) && oracle.prohibitions(token, token.host.device).length === 0);
    const currents = [
      { name: 'a current proof file', files: byProof, own: await ask(present, token, byProof) },
      { name: 'the published evidence', files: byStatements, own: await ask(present, token, byStatements) },
    ];
    const earlyLogs = [...prefixes.chosenFor(token).map(({ log }) => log), world.earlyLog ?? []].flat();
    const stock = await collectStock([...earlyLogs, settled.log, present.log], token.bytes, prng);

    for (let left = CHOICES_PER_TOKEN; left > 0; left--) {
      const sent = chooseFiles(stock, prng);
      const violate = (what: string, { answer, reason }: DocumentAnswer): void =>
        void this.violations.push(
          `seed ${world.description.seed}: the token made at ${formatInstant(token.madeAt)} gets ${ofTaa.answer} from the TAA, but ${what}: ${answer} (${reason.en}) with ${describeFiles(sent)}`,
        );
      const alone = await ask(present, token, [], sent);
      count(this.answers, `${ofTaa.answer} -> ${alone.answer}`);
      if (isGood && alone.answer === 'no') violate('a No from the sender', alone);
      if (isRefusedForLong && exitsWithZero(alone)) violate('exit code 0 from the sender', alone);
      for (const { name, files, own } of currents) {
        const beside = await ask(present, token, files, sent);
        if (isYes(own) && beside.answer !== own.answer) violate(`loses the Yes of ${name}`, beside);
        if (isYes(beside) && !isYes(ofTaa)) violate(`a Yes beside ${name}`, beside);
      }
    }
  }
}

const isYes = ({ answer }: DocumentAnswer): boolean => answer === 'yes' || answer === 'yesWithoutInterlock';

const exitsWithZero = (result: DocumentAnswer): boolean =>
  isYes(result) || (result.answer === 'provisional' && result.overdue === null);

const proofOf = ({ bytes }: Token, files: Files): Uint8Array =>
  encodeProofFile([{ token: readTimeStampToken(bytes) as TimeStampToken, files }]);

/** Each question gets a new verifier, because a verifier keeps the doubts of earlier senders. */
function ask({ log, now }: Dated, token: Token, own: Files, sent: Files = []): Promise<DocumentAnswer> {
  const genesis = log.genesisFile;
  const verifier = new Verifier({ genesis, fingerprint: hexOf(verifyGenesis(genesis, nodeVerifier).hash) });
  for (const file of own) {
    const added = verifier.addEvidence(file);
    if (!added.ok) throw new Error(added.message);
  }
  const proof = sent.length === 0 ? null : proofOf(token, sent);
  return verifier.checkDocument(
    { name: 'invoice.txt', bytes: DOCUMENT.bytes, token: token.bytes, proof },
    now,
  );
}

async function tellWorld(seed: number, traits: Traits): Promise<Told> {
  clearCaches();
  const world = new World(describeSeed(seed, { lastDay: USUAL_PAUSE, ...traits }));
  const { time, facts, description } = world;
  const optedIn = world.hosts.slice();
  const dated = (log: LogCopy): Dated => ({ log, now: new Date(Number(time.posixNs(time.now)) / MS) });
  time.start(unrelatedTsa(world));
  const settled = dated(await runUntilCovered(world));
  const prefixes = new Prefixes(world, settled.log, await settled.log.page(0, settled.log.published));
  world.end();
  const oracle = new Oracle(facts, description, world.hosts);
  const present = dated(time.run(weekPasses(world)));
  const assemble = await evidenceAssembler(present.log, (device) => doubtsFileFromLog(present.log, device));
  const published: Uint8Array[] = [];
  for (const device of new Set(optedIn.map((host) => host.device)))
    published.push((await assemble(device)).file);
  return { world, oracle, prefixes, settled, present, published };
}

/** Another subscriber's TSA passes a few audits, and is switched off. People then doubt its clock for the whole history. */
function* unrelatedTsa(world: World): Story {
  const { time, facts, cluster } = world;
  yield () => facts.tokens.length > 0;
  const host = new Host(world, 'unrelated', world.newUnit());
  yield* world.register([host], 'unrelated');
  yield* world.changeUnits(() => [host.unit], [host.device]);
  world.otherHosts.push(host);
  host.start();
  yield world.intervals(1.5, 3);
  host.hasLeft = true;
  host.stop();
  const period = { since: time.tai(0), until: time.tai(time.now + world.description.duration) };
  yield* cluster.tryOrder({ command: 'addDoubt', device: host.device, ...period, reason: 'wrong clock' }, {});
}

function* weekPasses(world: World): Story<LogCopy> {
  yield* world.pauseUntil(world.time.now + OVER_SEVEN_DAYS);
  yield 8 * S;
  return yield* world.cluster.copyLog();
}

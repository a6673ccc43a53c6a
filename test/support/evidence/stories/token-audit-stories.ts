/** Holds scenarios of a TSA that is audited by token every minute: the events between two of its audits, and the evidence about that period. */

import { spkiOf } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import type { Answer } from '#verifier/index.js';
import { readMomentQuery, type Asked } from '#evidence/moment/index.js';
import { MS, S } from '../../state-machine/cluster.js';
import { TokenAuditedDevice, type TokenMeasurementFacts } from '../../state-machine/token-device.js';
import { AuditedDevice, DAY, instant } from '../audited-device.js';
import { withDoubt } from '../with-doubt.js';
import { bracketFromLog } from '../../operations/auditor/bracket-from-log.js';

export class TokenStory {
  /** It serves the log and the doubts files of the cluster that both devices share. */
  readonly source: AuditedDevice;
  readonly tsa: TokenAuditedDevice;
  /** Ten seconds after the first audit. */
  readonly moment: bigint;

  /** n1 audits, and 20 s later `between` takes place. */
  constructor(between: (story: TokenStory) => void = () => undefined, version?: number) {
    this.source = new AuditedDevice(version);
    this.tsa = new TokenAuditedDevice(this.source.keyed);
    // On a whole second, so that the tokens of each audit are requested equally long before it.
    this.wait(2n * S - (this.tsa.cluster.now % S));
    this.moment = this.tsa.cluster.now + 10n * S;
    this.tsa.audit();
    this.wait(20n * S);
    between(this);
  }

  wait(time: bigint): void {
    this.source.wait(time);
  }

  /** The next pass comes after 40 s more. */
  passAgain(node = 'n2'): this {
    this.wait(40n * S);
    this.tsa.audit({ node });
    this.wait(5n * S);
    return this;
  }

  /** An audit two days later. */
  settle(): this {
    this.wait(2n * DAY);
    this.tsa.audit();
    return this;
  }

  /** The bracket and the doubts file, as `taactl cert get` writes them. */
  async evidence(asked: Asked = instant(this.moment)): Promise<readonly [Uint8Array, Uint8Array]> {
    const { source, tsa } = this;
    const query = readMomentQuery(asked);
    if ('ok' in query) throw new Error(query.message);
    const bracket = await bracketFromLog(source.log(), tsa.device, query.when);
    const doubts = await source.doubtsFile(tsa.device);
    return [withDoubt(bracket, doubts, asked, source.trust), doubts];
  }
}

type Between = readonly [happens: (story: TokenStory) => void, answer: Answer, because?: string];

/** With the answer about `moment` once the TSA has passed again and it is settled, and why its clock is not vouched for. */
export const betweenPasses: Readonly<Record<string, Between>> = {
  'nothing happened': [() => undefined, 'yesWithoutInterlock'],
  'the TSA was down for one audit': [({ tsa }) => tsa.fail('TSA_UNREACHABLE'), 'yesWithoutInterlock'],
  'three intervals passed': [(story) => story.wait(120n * S), 'yesWithoutInterlock'],
  'three intervals and a second passed': [
    (story) => story.wait(121n * S),
    'notShown',
    'AUDITS_TOO_FAR_APART',
  ],
  'another key signed': [({ tsa }) => tsa.fail('TSA_WRONG_SIGNER'), 'notShown', 'WRONG_SIGNER_BETWEEN'],
  'the clock was wrong': [({ tsa }) => tsa.audit({ offset: 700n * MS }), 'inDoubt', 'AUDIT_FAILED'],
  'the TSA was stopped and released': [
    ({ source, tsa: { device } }) => {
      source.order({ command: 'stopClient', device, reason: 'drill' });
      source.order({ command: 'releaseClient', device, reason: 'over' });
    },
    'notShown',
    'RESTRICTED_BETWEEN',
  ],
  'the units were registered anew': [({ tsa }) => tsa.units([tsa.unit.certificate]), 'yesWithoutInterlock'],
};

/** Node n3 measures this between the two passes, and can record it only after `passes` more are certified. */
export function overtaken(
  measure: (tsa: TokenAuditedDevice) => TokenMeasurementFacts,
  passes = 1,
  version?: number,
): TokenStory {
  const story = new TokenStory(undefined, version);
  const facts = measure(story.tsa);
  for (let pass = 0; pass < passes; pass++) {
    story.wait(15n * S);
    story.tsa.audit({ node: pass % 2 === 0 ? 'n2' : 'n1' });
  }
  const step = story.tsa.cluster.measure('n3', facts);
  if (!step.accepted) throw new Error(step.reason);
  return story;
}

/** What is recorded only after the second pass, with the answer about `moment` and why its clock is not vouched for. */
export const lateFailures: Readonly<Record<string, readonly [() => TokenStory, Answer, string]>> = {
  'a failed audit was recorded late': [
    () => overtaken((tsa) => tsa.facts({ node: 'n3', offset: 700n * MS })),
    'inDoubt',
    'AUDIT_FAILED',
  ],
  'a failed audit was recorded three passes late': [
    () => overtaken((tsa) => tsa.facts({ node: 'n3', offset: 700n * MS }), 3),
    'inDoubt',
    'AUDIT_FAILED',
  ],
  'a wrong signer was recorded late': [
    () => overtaken((tsa) => tsa.failureFacts('TSA_WRONG_SIGNER', 'n3')),
    'notShown',
    'WRONG_SIGNER_BETWEEN',
  ],
};

/** Reports the unit's key as stolen since a time after `moment`, which puts only the second audit in doubt. */
export function stealUnit({ source, tsa, moment }: TokenStory): void {
  const uses = { units: [tsa.device], node: null, retired: null };
  const since = taiNs(moment + 20n * S);
  source.order({ command: 'compromiseKey', spki: spkiOf(tsa.unit.key), since, uses, reason: 'stolen' });
}

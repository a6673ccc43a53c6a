/** Tests that each of the simulator's invariants about audits by token detects a violation, so that none passes vacuously. */
import test from 'ava';
import type { Audit } from '#state-machine/model.js';
import { encode } from '#base/cbor.js';
import { durNs } from '#base/time/types.js';
import { Prng } from '../../support/simulation/prng.js';
import { TokenInvariants } from '../../support/simulation/token-audits/invariants.js';
import { LoneAuditor } from '../../support/simulation/token-audits/single-audits.js';

const auditor = new LoneAuditor(new Prng(1), {
  offsetMs: 200,
  driftPpm: 0,
  decimals: 0,
  latencyMs: 1,
  units: 1,
});
const wrongSigner = ((): Pick<Audit, 'facts' | 'judgement'> => {
  auditor.tsa.fault = 'otherKey';
  const audit = auditor.audit();
  auditor.tsa.fault = null;
  return { facts: audit.facts, judgement: audit.judgement };
})();
const { facts, judgement } = auditor.audit();
const tokenAudit = facts.tokenAudit ?? { checkpoint: new Uint8Array(0), requests: 0, tokens: [] };
const sound = {
  device: auditor.tsa.device,
  sequence: 1,
  node: 'n1',
  facts,
  judgement,
  policy: { lease: 0n },
} as Audit;

/** Measured before the sound audit, and recorded after it. */
const overtaken: Audit = { ...sound, ...wrongSigner, sequence: 2 };

const recordOf = ({ device, sequence, node, facts, judgement }: Audit, restriction?: number): Uint8Array =>
  encode({
    v: 1,
    type: 'measurement',
    device,
    sequence,
    node,
    policyVersion: 1,
    restrictions: 0,
    restriction,
    request: facts.request,
    judgement: { ...judgement },
    tokenAudit: {},
  });

function check(audits: readonly Audit[], restriction?: number): void {
  const invariants = new TokenInvariants(auditor.scheduler, auditor.tsa);
  for (const audit of audits) {
    const leafAt = (): Uint8Array => recordOf(audit, restriction);
    invariants.event({ kind: 'measured', audit }, leafAt);
    if (audit.judgement.verdict === 'pass') invariants.event({ kind: 'issued', audit, leaf: 0 }, leafAt);
  }
}

const broken: Readonly<Record<string, readonly Audit[]>> = {
  HonestTokenInterval: [{ ...sound, judgement: { ...judgement, high: durNs(199_000_000n) } }],
  TokensAreFresh: [{ ...sound, node: 'n2' }],
  NoLeaseByToken: [{ ...sound, policy: { ...sound.policy, lease: durNs(1n) } }],
  WithinBudget: [{ ...sound, facts: { ...facts, tokenAudit: { ...tokenAudit, requests: 11 } } }],
  FailureIsNamed: [
    {
      ...sound,
      facts: { ...facts, tokenAudit: { ...tokenAudit, failure: 'TSA_REPLAYED' } },
      judgement: { ...judgement, reason: 'TSA_REPLAYED' },
    },
  ],
  SitesAlternate: [sound, { ...sound, sequence: 2, facts: { ...facts, request: 1 } }],
  FailureReachesItsTime: [sound, overtaken],
};

for (const [name, audits] of Object.entries(broken))
  test(`the invariant ${name} can fail`, (t) => {
    check([sound, overtaken], 1);
    t.like(
      t.throws(() => check(audits)),
      { invariant: name },
    );
  });

/** Each invariant of audits by token can fail. */
import test from 'ava';
import type { Audit } from '../../../src/authority/model.js';
import { durNs } from '../../../src/time/types.js';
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

function check(audits: readonly Audit[]): void {
  const invariants = new TokenInvariants(auditor.scheduler, auditor.tsa);
  for (const audit of audits) {
    invariants.event({ kind: 'measured', audit });
    invariants.event({ kind: 'issued', audit, leaf: 0 });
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
      facts: { ...facts, tokenAudit: { ...tokenAudit, failure: 'TSA_WRONG_SIGNER' } },
      judgement: { ...judgement, reason: 'TSA_WRONG_SIGNER' },
    },
  ],
  SitesAlternate: [sound, { ...sound, sequence: 2, facts: { ...facts, request: 1 } }],
};

for (const [name, audits] of Object.entries(broken))
  test(`the invariant ${name} can fail`, (t) => {
    check([sound]);
    t.like(
      t.throws(() => check(audits)),
      { invariant: name },
    );
  });

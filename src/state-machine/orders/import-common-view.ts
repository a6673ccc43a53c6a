import { sha256 } from '#base/crypto.js';
import { parseCggtts, type CggttsFile } from '#base/time/cggtts.js';
import { commonView } from '#base/time/common-view.js';
import { hasFeature } from '#evidence/features.js';
import { orderFormat } from '#evidence/order-fields.js';
import { NS_PER_S } from '#base/time/types.js';
import { storable } from '#evidence/doubts/record-fields.js';
import { wrongPeriods, type WrongPeriod } from '#evidence/doubts/wrong-reference.js';
import type { ApplyContext } from '../apply-context.js';
import { CommonViewFiles } from '../common-view-files.js';
import { fileRulesOf, latin1, refuseUnreadable } from '../file-rules.js';
import { updateDoubts } from '../doubts.js';
import { currentOrFormerMember, viewOf } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { markReportsAffected } from '../subscribers/reports.js';
import { details, node } from './fields.js';
import { orderKind } from './kind.js';

/**
 * A correction that became known later: own reference − UTC(NICT) at the site of node `of`, by common view. The detached body:
 * CGGTTS files of that site and of NICT. Recorded beside the measurements; it never changes one, but can propose a doubt.
 */
export const importCommonView = orderKind(orderFormat('importCommonView', { of: node, details }), {
  notes: { of: 'member whose site was compared', details: 'map `{own, nict}` of two CGGTTS files' },
  roles: ['admin', 'operator'],
  approval: 'routine',
  record: 'commonView',
  recordFields: (order) => ({ of: order.of, details: order.details }),
  details: (order) => order.details,
  apply: (context, { of }, { body, record }) => {
    // The member may have left before the files were published.
    if (currentOrFormerMember(context.state, of) === undefined) return refuse('MEMBER_UNKNOWN');
    const { version } = context.state;
    const files = CommonViewFiles.decode(body, version);
    if (files === null) return refuse('IMPORT_INVALID', 'the body is not {own, nict}: two CGGTTS files');
    return refuseUnreadable(() => {
      const rules = fileRulesOf(version);
      const own = parseCggtts(latin1(files.own), rules);
      const nict = parseCggtts(latin1(files.nict), rules);
      const view = commonView(own, nict, rules);
      if (view === null) return refuse('IMPORT_INVALID', 'no satellite was seen by both in the same track');
      const leaf = record({
        ...view,
        signal: view.signal ?? undefined,
        own: receiverOf(own, files.own, version),
        nict: receiverOf(nict, files.nict, version),
      });
      markReportsAffected(context, leaf, { subscriber: '', from: view.from, to: view.to });
      if (hasFeature(version, 'proposedDoubts'))
        proposeDoubts(context, of, leaf, wrongPeriods(own, nict, context.state.policy.taaStop));
      return accept(leaf);
    });
  },
});

/** The files may be those of a faulty receiver, and one operator can import them, so people decide. */
function proposeDoubts(
  context: ApplyContext,
  of: string,
  view: number,
  periods: readonly WrongPeriod[],
): void {
  const { state, genesis, nextLeaf } = context;
  const site = currentOrFormerMember(state, of)?.site;
  const atSite = viewOf(state.members).current.members.filter(
    (member) => member.site === site && member.kind === 'full',
  );
  // Leap seconds since the genesis are small against the 16 minutes by which a period exceeds its wrong epochs.
  const taiOf = (seconds: bigint): bigint => storable((seconds + BigInt(genesis.taiMinusUtc)) * NS_PER_S);
  for (const faulty of new Set([of, ...atSite.map(({ id }) => id)]))
    for (const { from, to, offset } of periods)
      context.record('wrongReference', { faulty, view, since: taiOf(from), until: taiOf(to), offset });
  if (periods.length > 0) updateDoubts(context, nextLeaf);
}

/** Describes a receiver's file. From version 6 on, this includes the file's defects, which stay on record as a warning. */
const receiverOf = (file: CggttsFile, bytes: Uint8Array, version: number) => ({
  version: file.version,
  laboratory: printable(file.laboratory),
  reference: printable(file.reference),
  receiver: printable(file.receiver),
  ...file.skipped,
  ...(hasFeature(version, 'tolerantParsing')
    ? { headerChecksum: file.headerChecksum, wrongLines: file.wrongLines }
    : {}),
  digest: sha256(bytes),
});

/** Names from a file, reduced to characters that are harmless wherever they are shown. */
const printable = (text: string): string => text.replace(/[^\x20-\x7e]/g, '?');

/** What a court asks about one moment of one TSA. */

import { foundText } from '../devices.js';
import { time } from '../format.js';
import { h, theirs, type Child } from '../html.js';
import { translated, type Language } from '../language.js';
import { banner, button, card, columns, heading, link, note, table, type Column } from '../parts.js';
import type { Visit } from '../visit.js';
import { evidence, evidenceFile, type Evidence, type EvidentAudit, type Moment } from './api.js';
import { words } from './words.js';

/** Only these prove a no. With any other reason the evidence leaves the question open, as `taactl cert verify` says. */
const refutations = ['AUDIT_FAILED', 'LEASE_ENDED', 'RESTRICTED'];

export function openEvidence(visit: Visit, moment: Moment): void {
  visit.live(
    () => visit.ask(evidence, moment),
    (answer) => evidenceView(answer, moment.device, () => visit.save(evidenceFile, moment), visit.language),
    null,
  );
}

export function evidenceView(shown: Evidence, device: string, onSave: () => void, language: Language): Child {
  const say = words[language];
  const answer = ({ yes, code }: Evidence['clock'], ifYes: string, ifNo: string, ifOpen: string): Child => {
    const why = h('p', {}, translated(say.because, code));
    if (!yes) return refutations.includes(code) ? banner('bad', ifNo, why) : banner('warn', ifOpen, why);
    // One audit says nothing of what came after it.
    const isLast = shown.after === null && code !== 'settled';
    return banner('good', ifYes, why, isLast && h('p', {}, say.unlessSince));
  };
  const audits = (['before', 'after'] as const).flatMap((side) =>
    shown[side] ? [{ ...shown[side], side }] : [],
  );
  const ofAudit: readonly Column<EvidentAudit & { readonly side: 'before' | 'after' }>[] = [
    { title: say.audit, cell: ({ side, sequence }) => [sequence, h('span', { class: 'aside' }, say[side])] },
    { title: say.time, cell: ({ label }) => time(label) },
    { title: say.node, cell: ({ node }) => theirs(node) },
    { title: say.found, number: true, cell: ({ found }) => foundText(found) },
  ];
  return [
    h('p', { class: 'back' }, link(['← ', theirs(shown.name)], 'tsas', { device })),
    heading(
      say.ofMoment,
      [theirs(shown.name), ' · ', time(shown.moment)],
      button(say.download, onSave, 'primary'),
    ),
    columns(
      answer(shown.clock, say.vouched, say.notVouched, say.vouchingOpen),
      answer(shown.issuing, say.permitted, say.notPermitted, say.permissionOpen),
    ),
    audits.length > 0 &&
      card(
        say.restsOn,
        table(say.restsOn, ofAudit, audits, ({ side }) => side),
      ),
    note(shown.isOwnGenesis ? say.verifiedByOwn : say.verified),
    h('pre', {}, `taactl cert verify FILE --at ${shown.moment} --genesis GENESIS`),
    shown.laboratory && note(say.laboratory),
  ];
}

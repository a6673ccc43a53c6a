/** What a court asks about one moment of one TSA. */

import { foundText } from '../devices.js';
import { time } from '../format.js';
import { h, theirs, type Child } from '../html.js';
import { translated, type Language } from '../language.js';
import { banner, button, card, columns, heading, link, note, table, type Column } from '../parts.js';
import type { Visit } from '../visit.js';
import { evidence, evidenceFile, type Evidence, type EvidentAudit, type Moment } from './api.js';
import { words } from './words.js';

export function openEvidence(visit: Visit, moment: Moment): void {
  visit.live(
    () => visit.ask(evidence, moment),
    (answer) => evidenceView(answer, moment.device, () => visit.save(evidenceFile, moment), visit.language),
    null,
  );
}

export function evidenceView(shown: Evidence, device: string, onSave: () => void, language: Language): Child {
  const say = words[language];
  const answer = ({ yes, code: why }: Evidence['clock'], ifYes: string, ifNo: string): Child =>
    banner(yes ? 'good' : 'bad', yes ? ifYes : ifNo, h('p', {}, translated(say.because, why)));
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
      answer(shown.clock, say.vouched, say.notVouched),
      answer(shown.issuing, say.permitted, say.notPermitted),
    ),
    audits.length > 0 &&
      card(
        say.restsOn,
        table(say.restsOn, ofAudit, audits, ({ side }) => side),
      ),
    note(say.verified),
    h('pre', {}, `taactl cert verify FILE --at ${shown.moment} --genesis GENESIS`),
    shown.laboratory && note(say.laboratory),
  ];
}

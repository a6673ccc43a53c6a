/** The view of a single record, including the in-browser verification of its inclusion proof. */

import { count } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import { banner, button, card, code, facts, heading, link, note } from '../components.js';
import type { Visit } from '../visit.js';
import { filterOptions, oneRecord, proofFile, proofOf, type LogRecord, type ProofVerdict } from './api.js';
import { describeProvenance, describeRecord } from './sentences.js';
import { typeName } from './types.js';
import { messages } from './messages.js';

type Checked =
  | { readonly is: 'awaited' }
  /** No proof is available, for example without a majority. The record is still shown. */
  | { readonly is: 'missing'; readonly why: string }
  | { readonly is: 'judged'; readonly verdict: ProofVerdict; readonly isOwnGenesis: boolean };

async function check(visit: Visit, leaf: number, bytes: string): Promise<Checked> {
  try {
    const [proof, { verifyRecord }] = await Promise.all([
      visit.request(proofOf, { leaf }),
      import('./verifier.js'),
    ]);
    if ('unpublished' in proof)
      return { is: 'missing', why: messages[visit.language].unpublished[proof.unpublished] };
    return { is: 'judged', verdict: verifyRecord(leaf, bytes, proof), isOwnGenesis: proof.isOwnGenesis };
  } catch (error) {
    return { is: 'missing', why: error instanceof Error ? error.message : '' };
  }
}

function proofView(visit: Visit, leaf: number, checked: Checked, again: () => void): Child {
  const say = messages[visit.language];
  if (checked.is === 'awaited') return note(say.verifying);
  if (checked.is === 'missing')
    return banner('warn', say.unproven, h('p', {}, untrustedText(checked.why)), button(say.again, again));
  const { verdict, isOwnGenesis } = checked;
  if (!verdict.ok)
    return banner(
      'bad',
      say.refuted,
      h('p', {}, untrustedText(verdict.detail)),
      h('p', {}, say.refutedRemedy),
    );
  return [
    banner('good', say.verified, say.within(count(verdict.size), verdict.signers.join(', '))),
    verdict.recovered.length > 0 && note(say.recovered(verdict.recovered.join(', '))),
    facts([
      [say.root, code(verdict.root)],
      [say.genesis, code(verdict.genesis)],
    ]),
    !isOwnGenesis && note(say.theirGenesis),
    button(say.save, () => visit.save(proofFile, { leaf })),
  ];
}

const fieldList = ({ fields }: LogRecord): Child =>
  facts(
    Object.keys(fields)
      .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
      .map((name) => [untrustedText(name), h('span', { class: 'mono' }, untrustedText(fields[name] ?? ''))]),
  );

export function openRecord(visit: Visit, leaf: number): void {
  const { language } = visit;
  const say = messages[language];
  let checked: Checked = { is: 'awaited' };
  const load = async () => {
    const [names, record] = await Promise.all([
      visit.request(filterOptions, {}),
      visit.request(oneRecord, { leaf }),
    ]);
    checked = { is: 'awaited' };
    void check(visit, leaf, record.bytes).then((found) => {
      checked = found;
      live.redraw();
    });
    return { names, record };
  };
  const live = visit.live(
    load,
    ({ names, record }) => [
      heading(say.record(leaf), typeName(record.type, language), link(say.back, 'log')),
      card(
        say.whatItSays,
        h('p', { class: 'sentences' }, describeRecord(record, names, language)),
        note(describeProvenance(record, record.years, language)),
      ),
      card(
        say.proof,
        h(
          'div',
          { class: 'stack', 'aria-live': 'polite' },
          proofView(visit, leaf, checked, () => live.refresh()),
        ),
      ),
      card(say.allFields, h('details', {}, h('summary', {}, say.asRecorded), fieldList(record))),
    ],
    null,
  );
}

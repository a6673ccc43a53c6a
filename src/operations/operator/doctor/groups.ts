/** Merges the messages of `taactl doctor` that have the same title, so that a fault of three nodes is reported once, with one remedy. */

import type { FindingGroup } from '#reporting/diagnosis/finding-group.js';
import { groupsOf, joinAlike } from './alike.js';
import type { Cause } from './folding.js';

const distinct = <T>(items: readonly T[]): readonly T[] => [...new Set(items)];

/** @param causes whose details are the same in Japanese */
const joinDetails = (causes: readonly Cause[]): FindingGroup['details'] =>
  joinAlike(causes.map(({ node, detail }) => ({ node, text: detail.en, detail }))).map(
    ({ statements, text }) => ({
      nodes: distinct(statements.flatMap(({ node }) => node ?? [])),
      says: { ...statements[0].detail, en: text },
    }),
  );

/** @param causes of one severity */
export const groupCauses = (causes: readonly Cause[]): readonly FindingGroup[] =>
  groupsOf(causes, ({ title }) => title.en).map((group) => {
    const [{ state, title, remedy, declared }] = group;
    const told = group.filter(({ detail }) => detail.en !== '');
    return {
      state,
      title,
      remedy,
      areas: distinct(group.map(({ area }) => area)),
      isOfClocks: declared.area === 'clocks',
      codes: distinct(group.map(({ code }) => code)),
      names: distinct(group.flatMap(({ names }) => names)),
      consequences: groupsOf(
        group.flatMap(({ consequences }) => consequences),
        (one) => one.title.en,
      ).map(([first]) => first.title),
      details: groupsOf(told, ({ detail }) => detail.ja).flatMap(joinDetails),
    };
  });
